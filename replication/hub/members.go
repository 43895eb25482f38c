package hub

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/lib/vfs"
)

// members is this node's list of the hub's nodes. It starts as Options.Peers and then follows
// raft's configuration.
type members struct {
	mu    sync.RWMutex
	list  []Peer
	saved []Peer // as last saved, sorted by ID

	about atomic.Pointer[json.RawMessage] // see SetMachineInfo
}

// changed reports whether the member list differs from the one last saved, and remembers it as saved.
func (m *members) changed(list []Peer) bool {
	list = slices.Clone(list)
	smallsort.Func(list, func(a, b Peer) int { return strings.Compare(a.ID, b.ID) })
	m.mu.Lock()
	defer m.mu.Unlock()
	same := slices.Equal(list, m.saved)
	m.saved = list
	return !same
}

func (m *members) all() []Peer {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return slices.Clone(m.list)
}

func (m *members) set(list []Peer) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.list = slices.Clone(list)
}

func (m *members) find(is func(Peer) bool) (Peer, bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if i := slices.IndexFunc(m.list, is); i >= 0 {
		return m.list[i], true
	}
	return Peer{}, false
}

func (m *members) peer(id string) (Peer, bool) {
	return m.find(func(p Peer) bool { return p.ID == id })
}

func (m *members) at(address string) (Peer, bool) {
	return m.find(func(p Peer) bool { return p.Raft == address })
}

// Peers returns the nodes of the hub as this node knows them.
func (h *Hub) Peers() []Peer { return h.members.all() }

// HasKnown reports whether the named node is or was a member, as far as this node knows.
func (h *Hub) HasKnown(id string) bool { return h.IsMember(id) || h.seen.knows(id) }

// IsVoter reports whether the named node is a member that votes.
func (h *Hub) IsVoter(id string) bool {
	s, err := h.server(id)
	return err == nil && s.Suffrage == raft.Voter
}

// SetMachineInfo sets the information about this machine that other nodes see in MemberStatus.About.
// It must be valid JSON of at most a few kB.
func (h *Hub) SetMachineInfo(about json.RawMessage) { h.members.about.Store(&about) }

func (h *Hub) others() []Peer {
	return slices.DeleteFunc(h.members.all(), func(p Peer) bool { return p.ID == h.o.Node.ID })
}

// heardFile is a file in the node's directory that lists, one per line, the nodes that it has
// exchanged raft traffic with. It is used to detect a node whose disk was wiped.
const heardFile = "HEARD"

// seenNodes is the stored set of nodes with which this node has exchanged raft traffic.
type seenNodes struct {
	mu   sync.Mutex
	name string
	ids  map[string]bool
}

// heardSum is the prefix of heardFile's last line, which holds the CRC32 of the other lines. Older
// versions write no checksum, and read the line as a node ID that sorts last.
const heardSum = "~crc32="

// openSeenNodes reads heardFile. If it is damaged, or the node is older than the file, the node
// assumes that it has seen all peers.
func openSeenNodes(dir string, fresh bool, peers []Peer) (*seenNodes, error) {
	n := &seenNodes{name: filepath.Join(dir, heardFile), ids: map[string]bool{}}
	b, err := vfs.ReadFile(vfs.OS, n.name, 64<<10)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	checksummed := false
	for id := range strings.FieldsSeq(string(b)) {
		if strings.ContainsAny(id, "~=") { // one flipped bit cannot hide both
			checksummed = true
		} else {
			n.ids[id] = true
		}
	}
	damaged := checksummed && !bytes.Equal(b, n.encode())
	if err == nil && !damaged {
		return n, nil
	}
	if !fresh || damaged {
		for _, p := range peers {
			n.ids[p.ID] = true
		}
	}
	return n, n.write()
}

func (n *seenNodes) write() error {
	return vfs.WriteFileAtomic(vfs.OS, n.name, n.encode(), 0o600)
}

func (n *seenNodes) encode() []byte {
	ids := slices.Sorted(maps.Keys(n.ids))
	b := []byte(strings.Join(append(ids, ""), "\n"))
	return fmt.Appendf(b, "%s%08x\n", heardSum, crc32.ChecksumIEEE(b))
}

func (n *seenNodes) knows(id string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.ids[id]
}

// add durably records a node as a raft participant. It must return before raft handles its messages.
func (n *seenNodes) add(id string) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.ids[id] {
		return nil
	}
	n.ids[id] = true
	if err := n.write(); err != nil {
		delete(n.ids, id)
		return fmt.Errorf("record node %s as a raft participant: %w", id, err)
	}
	return nil
}

func (h *Hub) configuration() []raft.Server {
	f := h.raft.GetConfiguration()
	if f.Error() != nil {
		return nil
	}
	return f.Configuration().Servers
}
