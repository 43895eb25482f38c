package service

import (
	"errors"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Supervision protocol 1 connects the launcher and the program that it starts. It is frozen:
// every launcher must be able to run every earlier and later version.
//
// The program's environment has TRAMXA_SUPERVISED=1, and on a trial start also TRAMXA_TRIAL=1.
// Its standard input is a pipe from the launcher. EOF, which also occurs if the launcher dies,
// tells it to stop cleanly and exit 0. On standard output it writes lines
//
//	tramxa/1 WORD [text]
//
// of at most MaxLine bytes. Other lines and unknown words are ignored. Standard error is the
// log. Exit code 0 means stopped on request, ExitAgain requests a restart, and any other code
// is a failure.
const (
	EnvSupervised = "TRAMXA_SUPERVISED"
	EnvTrial      = "TRAMXA_TRIAL"

	// MaxLine is the maximum length of a protocol line in bytes, including the newline.
	MaxLine = 1024
	// ExitAgain is the exit code with which a program requests a restart.
	ExitAgain = 75
)

// word is the type of a protocol message.
type word string

const (
	wordStarting  word = "starting"  // text: progress; at least every 20 s while a long start advances
	wordReady     word = "ready"     // serving
	wordAlive     word = "alive"     // every 10 s after ready, only while all probes pass
	wordFailing   word = "failing"   // text: the probe and its error
	wordConfirmed word = "confirmed" // trial only: three minutes of good probes
	wordRestart   word = "restart"   // text: why; the program will exit with ExitAgain
	wordStopping  word = "stopping"  // stopping on request
)

var words = map[word]bool{wordStarting: true, wordReady: true, wordAlive: true, wordFailing: true, wordConfirmed: true, wordRestart: true, wordStopping: true}

const linePrefix = "tramxa/1 "

// errNotALine marks a line that is not a protocol message. Such lines are ignored.
var errNotALine = errors.New("not a line of supervision protocol 1")

// message is one protocol line.
type message struct {
	word word
	text string
}

// parseLine parses a line without its newline.
func parseLine(line string) (message, error) {
	rest, ok := strings.CutPrefix(strings.TrimSuffix(line, "\r"), linePrefix)
	if !ok || len(line) >= MaxLine {
		return message{}, errNotALine
	}
	w, text, _ := strings.Cut(rest, " ")
	if !words[word(w)] {
		return message{}, errNotALine
	}
	return message{word: word(w), text: oneLine(text)}, nil
}

// String returns the line without its newline, truncated to fit MaxLine.
func (m message) String() string {
	s := linePrefix + string(m.word)
	if text := oneLine(m.text); text != "" {
		s += " " + text
	}
	return cut(s, MaxLine-1)
}

// oneLine replaces control characters and invalid UTF-8, so that s fits on one log or protocol line.
func oneLine(s string) string {
	s = strings.ToValidUTF8(s, "?")
	s = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || r == '\u2028' || r == '\u2029' {
			return ' '
		}
		return r
	}, s)
	return strings.TrimSpace(s)
}

// cut truncates valid UTF-8 to at most limit bytes at a rune boundary.
func cut(s string, limit int) string {
	if len(s) <= limit {
		return s
	}
	for limit > 0 && !utf8.RuneStart(s[limit]) {
		limit--
	}
	return strings.TrimRight(s[:limit], " ")
}
