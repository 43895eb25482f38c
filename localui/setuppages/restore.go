package setuppages

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"tramxa/localui"
)

// ErrRegisterMismatch is returned by Restore if the station was restored from an intact
// journal, but the rebuilt register differs from the hash in the backup's manifest.
var ErrRegisterMismatch = errors.New("the restored register does not match the backup's manifest")

type restoreView struct {
	Can    bool
	List   []restoreLine
	Failed string // error from listing the backups
	ID     string
	Test   localui.TaskView
}

type restoreLine struct {
	ID, Label, Detail string
	On                bool
}

func (s *setup) restorePage(v *setupVisit) error {
	if s.done {
		v.redirect("xong")
		return nil
	}
	b := restoreView{Can: s.o.Restore != nil && s.o.Backups != nil, ID: v.fieldValue("id", ""), Test: s.restore.View(v.Localizer)}
	if b.Test.Running {
		v.w.Header().Set("Refresh", "2; url=/cai-dat/khoi-phuc")
	}
	if b.Can && !b.Test.Running {
		list, err := s.o.Backups(v.r.Context())
		if err != nil {
			b.Failed = v.DetailedErrorMessage(err)
		}
		for i, c := range list {
			b.List = append(b.List, restoreLine{c.ID, c.Label.In(v.Lang), c.Detail.In(v.Lang), c.ID == b.ID || b.ID == "" && i == 0})
		}
	}
	return s.show(v, "setup-restore", v.Text("setup.restore.title"), setupBody{Data: b})
}

func (s *setup) restorePost(v *setupVisit) error {
	if s.o.Restore == nil || s.o.Backups == nil || s.done {
		return localui.ErrNotFound
	}
	list, err := s.o.Backups(v.r.Context())
	if err != nil {
		v.status = http.StatusUnprocessableEntity
		return s.restorePage(v)
	}
	id, code := v.r.PostForm.Get("id"), v.sent("code")
	i := slices.IndexFunc(list, func(c BackupChoice) bool { return c.ID == id })
	switch {
	case i < 0:
		v.fieldError("id", "setup.restore.pick")
	case list[i].NeedsCode && code == "":
		v.fieldError("code", "setup.restore.code_missing")
	}
	if len(v.faults) > 0 {
		return s.restorePage(v)
	}
	differs := false
	s.restore.Start(func(ctx context.Context, progress localui.Progress) error {
		err := s.o.Restore(ctx, id, code, progress)
		if differs = errors.Is(err, ErrRegisterMismatch); differs {
			return nil
		}
		return err
	}, func(err error) {
		s.mu.Lock()
		defer s.mu.Unlock()
		if err != nil {
			s.o.Log.Error("setup: restore failed", "error", err)
			return
		}
		s.restored, s.differs = true, differs
		s.end(openAfter)
	})
	v.redirect("khoi-phuc")
	return nil
}
