package vfs

import "time"

// retryTimeout limits the wait for a file that another process has open.
// A virus scanner needs a second or two for a large file.
const retryTimeout = 5 * time.Second

// retry calls op with exponential backoff until it succeeds, fails with an error
// that is not temporary, or retryTimeout has passed.
func retry(temporary func(error) bool, op func() error) error {
	err := op()
	for pause, end := 5*time.Millisecond, time.Now().Add(retryTimeout); err != nil && temporary(err) && time.Now().Before(end); err = op() {
		time.Sleep(pause)
		pause = min(2*pause, 200*time.Millisecond)
	}
	return err
}
