package district

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"hash"
	"io"

	"tramxa/appliance/lib/i18n"
)

// A bundle carries one exchange between a district and the hub on a USB drive. Numbers are big-endian.
//
//	"TXD" ‖ u8 1 ‖ u8 direction ‖ u32 district
//	u8 kind ‖ u32 length ‖ bytes ‖ u16 length ‖ signature      repeated, up to a frame of kind FrameEnd
//
// Each signature covers "tramxa district bundle v1" ‖ the SHA-256 of the header and of all kinds, lengths
// and bytes so far. The district signs with its key, and the hub with identity.Node.Sign.
const (
	bundleMagic   = "TXD"
	bundleVersion = 1
	bundleLabel   = "tramxa district bundle v1"

	// BundleExtension is the file name extension of bundles.
	BundleExtension = ".tramxa-goi"
)

// Directions of a bundle.
const (
	ToHub      = 1
	ToDistrict = 2
)

// Kinds of frame in a bundle. Readers skip unknown kinds.
const (
	FrameEnd      = 0 // empty
	FrameParcel   = 1
	FrameReport   = 2 // Pack
	FrameResult   = 3 // Pack
	FrameReply    = 4 // Pack
	FrameOutlines = 5 // Pack
)

// Errors of a BundleReader.
var (
	ErrNotBundle = i18n.NewError("Đây không phải gói trao đổi giữa khu vực và tỉnh.", "this is not a bundle that a district or the province has exported")
	ErrNewer     = i18n.NewError("Gói do bản tramxa mới hơn ghi. Hãy cập nhật máy này trước.", "a newer version of tramxa wrote this bundle; update this PC first")
	ErrDirection = i18n.NewError("Gói này do chính nơi này ghi ra. Hãy nhập gói mà bên kia gửi lại.", "this bundle is for the other side; import the one that it sends back")
	ErrTruncated = i18n.NewError("Gói thiếu một phần. Phần còn nguyên đã được nhập; hãy chép lại và nhập lần nữa.",
		"a part of the bundle is missing. The intact part was imported; copy it and import it again")
	ErrAltered = i18n.NewError("Gói bị hỏng trên đường, hoặc là của khu vực hay tỉnh khác. Hãy chép lại.",
		"the bundle is damaged, or belongs to another district or province; copy it again")
)

// IsBundle reports whether file starts like a bundle.
func IsBundle(file []byte) bool { return bytes.HasPrefix(file, []byte(bundleMagic)) }

// A BundleWriter writes a bundle. After an error, its methods do nothing and Close returns the error.
type BundleWriter struct {
	to   io.Writer
	sum  hash.Hash
	sign func([]byte) ([]byte, error)
	err  error
}

// NewBundleWriter writes a bundle's header.
func NewBundleWriter(to io.Writer, direction byte, id ServerID, sign func([]byte) ([]byte, error)) *BundleWriter {
	w := &BundleWriter{to: to, sum: sha256.New(), sign: sign}
	w.write(binary.BigEndian.AppendUint32(append([]byte(bundleMagic), bundleVersion, direction), uint32(id)))
	return w
}

func (w *BundleWriter) write(b []byte) {
	if w.err == nil {
		_, w.err = io.MultiWriter(w.to, w.sum).Write(b)
	}
}

func (w *BundleWriter) frame(kind byte, b []byte) {
	w.write(binary.BigEndian.AppendUint32([]byte{kind}, uint32(len(b))))
	w.write(b)
	signature, err := w.sign(w.sum.Sum([]byte(bundleLabel)))
	if w.err = errors.Join(w.err, err); w.err == nil {
		_, w.err = w.to.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(signature))), signature...))
	}
}

// Put writes a frame with the packed message.
func (w *BundleWriter) Put(kind byte, message any) {
	b, err := Pack(message)
	w.err = errors.Join(w.err, err)
	w.frame(kind, b)
}

// Close ends the bundle.
func (w *BundleWriter) Close() error {
	w.frame(FrameEnd, nil)
	return w.err
}

// A BundleReader reads a bundle.
type BundleReader struct {
	District ServerID // authenticated only by the frames' signatures

	from io.Reader
	sum  hash.Hash
}

// NewBundleReader reads the header of a bundle, which must have the given direction.
func NewBundleReader(from io.Reader, direction byte) (*BundleReader, error) {
	r := &BundleReader{from: from, sum: sha256.New()}
	head, err := r.read(len(bundleMagic) + 6)
	rest, ok := bytes.CutPrefix(head, []byte(bundleMagic))
	switch {
	case err != nil && !errors.Is(err, ErrTruncated):
		return nil, err
	case err != nil || !ok:
		return nil, ErrNotBundle
	case rest[0] != bundleVersion:
		return nil, ErrNewer
	case rest[1] != direction:
		return nil, ErrDirection
	}
	r.sum.Write(head)
	r.District = ServerID(binary.BigEndian.Uint32(rest[2:]))
	return r, nil
}

func (r *BundleReader) read(n int) ([]byte, error) {
	b, err := io.ReadAll(io.LimitReader(r.from, int64(n))) // n is not yet authenticated
	if err == nil && len(b) < n {
		err = ErrTruncated
	}
	return b, err
}

// Each calls fn with each frame whose signature is valid, and stops at the first other one.
func (r *BundleReader) Each(verify func(text, signature []byte) bool, fn func(kind byte, b []byte) error) error {
	for {
		head, err := r.read(5)
		if err != nil {
			return err
		}
		size := binary.BigEndian.Uint32(head[1:])
		if size > uint32(MaxParcel) {
			return ErrAltered
		}
		b, err := r.read(int(size) + 2)
		if err != nil {
			return err
		}
		signature, err := r.read(int(binary.BigEndian.Uint16(b[size:])))
		if err != nil {
			return err
		}
		r.sum.Write(head)
		r.sum.Write(b[:size])
		if !verify(r.sum.Sum([]byte(bundleLabel)), signature) {
			return ErrAltered
		}
		if head[0] == FrameEnd {
			return nil
		}
		if err := fn(head[0], b[:size]); err != nil {
			return err
		}
	}
}

// bundleTarget keeps a bundle below the 64 MiB that the hub takes in one upload.
const bundleTarget = 60 << 20

// ExportBundle writes a bundle for the hub and returns the number of its files. If not all files fit,
// records come first. The files stay until the hub's bundle is imported, or the uplink delivers them.
func (s *Server) ExportBundle(to io.Writer) (files int, err error) {
	key := ed25519.NewKeyFromSeed(s.id.credentials.Seed)
	w := NewBundleWriter(to, ToHub, s.id.District, func(text []byte) ([]byte, error) { return ed25519.Sign(key, text), nil })
	sent, size := map[ID]bool{}, 0
	for _, extras := range []bool{false, true} {
		for _, q := range s.queuesByAge() {
			for w.err == nil {
				s.mu.Lock()
				parcel, ids := s.spool.parcel(q, func(f spooled) bool { return !sent[f.id] && f.IsExtras() == extras })
				s.mu.Unlock()
				if parcel == nil || size > 0 && size+len(parcel) > bundleTarget {
					break
				}
				for _, id := range ids {
					sent[id] = true
				}
				size += len(parcel)
				w.frame(FrameParcel, parcel)
			}
		}
	}
	report := s.report(sent)
	if s.lacksOutlines() {
		report.Roster = ID{} // the hub sends the outlines with the roster
	}
	w.Put(FrameReport, report)
	return len(sent), w.Close()
}

// ImportBundle imports the hub's response to ExportBundle, and returns the number of waiting files that it
// confirms. A duplicate or late bundle is harmless.
func (s *Server) ImportBundle(from io.Reader) (confirmed int, err error) {
	r, err := NewBundleReader(from, ToDistrict)
	if errors.Is(err, ErrNotBundle) {
		return 0, &i18n.Error{Err: err, Text: i18n.Sprintf("%s Hãy chọn gói trả lời mà tỉnh đưa lại, thường có tên kết thúc bằng tra-loi%s.",
			"%s; choose the province's reply, whose name usually ends in tra-loi%s", ErrNotBundle.Text, BundleExtension)}
	}
	if err != nil {
		return 0, err
	}
	if r.District != s.id.District {
		return 0, ErrAltered
	}
	current := false
	err = r.Each(s.id.Pin.VerifySignature, func(kind byte, b []byte) (err error) {
		switch kind {
		case FrameReply:
			var reply Reply
			err = Unpack(bytes.NewReader(b), &reply)
			s.mu.Lock()
			if current = err == nil && s.isCurrent(reply); current {
				s.state.LastSync = s.now()
			}
			s.mu.Unlock()
			if current {
				err = s.apply(reply)
			}
		case FrameResult:
			var result Result
			if err = Unpack(bytes.NewReader(b), &result); err == nil {
				if !current { // the station must not get an outdated response
					result.Response, result.Refused = nil, nil
				}
				confirmed += s.settle(result)
			}
		case FrameOutlines:
			var outlines json.RawMessage
			err = Unpack(bytes.NewReader(b), &outlines)
			s.storeOutlines(outlines)
		}
		return err
	})
	s.mu.Lock()
	defer s.mu.Unlock()
	s.saveState()
	return confirmed, err
}
