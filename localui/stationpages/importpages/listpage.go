package importpages

import (
	"net/http"
	"net/url"

	"tramxa/appliance/access"
	"tramxa/localui"
)

// listBody is the data of the page that reviews an uploaded list of any kind.
type listBody struct {
	At, Title string
	File      string
	Stamp     string // see stampField
	Task      localui.TaskView
	Fault     string
	Reasons   []localui.Link // of Fault
	More      string         // follows Reasons
	NoFile    bool           // the form was submitted without a file
	Stale     bool           // a form was not applied
	Replaced  bool           // see staleReplaced
	Kept      bool           // see keptParam
	Occupied  bool           // see errOccupied
	Close     string         // label of the button that drops the list
	Reading   *readingView   // nil if no list is being reviewed
	Preview   localui.Preview
	Save      *localui.Download // of the rows that the page lists

	// One of these is set, unless Task is running.
	Import  *importBody
	Compare *compareBody
	Answers *answersBody
}

// newListBody returns the part of the page that all lists share, and the upload that it shows.
// While the file is being processed, the page shows only the progress and the upload is empty.
func newListBody(r *http.Request, v *localui.Visit, in *intake) (*listBody, intakeView) {
	in.startParsing()
	q := r.URL.Query()
	b := &listBody{
		At:       in.path,
		Title:    v.Text(in.title),
		Task:     in.task.View(v.Localizer),
		NoFile:   q.Has(noFileParam),
		Stale:    q.Has(staleParam),
		Replaced: q.Get(staleParam) == staleReplaced,
		Kept:     q.Has(keptParam),
		Occupied: q.Has(occupiedParam),
	}
	if b.Task.Running {
		return b, intakeView{}
	}
	upload := in.current()
	_, taskErr := in.task.State()
	b.File, b.Stamp = upload.File, upload.stamp()
	b.Fault = fileProblem(v.Localizer, taskErr)
	if taskErr != nil && b.Fault == "" {
		b.Fault = v.Text("intake.broken")
	}
	if reading := in.readingOf(upload); reading != nil {
		access.MarkRead(r.Context(), 0)
		b.Reading = reading.view(v.Localizer, upload.Mapping)
		// The form that says how to read the file is folded once the user has gone on to the rows.
		atRows := q.Has(tabParam) || q.Has(recordedParam) || q.Has(focusParam)
		b.Reading.Folded = b.Reading.Settled() && atRows
		if q.Has(confirmedParam) {
			b.Reading.Left = b.Reading.unanswered(v.Localizer)
		}
	}
	return b, upload
}

func (s *Pages) showList(w http.ResponseWriter, r *http.Request, v *localui.Visit, b *listBody) error {
	if b.Task.Running {
		w.Header().Set("Refresh", "1; url="+(&url.URL{Path: b.At, RawQuery: r.URL.Query().Encode()}).String())
	}
	if b.Reading != nil && b.Reading.health {
		if err := s.LogAccess(r.Context(), v, access.KindHealth, 0); err != nil {
			return err
		}
	}
	return s.Show(w, v, http.StatusOK, "list-review", b.Title, b)
}
