package pagecache

import (
	"fmt"
	"os"
	"runtime"
	"sync"
	"time"
)

const (
	maxGrowth     = 6 << 20
	watchInterval = 100 * time.Millisecond // a scan maps about maxGrowth bytes in this time
)

// Watch calls release whenever the process's mapped files have gained some megabytes of resident memory. Once
// busy returns false, Watch sleeps until wake is called. release does not run once stop has returned.
// Watch does nothing except on Linux.
func Watch(release func(), busy func() bool) (wake, stop func()) {
	least, ok := mapped()
	if !ok {
		return func() {}, func() {}
	}
	done, woken := make(chan struct{}), make(chan struct{}, 1)
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			if !busy() {
				select {
				case <-done:
					return
				case <-woken:
				}
			}
			select {
			case <-done:
				return
			case <-time.After(watchInterval):
			}
			size, _ := mapped()
			if least = min(least, size); size > least+maxGrowth {
				release()
				least, _ = mapped()
			}
		}
	})
	wake = func() {
		select {
		case woken <- struct{}{}:
		default:
		}
	}
	return wake, sync.OnceFunc(func() {
		close(done)
		wg.Wait()
	})
}

// mapped returns the resident bytes of the process's mapped files, if the system reports them.
func mapped() (size int64, ok bool) {
	if runtime.GOOS != "linux" {
		return 0, false
	}
	var total, resident, shared int64 // pages; see proc_pid_statm(5)
	b, err := os.ReadFile("/proc/self/statm")
	if err == nil {
		_, err = fmt.Sscan(string(b), &total, &resident, &shared)
	}
	return shared * int64(os.Getpagesize()), err == nil
}
