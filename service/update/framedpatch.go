package update

import (
	"bytes"
	"slices"

	"github.com/klauspost/compress/zstd"
)

// frameSize is the number of bytes of a program in each frame or chunk of a patch.
const frameSize = 2 << 20

// filler hides a part of the dictionary from the encoder. It is unlikely to occur in a program.
const filler = "\x9d\xe3\xa7\xd6"

// packFrames is like packPatch but writes one frame for every step bytes, which released programs decode
// as one stream. The encoder indexes only a few megabytes of a dictionary well, so each frame sees just the
// region around its position. Offsets count from the dictionary's end: the bytes before the region can be
// cut off, but those after it must be replaced.
func packFrames(old, file []byte, step int) (patch []byte, err error) {
	dec, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderDictRaw(dictionaryID, old))
	if err != nil {
		return nil, err
	}
	defer dec.Close()
	dict := bytes.Repeat([]byte(filler), len(old)/len(filler)+1)[:len(old)]
	off := 0
	for piece := range slices.Chunk(file, step) {
		from, to := max(0, min(off, len(old))-step/2), min(len(old), off+step+step/2)
		copy(dict[from:], old[from:to])
		frame, err := packPatch(dict[from:], piece)
		if got, _ := dec.DecodeAll(frame, nil); !bytes.Equal(got, piece) { // the frame refers to the filler
			frame, err = packPatch(old[from:], piece)
		}
		if err != nil {
			return nil, err
		}
		patch, off = append(patch, frame...), off+step
	}
	return patch, nil
}
