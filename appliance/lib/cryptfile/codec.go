package cryptfile

import (
	"bytes"
	"crypto/rand"
	"fmt"

	"github.com/minio/sio"
)

// Decrypt returns the plaintext of the encrypted file with the given name and bytes, or an
// error that wraps ErrDamaged.
func Decrypt(key []byte, name string, file []byte) ([]byte, error) {
	if len(file) <= saltSize { // Put never stores empty content
		return nil, fmt.Errorf("%w: %d bytes", ErrDamaged, len(file))
	}
	c, err := (&Dir{key: key}).config(name, file[:saltSize])
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	if _, err := sio.Decrypt(&out, bytes.NewReader(file[saltSize:]), c); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	return out.Bytes(), nil
}

// Encrypt returns the bytes of an encrypted file with the given name and content.
func Encrypt(key []byte, name string, content []byte) ([]byte, error) {
	if len(content) == 0 {
		return nil, ErrEmpty
	}
	salt := make([]byte, saltSize)
	if _, err := rand.Read(salt); err != nil {
		return nil, err
	}
	c, err := (&Dir{key: key}).config(name, salt)
	if err != nil {
		return nil, err
	}
	out := bytes.NewBuffer(salt)
	_, err = sio.Encrypt(out, bytes.NewReader(content), c)
	return out.Bytes(), err
}
