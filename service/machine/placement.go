package machine

import (
	"path/filepath"
	"slices"
	"strings"
)

// A Placement says whether two paths are on the same physical disk. The values are stored.
type Placement string

// The values of Placement.
const (
	UnknownDisk Placement = ""
	SameDisk    Placement = "same" // also another partition or logical volume of the disk
	OtherDisk   Placement = "other"
)

// CompareDisks reports whether the existing path b would be lost with a disk that holds a.
func CompareDisks(a, b string) Placement {
	paths := []string{a, b}
	for i, p := range paths {
		p, err := filepath.Abs(p)
		if err == nil {
			paths[i], err = filepath.EvalSymlinks(p)
		}
		if err != nil {
			return UnknownDisk
		}
	}
	return compareDisks(paths[0], paths[1])
}

func (t tree) compareDisks(a, b string) Placement {
	mounts, _ := t.mounts() // mountOf fails without them
	ma, errA := mountOf(mounts, a)
	mb, errB := mountOf(mounts, b)
	if errA != nil || errB != nil {
		return UnknownDisk
	}
	list := t.blocks()
	da, db := t.disksUnder(list, ma.dev, strings.TrimPrefix(ma.source, "/dev/")), t.disksUnder(list, mb.dev, strings.TrimPrefix(mb.source, "/dev/"))
	physical := func(disks []string) bool {
		return len(disks) > 0 && !slices.ContainsFunc(disks, func(name string) bool { return contains(name, "loop", "ram") })
	}
	switch {
	case ma.dev == mb.dev, slices.ContainsFunc(da, func(name string) bool { return slices.Contains(db, name) }):
		return SameDisk
	case physical(da) && physical(db), slices.Contains([]string{"nfs", "nfs4", "cifs", "smb3"}, mb.fstype),
		!physical(db) && strings.HasPrefix(mb.dir, USBMountDir+"/"): // see RemovableVolumes
		return OtherDisk
	}
	return UnknownDisk
}

// disksUnder is like findDisk, but returns the names of all the disks under a mapped device.
func (t tree) disksUnder(list []block, dev, name string) (disks []string) {
	for i, b := range list {
		if !b.has(dev, name) && name != "mapper/"+t.word("sys/block", b.name, "dm/name") {
			continue
		}
		if len(b.slaves) == 0 {
			return []string{b.name}
		}
		for _, slave := range b.slaves {
			disks = append(disks, t.disksUnder(slices.Concat(list[:i], list[i+1:]), "", slave)...)
		}
	}
	return disks
}
