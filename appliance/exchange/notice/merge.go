package notice

import (
	"errors"
	"slices"

	"tramxa/appliance/lib/crcjson"
)

// Merge merges the contents of two notice files. If both have a notice, the copy in current is used.
func Merge(current, earlier []byte) ([]byte, error) {
	var now, old file
	if err := errors.Join(crcjson.Decode(current, &now), crcjson.Decode(earlier, &old)); err != nil {
		return nil, err
	}
	list := slices.DeleteFunc(old.Notices, func(o Stored) bool {
		return slices.ContainsFunc(now.Notices, func(n Stored) bool { return n.ID == o.ID })
	})
	list = append(list, now.Notices...)
	now.Notices = list[max(0, len(list)-maxKept):]
	return crcjson.Encode(now)
}
