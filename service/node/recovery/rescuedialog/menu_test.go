package rescuedialog

import (
	"bufio"
	"strings"
	"testing"

	"tramxa/service/node/process/cliout"
)

func TestOnlyNewPasswordsMustBeUnicode(t *testing.T) {
	const password = "c\xe2y tre tr\xe3m \xf0\xf4\xect" // code page 1258
	in := strings.NewReader(password + "\r\n" + password + "\r\n")
	var shown strings.Builder
	m := &Menu{Command: &Command{Lang: "en", Std: cliout.Stdio{In: in}}, In: bufio.NewReader(cliout.NewTextReader(in)), Out: &shown}
	if got, err := m.askPassword(rtSecret); got != password || err != nil {
		t.Errorf("existing password: got %q, %v, want %q", got, err, password)
	}
	if got, err := m.askNewPassword(rtNew); err == nil || !strings.Contains(shown.String(), "not Unicode") {
		t.Errorf("new password: got %q, %v and the output %q, want a refusal", got, err, shown.String())
	}
}
