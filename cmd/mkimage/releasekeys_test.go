package main

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"tramxa/service/update"
)

func writePassphrases(t *testing.T, text string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "passphrases.txt")
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

func TestPassphrasesFromWindows(t *testing.T) {
	const plain = "gạo trắng nước trong\r\nlúa chín vàng đồng\r\n"
	little, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(plain)
	big, _ := unicode.UTF16(unicode.BigEndian, unicode.UseBOM).NewEncoder().String(plain)
	for _, text := range []string{"\ufeff" + plain, little, big, little[:len(little)-4], big[:len(big)-4]} {
		dir := filepath.Join(t.TempDir(), "keys")
		if _, err := makeKeys(dir, writePassphrases(t, text), 2, 2); err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		for _, text := range []string{text, plain} {
			if keys, err := openKeys(dir, writePassphrases(t, text)); len(keys) != 2 || err != nil {
				t.Errorf("%q: got %d keys, %v, want 2", text, len(keys), err)
			}
		}
	}
	if _, err := makeKeys(filepath.Join(t.TempDir(), "keys"), writePassphrases(t, "ga\xf2o tr\xe3\xecng trong\r\n"), 1, 1); !errors.Is(err, errUsage) {
		t.Errorf("code page 1258: got %v, want %v", err, errUsage)
	}
}

func TestKeyOfUndecodedPassphraseOpens(t *testing.T) {
	const line = "\ufeffgạo trắng nước trong"
	key, err := update.NewPrivateKey()
	if err != nil {
		t.Fatal(err)
	}
	sealed, err := sealKey(key, line)
	dir := t.TempDir()
	if err := errors.Join(err, os.WriteFile(filepath.Join(dir, keyFile(1)), sealed, 0o600)); err != nil {
		t.Fatal(err)
	}
	if keys, err := openKeys(dir, writePassphrases(t, line+"\r\n")); len(keys) != 1 || err != nil {
		t.Errorf("got %d keys, %v, want 1", len(keys), err)
	}
}
