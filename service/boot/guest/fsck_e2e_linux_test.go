//go:build e2e

package guest

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"
)

const fsBlock = 1024

// dataFS makes a file system of 32 MB with a hundred files.
func dataFS(t *testing.T) (name string, inodes int64) {
	t.Helper()
	needs(t, "mke2fs", "e2fsck", "e2undo", "dumpe2fs", "debugfs")
	src := t.TempDir()
	for i := range 100 {
		if err := os.WriteFile(filepath.Join(src, "f"+strconv.Itoa(i)), bytes.Repeat([]byte{byte(i)}, 3000), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	name = filepath.Join(t.TempDir(), "data.img")
	tool(t, "mke2fs", "-q", "-t", "ext4", "-b", strconv.Itoa(fsBlock), "-d", src, name, "32M")
	table := regexp.MustCompile(`Inode table at (\d+)`).FindStringSubmatch(tool(t, "dumpe2fs", name))
	if table == nil {
		t.Fatal("dumpe2fs names no table of inodes")
	}
	inodes, _ = strconv.ParseInt(table[1], 10, 64)
	return name, inodes
}

func tool(t *testing.T, args ...string) string {
	t.Helper()
	out, err := exec.Command(args[0], args[1:]...).Output()
	if err != nil {
		t.Fatalf("%v: %v\n%s", args, err, out)
	}
	return string(out)
}

// damage overwrites blocks and clears the file system's clean flag.
func damage(t *testing.T, name string, block int64, b []byte) {
	t.Helper()
	f, err := os.OpenFile(name, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := f.WriteAt(b, block*fsBlock); err != nil {
		t.Fatal(err)
	}
	tool(t, "debugfs", "-w", "-R", "set_super_value state 0", name)
}

func TestRepairDamagedDataPartition(t *testing.T) {
	name, inodes := dataFS(t)
	damage(t, name, inodes+5, bytes.Repeat([]byte{0xa5, 0x17}, fsBlock)) // the inodes of eight files
	broken, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	undo := filepath.Join(t.TempDir(), "run", "data.e2undo")
	says, hard, err := repairFS(t.Context(), name, undo)
	if err != nil || !hard {
		t.Fatalf("hard %v, %v\n%s", hard, err, says)
	}
	tool(t, "e2fsck", "-fn", name)
	if n := strings.Count(tool(t, "debugfs", "-R", "ls -p", name), "/f"); n < 90 {
		t.Errorf("%d of 100 files are left", n)
	}
	copied, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	again := filepath.Join(t.TempDir(), "again.img")
	if err := os.WriteFile(again, copied, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, hard, err := repairFS(t.Context(), again, undo); hard || err != nil {
		t.Errorf("mended twice: %v, %v", hard, err)
	}

	folder := filepath.Join(t.TempDir(), "repairs")
	for i := range 5 { // a start each
		if i > 0 {
			if err := os.WriteFile(undo+".1", nil, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if err := saveUndo(undo, folder, time.Date(2026, 1, 2, 3, 4, i, 0, time.UTC)); err != nil {
			t.Fatal(err)
		}
		if i == 0 { // and the repair can be taken back
			tool(t, "e2undo", filepath.Join(folder, "20260102T030400", "data.e2undo.1"), name)
			if back, err := os.ReadFile(name); err != nil || !bytes.Equal(back[8192:], broken[8192:]) {
				t.Errorf("e2undo gives another file system: %v", err)
			}
		}
	}
	if kept, err := os.ReadDir(folder); err != nil || len(kept) != keptRepairs || kept[0].Name() != "20260102T030402" {
		t.Errorf("kept: %v, %v", kept, err)
	}
}

func TestAPowerCutNeedsNoHardRepair(t *testing.T) {
	name, _ := dataFS(t)
	tool(t, "debugfs", "-w", "-R", "set_super_value state 0", name)
	if says, hard, err := repairFS(t.Context(), name, filepath.Join(t.TempDir(), "undo")); hard || err != nil {
		t.Errorf("hard %v, %v\n%s", hard, err, says)
	}
}
