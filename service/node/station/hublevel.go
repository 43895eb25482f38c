package station

import (
	"encoding/json"
	"errors"
	"sync"

	"tramxa/appliance/lib/cryptfile"
)

// hubLevelFile is the encrypted JSON file that stores the hub's data levels. It lets a station be
// finalized after a restart, or days after a courier's visit. The next welcome replaces a lost or
// damaged file.
const hubLevelFile = "level"

// hubLevel holds the data levels from the hub's last welcome message.
type hubLevel struct {
	Level   uint8 `json:"level"`   // the hub's level; 0 if unknown
	Ordered uint8 `json:"ordered"` // the level to which the station must finalize; 0 if none
}

// hubLevelCache caches hubLevelFile. The zero value is ready to use.
type hubLevelCache struct {
	mu       sync.Mutex
	loaded   bool
	value    hubLevel
	welcomes int // received by this process
}

// hubLevel returns the levels from the last welcome, and the number of welcomes that this
// process has received.
func (n *Node) hubLevel() (l hubLevel, welcomes int) {
	c := &n.heardLevel
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.loaded {
		var err error
		if c.value, err = n.readHubLevel(); err != nil && !errors.Is(err, cryptfile.ErrNotFound) {
			n.log.Info("the hub's data level is unknown until the next contact", "error", err)
		}
		c.loaded = true
	}
	return c.value, c.welcomes
}

func (n *Node) readHubLevel() (l hubLevel, err error) {
	b, err := n.readConnectionFile(hubLevelFile)
	if err != nil {
		return l, err
	}
	if err := json.Unmarshal(b, &l); err != nil {
		return hubLevel{}, err
	}
	return l, nil
}

// setHubLevel records a welcome.
func (n *Node) setHubLevel(l hubLevel) {
	old, _ := n.hubLevel()
	c := &n.heardLevel
	c.mu.Lock()
	defer c.mu.Unlock()
	c.value = l
	c.welcomes++
	if l == old {
		return
	}
	b, _ := json.Marshal(l) // cannot fail
	if err := n.writeConnectionFile(hubLevelFile, b); err != nil {
		n.log.Info("the hub's data level is not saved", "error", err)
	}
}
