package courier

import (
	"errors"

	"tramxa/replication/link"
)

// PutHello writes the chunks that begin a file to the hub.
func (w *Writer) PutHello(h link.Hello) error {
	return errors.Join(w.Put(Hello, h.Marshal()), w.putOptional(Health, h.Health), w.putOptional(kindExtended, link.MarshalExtended(h.Capabilities)))
}

// PutWelcome writes the chunks that begin a file to a station.
func (w *Writer) PutWelcome(m link.Welcome) error {
	return errors.Join(w.Put(Welcome, m.Marshal()), w.putOptional(HealthReceipt, m.Health), w.putOptional(kindExtended, link.MarshalExtended(m.Capabilities)))
}

func (w *Writer) putOptional(kind Kind, b []byte) error {
	if b == nil {
		return nil
	}
	return w.Put(kind, b)
}

// ParseHello returns the hello that begins chunks, with all its capabilities but without Health.
func ParseHello(chunks []Chunk) (link.Hello, error) {
	if len(chunks) == 0 || chunks[0].Kind != Hello {
		return link.Hello{}, ErrAltered
	}
	h, err := link.ParseHello(chunks[0].Bytes)
	h.Capabilities = append(h.Capabilities, extendedIn(chunks)...)
	return h, err
}

// ParseWelcome is like ParseHello for a file to a station.
func ParseWelcome(chunks []Chunk) (link.Welcome, error) {
	if len(chunks) == 0 || chunks[0].Kind != Welcome {
		return link.Welcome{}, ErrAltered
	}
	w, err := link.ParseWelcome(chunks[0].Bytes)
	w.Capabilities = append(w.Capabilities, extendedIn(chunks)...)
	return w, err
}

func extendedIn(chunks []Chunk) []string {
	for _, c := range chunks {
		if c.Kind == kindExtended {
			return link.ParseExtended(c.Bytes)
		}
	}
	return nil
}
