package station

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"strconv"

	"tramxa/cmd/tramxa/answer"
	"tramxa/replication/courier"
	"tramxa/replication/spoke"
)

// carrier is the station's end of the courier.
type carrier struct{ n *Node }

func (c carrier) open() (*spoke.Carrier, error) {
	o, err := c.n.post()
	if err != nil {
		return nil, err
	}
	s, err := spoke.NewCarrier(o)
	s.Keep = c.n.Outbox().SetCarried
	return s, err
}

// Export writes what the province has not acknowledged, and returns how many records that
// are.
func (c carrier) Export(ctx context.Context, to io.Writer) (uint64, error) {
	s, err := c.open()
	if err != nil {
		return 0, err
	}
	return s.Write(ctx, to)
}

// Import takes the province's answer.
func (c carrier) Import(ctx context.Context, file []byte) error {
	s, err := c.open()
	if err != nil {
		return err
	}
	before := c.n.Outbox().Acked()
	_, err = s.Read(ctx, file)
	if c.n.Outbox().Acked() != before { // else the line goes on with the cursor that it knew
		c.n.line.turn()
	}
	return err
}

// RecordsHeader tells a verb how many records are in the file it gets.
const RecordsHeader = "Tramxa-Records"

func (n *Node) handleCourierExport(w http.ResponseWriter, r *http.Request) error {
	var b bytes.Buffer
	records, err := carrier{n}.Export(r.Context(), &b)
	if err != nil {
		return err
	}
	w.Header().Set(RecordsHeader, strconv.FormatUint(records, 10))
	w.Header().Set("Content-Length", strconv.Itoa(b.Len()))
	_, _ = io.Copy(w, &b)
	return nil
}

func (n *Node) handleCourierImport(w http.ResponseWriter, r *http.Request) error {
	file, err := io.ReadAll(io.LimitReader(r.Body, courier.MaxFile+1))
	if err != nil {
		return err
	}
	if err := (carrier{n}).Import(r.Context(), file); err != nil {
		return &answer.Coded{Err: err, Code: answer.ExitRefused}
	}
	s := n.Summary()
	return answer.WriteJSON(w, map[string]uint64{"acked": s.Acked, "waiting": s.Waiting})
}
