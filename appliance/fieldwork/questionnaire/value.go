package questionnaire

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// A value is the result of an expression, with the conversions of XPath 1.0 and ODK's dates.
type value struct {
	kind kind
	text string  // also of a date that is a number
	num  float64 // of a number or boolean
}

type kind uint8

const (
	kindString kind = iota
	kindNumber
	kindBool
	kindNode    // an answer or a choice's cell; as a boolean it is true even if empty, because it exists
	kindMissing // a cell that a choice lacks; every comparison with it is false
)

func number(n float64) value { return value{kind: kindNumber, num: n} }

func boolean(b bool) value {
	if b {
		return value{kind: kindBool, num: 1}
	}
	return value{kind: kindBool}
}

func (v value) boolean() bool {
	if v.kind == kindNumber || v.kind == kindBool {
		return v.num != 0 && !math.IsNaN(v.num)
	}
	return v.kind == kindNode || v.text != ""
}

var numberPattern = regexp.MustCompile(`^[-+]?((\d+\.?\d*|\.\d+)([eE][-+]?\d+)?|Infinity)$`)

// number converts a date to days since 1970, and any other text that is not a number to NaN.
func (v value) number() float64 {
	if v.kind == kindNumber || v.kind == kindBool {
		return v.num
	}
	if s := strings.TrimSpace(v.text); numberPattern.MatchString(s) {
		n, _ := strconv.ParseFloat(s, 64) // out of range is an infinity
		return n
	}
	if t, err := time.Parse(time.DateOnly, v.text); err == nil {
		return float64(t.Unix() / (24 * 60 * 60))
	}
	return math.NaN()
}

func (v value) string() string {
	switch n := math.Abs(v.num); {
	case v.kind == kindBool:
		return strconv.FormatBool(v.num != 0)
	case v.kind != kindNumber || v.text != "" || math.IsNaN(n):
		return v.text
	case n == 0:
		return "0"
	case math.IsInf(n, 0):
		return strings.TrimPrefix(strconv.FormatFloat(v.num, 'f', -1, 64), "+") + "inity"
	case n < 1e-6 || n >= 1e21: // as JavaScript prints it
		return strings.Replace(strconv.FormatFloat(v.num, 'e', -1, 64), "e-0", "e-", 1)
	}
	return strconv.FormatFloat(v.num, 'f', -1, 64)
}

// apply returns the result of a comparison or an arithmetic operator.
func apply(op string, a, b value) value {
	if op == "=" || op == "!=" {
		switch {
		case a.kind == kindBool || b.kind == kindBool:
			return boolean((a.boolean() == b.boolean()) == (op == "="))
		case a.kind == kindMissing || b.kind == kindMissing:
			return boolean(false)
		case a.kind == kindNumber || b.kind == kindNumber:
			return boolean((a.number() == b.number()) == (op == "="))
		}
		return boolean((a.text == b.text) == (op == "="))
	}
	x, y := a.number(), b.number()
	switch op {
	case "<":
		return boolean(x < y)
	case "<=":
		return boolean(x <= y)
	case ">":
		return boolean(x > y)
	case ">=":
		return boolean(x >= y)
	case "+":
		return number(x + y)
	case "-":
		return number(x - y)
	case "*":
		return number(x * y)
	case "div":
		return number(x / y)
	}
	return number(math.Mod(x, y))
}
