package localui

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"tramxa/appliance/lib/cryptfile"
	"tramxa/appliance/lib/runner"
)

// ErrUploadGone means that a preview's files are not kept, so the user must choose them again.
var ErrUploadGone = errors.New("the uploaded files are not kept")

// The limits of one PendingUploads in memory.
const (
	maxPending      = 16
	maxPendingBytes = 64<<20 + MaxBody // the largest upload with its fields; a station's PC may have only 2 GB
)

// PendingUploads keeps the files of previews, so that the user need not send them again with each answer.
// A page puts the upload's Digest into its form, and finds the files by it when the form comes back.
// Each user finds only her own, for at most a day.
//
// The zero value keeps the latest uploads in memory, where a restart loses them.
type PendingUploads struct {
	// Encrypted, if set, keeps the uploads on disk instead. Use it for lists of persons. Its owner sweeps it.
	Encrypted *cryptfile.Dir

	mu       sync.Mutex
	inMemory []*pendingUpload // oldest first
}

type pendingUpload struct {
	key    string
	form   UploadForm
	expiry *time.Timer
}

// pendingKey is also the name of a file, so it has nothing that the user has sent.
func pendingKey(v *Visit, digest string) string {
	return fmt.Sprintf("pending-%x", sha256.Sum256(fmt.Appendf(nil, "%q %q", v.User.Login, digest)))
}

// Keep stores form for the user. It replaces her earlier upload of the same files.
func (p *PendingUploads) Keep(v *Visit, form UploadForm) error {
	key := pendingKey(v, form.Digest)
	p.mu.Lock()
	defer p.mu.Unlock()

	if p.Encrypted != nil {
		return p.writeEncrypted(key, form)
	}

	p.forget(key)
	expiry := runner.AfterFunc(cryptfile.MaxAge, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.forget(key)
	})
	p.inMemory = append(p.inMemory, &pendingUpload{key: key, form: form, expiry: expiry})

	for p.isOverfull() {
		p.forget(p.inMemory[0].key)
	}
	return nil
}

// Find returns the user's upload with the digest, or ErrUploadGone. The caller must not change its files or fields.
func (p *PendingUploads) Find(v *Visit, digest string) (UploadForm, error) {
	key := pendingKey(v, digest)
	p.mu.Lock()
	defer p.mu.Unlock()

	if p.Encrypted != nil {
		return p.readEncrypted(key)
	}

	i := p.index(key)
	if i < 0 {
		return UploadForm{}, ErrUploadGone
	}
	return p.inMemory[i].form, nil
}

// Release frees the memory of the user's upload once it is saved. An encrypted one stays until it is swept.
func (p *PendingUploads) Release(v *Visit, digest string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.forget(pendingKey(v, digest))
}

func (p *PendingUploads) index(key string) int {
	return slices.IndexFunc(p.inMemory, func(u *pendingUpload) bool { return u.key == key })
}

func (p *PendingUploads) forget(key string) {
	if i := p.index(key); i >= 0 {
		p.inMemory[i].expiry.Stop()
		p.inMemory = slices.Delete(p.inMemory, i, i+1)
	}
}

func (p *PendingUploads) isOverfull() bool {
	size := 0
	for _, u := range p.inMemory {
		size += u.form.size()
	}
	return len(p.inMemory) > maxPending || size > maxPendingBytes
}

func (p *PendingUploads) writeEncrypted(name string, form UploadForm) error {
	data, err := json.Marshal(form)
	if err != nil {
		return err
	}
	return p.Encrypted.Put(name, bytes.NewReader(data), int64(len(data)))
}

func (p *PendingUploads) readEncrypted(name string) (UploadForm, error) {
	f, err := p.Encrypted.Get(name)
	if errors.Is(err, cryptfile.ErrNotFound) || errors.Is(err, cryptfile.ErrDamaged) {
		return UploadForm{}, ErrUploadGone
	}
	if err != nil {
		return UploadForm{}, err
	}
	defer f.Close()

	var form UploadForm
	if err := json.NewDecoder(f).Decode(&form); err != nil {
		return UploadForm{}, fmt.Errorf("%w: %w", ErrUploadGone, err) // choosing the file again replaces a damaged one
	}
	return form, nil
}
