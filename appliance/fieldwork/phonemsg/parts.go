package phonemsg

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"
	"unicode/utf8"

	"tramxa/appliance/population"
)

// partSize is the maximum length of Part.Text. JSON text of this length always compresses to less than MaxDown.
const partSize = 200 << 10

// Part is a piece of a JSON document. Its hash identifies it, so parts may arrive in any order, and
// an unchanged part serves the next book too.
type Part struct {
	No   int    `json:"no"` // from 1 to Of
	Of   int    `json:"of"`
	Sum  string `json:"sum"`
	Text string `json:"text"`
}

// Index lists the documents of a book, each as the Sum of its parts in order.
type Index struct {
	Areas  [][]string `json:"areas"`            // each document is an Area
	Slips  [][]string `json:"slips,omitempty"`  // each is a list of SlipStatus; they replace ToPhone.Slips
	Rounds [][]string `json:"rounds,omitempty"` // each is a Round
}

// LargeStatus reports whether the slips' statuses may not fit in one message. A post's new browser
// gets all recent rows of the previous one in them.
func (d ToPhone) LargeStatus() bool {
	b, err := json.Marshal(d.Slips)
	return err != nil || len(b) > partSize
}

// Split converts a message of KindBook to messages of KindPart, followed by one of KindIndex.
func (d ToPhone) Split() ([]ToPhone, error) {
	var messages []ToPhone
	add := func(documents *[][]string, v any) error {
		text, err := json.Marshal(v)
		var sums []string
		for len(text) > 0 {
			n := min(len(text), partSize)
			for n < len(text) && !utf8.RuneStart(text[n]) {
				n--
			}
			sum := sha256.Sum256(text[:n])
			part := &Part{No: len(messages) + 1, Sum: hex.EncodeToString(sum[:12]), Text: string(text[:n])}
			messages = append(messages, ToPhone{Kind: KindPart, Part: part})
			sums, text = append(sums, part.Sum), text[n:]
		}
		*documents = append(*documents, sums)
		return err
	}
	index := &Index{Areas: [][]string{}}
	for _, a := range d.Areas {
		if err := add(&index.Areas, a); err != nil {
			return nil, err
		}
	}
	for _, r := range d.Rounds {
		if err := add(&index.Rounds, r); err != nil {
			return nil, err
		}
	}
	if d.LargeStatus() {
		byArea := make(map[population.ID][]SlipStatus)
		for _, s := range d.Slips {
			byArea[s.Area] = append(byArea[s.Area], s)
		}
		for _, id := range slices.Sorted(maps.Keys(byArea)) {
			if err := add(&index.Slips, byArea[id]); err != nil {
				return nil, err
			}
		}
		d.Slips = nil
	}
	for _, m := range messages {
		m.Part.Of = len(messages)
	}
	header := *d.Book
	header.Areas, header.Rounds = nil, nil
	d.Kind, d.Book, d.Index = KindIndex, &header, index
	return append(messages, d), nil
}
