package machine

import (
	"testing"
	"testing/fstest"
)

func TestCompareDisks(t *testing.T) {
	files := fstest.MapFS{"proc/self/mountinfo": {Data: []byte(`1 0 8:1 / / rw - ext4 /dev/sda1 rw
2 1 8:2 / /run/tramxa/sticks/sda2 rw - vfat /dev/sda2 rw
3 1 8:16 / /second rw - ext4 /dev/sdb rw
4 1 0:40 / /lvm rw - btrfs /dev/mapper/data rw
5 1 0:41 / /memory rw - tmpfs none rw
6 1 0:42 / /nas rw - cifs //nas/share rw
7 1 7:0 / /image rw - ext4 /dev/loop0 rw
`)}}
	for name, text := range map[string]string{"sda/dev": "8:0", "sda/sda1/dev": "8:1", "sda/sda1/partition": "1", "sda/sda2/dev": "8:2", "sda/sda2/partition": "2",
		"sdb/dev": "8:16", "loop0/dev": "7:0", "dm-0/dev": "253:0", "dm-0/dm/name": "data", "dm-0/slaves/nvme0n1": "", "dm-0/slaves/sda2": "", "nvme0n1/dev": "259:0"} {
		files["sys/block/"+name] = &fstest.MapFile{Data: []byte(text)}
	}
	for dir, want := range map[string]Placement{"/backups": SameDisk, "/run/tramxa/sticks/sda2": SameDisk, "/lvm": SameDisk,
		"/second/a": OtherDisk, "/nas": OtherDisk, "/memory": UnknownDisk, "/image": UnknownDisk} {
		if got := (tree{files}).compareDisks("/var/lib/tramxa", dir); got != want {
			t.Errorf("%s: got %q, want %q", dir, got, want)
		}
	}
}
