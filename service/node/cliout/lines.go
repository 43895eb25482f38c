package cliout

import "bytes"

// LineSplitter cuts a stream of bytes into lines.
type LineSplitter struct{ rest []byte }

// Add takes b in and calls fn for every line it completes, without its end.
func (s *LineSplitter) Add(b []byte, fn func(line []byte)) {
	s.rest = append(s.rest, b...)
	for {
		i := bytes.IndexByte(s.rest, '\n')
		if i < 0 {
			return
		}
		fn(s.rest[:i])
		s.rest = s.rest[i+1:]
	}
}
