// Powercfg creates and removes the hibernation file under Wine, as the Windows command does.
package main

import (
	"log"
	"os"
	"strings"
)

func main() {
	const file = `C:\hiberfil.sys`
	err := os.ErrInvalid
	switch strings.Join(os.Args[1:], " ") {
	case "/hibernate on":
		_, err = os.OpenFile(file, os.O_CREATE|os.O_WRONLY, 0o644)
	case "/hibernate off":
		err = os.Remove(file)
	}
	if err != nil {
		log.Fatal(err)
	}
}
