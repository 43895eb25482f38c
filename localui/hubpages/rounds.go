package hubpages

import (
	"errors"
	"net/http"
	"slices"

	"tramxa/appliance/fieldwork/round"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/localui"
	"tramxa/localui/printout/document"
	"tramxa/localui/roundview"
	"tramxa/replication/province/submissions"
)

const roundsPath = "/dot"

// addRounds adds the results of the province's rounds, and at a hub the pages that publish, correct and end them.
func (h *hubPages) addRounds() {
	if h.scopes == nil {
		return
	}
	h.handleScoped("GET "+roundsPath, seeWork, h.roundsPage)
	h.handleScoped("GET "+roundsPath+"/{round}", seeWork, h.roundPage)
	if h.tier == nil {
		h.handle("GET "+roundsPath+"/moi", manage, h.roundEditor)
		h.handle("POST "+roundsPath+"/moi", manage, h.roundPublish)
		h.handle("POST "+roundsPath+"/mau", manage, h.roundUpload)
		h.handle("POST "+roundsPath+"/{round}", manage, h.roundEnd)
		h.handle("GET "+roundsPath+"/{round}/sua", manage, h.roundCorrection)
		h.handle("POST "+roundsPath+"/{round}/sua", manage, h.roundCorrection)
	}
}

type roundsBody struct {
	Rounds    []*submissions.Round
	May       bool
	Templates []string
}

func (h *hubPages) roundsPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	list, err := submissions.ListRounds(r.Context(), selectionOf(r.Context()).Source)
	if err != nil {
		return err
	}
	return h.Show(w, v, http.StatusOK, "round-board", v.Text("rounds.title"), roundsBody{list, h.tier == nil && h.may(v, manage), round.Templates})
}

type roundEditorBody struct {
	*roundview.Draft
	Wrong string
}

// showRoundEditor shows a draft, with failure if the user can correct it.
func (h *hubPages) showRoundEditor(w http.ResponseWriter, r *http.Request, v *localui.Visit, d *roundview.Draft, failure error) error {
	callOf(r).recorded = true // a draft changes nothing
	b := roundEditorBody{Draft: d}
	if e, ok := errors.AsType[*i18n.Error](failure); ok {
		b.Wrong = e.In(v.Lang)
	} else if failure != nil {
		return failure
	}
	return h.Show(w, v, localui.FormStatus(b.Wrong), "round-publish", v.Text("hubrounds.new"), b)
}

func (h *hubPages) roundDraft(r *http.Request, v *localui.Visit) *roundview.Draft {
	form := r.PostForm
	if len(form) == 0 {
		form = r.URL.Query()
	}
	return roundview.ReadDraft(v.Localizer, form, submissions.VietnamDate(h.o.Hub.Now()))
}

func (h *hubPages) findRound(r *http.Request, id string) (*submissions.Round, error) {
	one, err := submissions.FindRound(r.Context(), submissions.FromHub(h.o.Hub), id)
	if errors.Is(err, round.ErrNotFound) {
		return nil, localui.ErrNotFound
	}
	return one, err
}

func (h *hubPages) roundEditor(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if id := r.URL.Query().Get(roundview.CopyParam); id != "" {
		one, err := h.findRound(r, id)
		if err != nil {
			return err
		}
		d, err := roundview.CopyDraft(v.Localizer, one.Definition, submissions.VietnamDate(h.o.Hub.Now()))
		return h.showRoundEditor(w, r, v, d, err)
	}
	return h.showRoundEditor(w, r, v, h.roundDraft(r, v), submissions.CheckRoundLevel(h.o.Hub))
}

func (h *hubPages) roundUpload(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	_, file, err := localui.ReadUpload(r)
	if err != nil {
		return err
	}
	d := h.roundDraft(r, v)
	return h.showRoundEditor(w, r, v, d, d.Upload(file))
}

func (h *hubPages) roundPublish(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	d := h.roundDraft(r, v)
	if r.PostForm.Has("them") {
		return h.showRoundEditor(w, r, v, d, nil)
	}
	if r.PostForm.Has(roundview.PreviewParam) {
		return h.showRoundEditor(w, r, v, d, d.SetPreview(r.PostForm))
	}
	var published *submissions.Round
	def, err := d.Definition()
	if err == nil {
		published, err = submissions.PublishRound(r.Context(), h.o.Hub, actorOf(r, v), *def)
	}
	if err != nil {
		return h.showRoundEditor(w, r, v, d, err)
	}
	return localui.Redirect(w, r, roundsPath+"/"+published.Definition.ID+"?xong")
}

// roundCorrection shows and saves the form that corrects a round.
func (h *hubPages) roundCorrection(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	one, err := h.findRound(r, r.PathValue("round"))
	if err != nil {
		return err
	}
	c := roundview.ReadCorrection(v.Localizer, one.Definition, roundsPath+"/"+one.Key, r.PostForm)
	if r.Method == http.MethodPost {
		_, err := submissions.CorrectRound(r.Context(), h.o.Hub, actorOf(r, v), one.Key, c.Edit())
		if err == nil {
			return localui.Redirect(w, r, c.Href+"?da-sua")
		}
		refusal, ok := errors.AsType[*i18n.Error](err)
		if !ok {
			return err
		}
		c.Wrong = refusal.In(v.Lang)
	}
	return h.Show(w, v, localui.FormStatus(c.Wrong), "round-correct", v.Text("rounds.correct"), c)
}

func (h *hubPages) roundEnd(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	ended, err := submissions.EndRound(r.Context(), h.o.Hub, actorOf(r, v), r.PathValue("round"))
	if errors.Is(err, round.ErrNotFound) {
		return localui.ErrNotFound
	} else if err != nil {
		return err
	}
	return localui.Redirect(w, r, roundsPath+"/"+ended.Key)
}

type roundBody struct {
	RoundView
	By                            string
	Published, Corrected, MayEdit bool
	Download                      *localui.Download
}

// roundPage shows a round's result, or sends it as the file that the parameter "tep" names.
func (h *hubPages) roundPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	q, scope := r.URL.Query(), selectionOf(r.Context())
	read := submissions.PeekRound
	if q.Get("tep") != "" { // a file is passed on, so it must be current
		read = submissions.ReadRound
	}
	one, err := read(r.Context(), scope.Source, actorOf(r, v), r.PathValue("round"))
	if errors.Is(err, round.ErrNotFound) {
		return localui.ErrNotFound
	} else if err != nil {
		return err
	}
	v.Scope.Action = roundsPath // another scope may lack this round
	b := roundBody{RoundView{one, v.Localizer}, q.Get("theo"), q.Has("xong"), q.Has("da-sua"), h.tier == nil && h.may(v, manage), nil}
	switch name := "ket-qua-" + one.Definition.ID; {
	case b.By != "" && !slices.Contains(b.Groupings(), b.By):
		return localui.ErrNotFound
	case q.Get("tep") == "xlsx":
		return localui.ServeWorkbook(w, name, b.Workbook(disclosure.None))
	case q.Get("tep") == "cong-bo":
		return localui.ServeWorkbook(w, name+"-cong-bo", b.Workbook(disclosure.Public))
	case q.Get("tep") == "docx":
		vi := RoundView{one, localui.Localizer{Locale: h.Locales["vi"], Lang: "vi"}}
		localui.SetAttachment(w, document.DOCXType, name+".docx")
		return vi.Document(b.By, h.sender(), h.provinceName(), submissions.VietnamDate(h.o.Now())).WriteDOCX(w)
	}
	if one.Result != nil {
		file := func(query string) string { return "?tep=" + query + string(v.Scope.Query()) }
		b.Download = &localui.Download{Files: []localui.DownloadFile{
			{Format: "xlsx", Href: file("xlsx")},
			{Format: "docx", Href: file("docx&theo=" + b.By)},
			{Format: "xlsx", Href: file("cong-bo"), Note: v.Text("migration.publish")},
		}}
	}
	return h.Show(w, v, http.StatusOK, "round-sum", one.Definition.Title, b)
}
