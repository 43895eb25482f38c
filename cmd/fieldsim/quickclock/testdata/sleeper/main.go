// Command sleeper waits for a total of one hour, using each of Go's waiting mechanisms.
package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"time"
)

const quarter = 15 * time.Minute

func main() {
	time.Sleep(quarter)
	tick := time.NewTicker(quarter / 3)
	for range 3 {
		<-tick.C
	}
	ctx, stop := context.WithTimeout(context.Background(), quarter)
	defer stop()
	<-ctx.Done()
	c, err := net.ListenPacket("udp4", "127.0.0.1:0")
	if err != nil {
		panic(err)
	}
	if err := c.SetReadDeadline(time.Now().Add(quarter)); err != nil {
		panic(err)
	}
	if _, _, err := c.ReadFrom(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
		panic(err)
	}
	fmt.Println(time.Now().UTC().Format(time.RFC3339))
}
