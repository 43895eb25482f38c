package phonesite

import (
	"container/list"
	"net/http"
	"sync"
	"time"
)

const (
	maxTransferBytes = 64 << 20
	// transferOverhead approximates the memory of a request apart from its body.
	transferOverhead = 16 << 10
)

// transfers bounds the memory of request bodies being read and responses being written.
// At the limit it aborts the oldest transfers instead of refusing a new one, so stalled
// phones cannot lock out others. An aborted phone retries.
type transfers struct {
	limit int

	mu     sync.Mutex
	used   int
	active list.List // of *transfer, oldest first
}

type transfer struct {
	control *http.ResponseController
	size    int // 0 once it has ended
}

// begin registers an HTTP transfer of size bytes. The handler must call the returned function when done.
func (t *transfers) begin(w http.ResponseWriter, size int) (end func()) {
	size += transferOverhead
	t.mu.Lock()
	defer t.mu.Unlock()
	for t.used+size > t.limit && t.active.Len() > 0 {
		oldest, past := t.active.Front(), time.Unix(1, 0)
		c := oldest.Value.(*transfer).control
		_, _ = c.SetReadDeadline(past), c.SetWriteDeadline(past) // fails only on a closed connection
		t.remove(oldest)
	}
	t.used += size
	e := t.active.PushBack(&transfer{http.NewResponseController(w), size})
	return func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.remove(e)
	}
}

func (t *transfers) remove(e *list.Element) {
	x := t.active.Remove(e).(*transfer)
	t.used, x.size = t.used-x.size, 0
}
