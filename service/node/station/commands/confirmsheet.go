package commands

import (
	"context"
	"errors"
	"fmt"
	"io"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/i18n"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/op"
)

var confirmSheetCommand = op.Op{Use: "confirm-sheet", Short: "Confirm that you have the newest recovery code; reads it from standard input",
	Example: "--dir station", Route: "POST /v1/sheet/confirm", JSONBody: true, Action: op.Do(Lock.confirmSheet, showConfirmed)}

type confirmSheetRequest struct{ Code string }

// Prepare reads the code.
func (q *confirmSheetRequest) Prepare(c op.Client) (err error) {
	q.Code, err = c.AskRecoveryCode(cliout.PromptRecoveryCode)
	return err
}

type confirmSheetResponse struct {
	Confirmed bool `json:"confirmed"`
}

func (h Lock) confirmSheet(ctx context.Context, q confirmSheetRequest) (confirmSheetResponse, error) {
	err := h.ConfirmSheet(ctx, access.Console, q.Code)
	if errors.As(err, new(*i18n.Error)) {
		err = cliout.Refusedf("%w", err)
	}
	return confirmSheetResponse{err == nil}, err
}

func showConfirmed(w io.Writer, _ confirmSheetResponse) error {
	_, err := fmt.Fprintln(w, "this is the station's newest recovery code; lock the sheet away")
	return err
}
