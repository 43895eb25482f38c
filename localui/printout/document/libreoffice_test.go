//go:build e2e

package document_test

import (
	"testing"

	"tramxa/localui/printout/document/documenttest"
)

func TestDOCXInLibreOffice(t *testing.T) {
	checkPages(t, documenttest.Open(t, map[string]string{"sample": written(t, sample(typed).WriteDOCX)})["sample"])
}
