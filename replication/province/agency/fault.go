package agency

import "fmt"

// Fault is what somebody asked wrongly, in words that say what to do.
type Fault struct{ Vi, En string }

// Faultf words a Fault; both formats take the same arguments.
func Faultf(vi, en string, args ...any) *Fault {
	return &Fault{fmt.Sprintf(vi, args...), fmt.Sprintf(en, args...)}
}

func (f *Fault) Error() string { return f.En }

// Text is the fault in a language: "en", otherwise Vietnamese.
func (f *Fault) Text(lang string) string {
	if lang == "en" {
		return f.En
	}
	return f.Vi
}
