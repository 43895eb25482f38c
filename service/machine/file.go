package machine

import (
	"errors"
	"fmt"

	"tramxa/appliance/lib/crcjson"
)

const maxFileSize = 1 << 20

// ErrDamaged is wrapped by errors about the contents of one of this package's files. Such a
// file holds no station data and may be removed.
var ErrDamaged = errors.New("file is damaged or of another version")

// decodeFile decodes a crcjson file, rejecting unknown fields and trailing data.
func decodeFile(b []byte, v any) error {
	if len(b) > maxFileSize {
		return fmt.Errorf("%w: %d bytes", ErrDamaged, len(b))
	}
	if err := crcjson.Decode(b, v); err != nil {
		return fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	return nil
}
