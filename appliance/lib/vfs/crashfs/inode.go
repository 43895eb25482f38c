package crashfs

import "math/rand/v2"

type inode struct {
	data    *image   // the page cache, which reads use
	durable *image   // the content on disk
	pending []change // changes in data that are not yet in durable
}

func newInode() *inode {
	return &inode{data: &image{pages: map[int64]*page{}}, durable: &image{pages: map[int64]*page{}}}
}

func (n *inode) change(c change) {
	n.data.apply(c)
	n.pending = append(n.pending, c)
}

func (n *inode) sync() {
	for _, c := range n.pending {
		n.durable.apply(c)
	}
	n.pending = nil
}

// settle writes a random subset of the pending blocks to disk and picks one of the pending sizes.
func (n *inode) settle(rng *rand.Rand) {
	if len(n.pending) == 0 {
		return
	}
	block := int64(sectorLen)
	if rng.IntN(2) == 0 {
		block = pageLen
	}
	keep := []float64{0, 0.3, 0.7, 1}[rng.IntN(4)]
	cache, disk := n.durable.clone(), n.durable
	sizes := []int64{disk.size}
	buf := make([]byte, block)
	for _, c := range n.pending {
		cache.apply(c)
		sizes = append(sizes, c.size)
		for b := c.off / block * block; b < c.off+int64(len(c.data)); b += block {
			if rng.Float64() < keep {
				cache.readAt(buf, b)
				disk.put(buf, b)
			}
		}
	}
	size := sizes[rng.IntN(len(sizes))]
	if keep == 1 {
		size = sizes[len(sizes)-1]
	}
	disk.resize(size)
	n.pending = nil
}

func (n *inode) crash(rng *rand.Rand) {
	n.settle(rng)
	n.data = n.durable.clone()
}
