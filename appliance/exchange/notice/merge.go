package notice

import (
	"errors"
	"slices"

	"tramxa/appliance/lib/crcjson"
)

// Merge returns the file of a board that has the notices of two such files. A notice that both
// have is taken from current.
func Merge(current, earlier []byte) ([]byte, error) {
	var now, old file
	if err := errors.Join(crcjson.Decode(current, &now), crcjson.Decode(earlier, &old)); err != nil {
		return nil, err
	}
	list := slices.DeleteFunc(old.Notices, func(o Kept) bool {
		return slices.ContainsFunc(now.Notices, func(n Kept) bool { return n.ID == o.ID })
	})
	list = append(list, now.Notices...)
	now.Notices = list[max(0, len(list)-maxKept):]
	return crcjson.Encode(now)
}
