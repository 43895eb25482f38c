package hubpages

import (
	"errors"
	"net/http"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/localui"
	"tramxa/replication/hub"
	"tramxa/replication/province/stations"
)

const addressesPath = "/trang-thai/dia-chi"

// addressesBody is the template data of the form for the hub's public addresses.
type addressesBody struct {
	InUse        []string
	Public       bool
	Typed, Error string
	Saved        bool
	Warning      []localui.CheckLine
}

func (h *hubPages) addresses(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b := addressesBody{Saved: r.URL.Query().Has("da-luu"), Warning: v.CheckLines(h.o.Hub.AddressChecks(), h.o.Hub.Now(), nil)}
	if b.InUse, b.Public = h.o.Hub.Addresses(); b.Public {
		b.Typed = strings.Join(b.InUse, ", ")
	}
	if r.Method == http.MethodPost {
		b.Typed = r.PostFormValue("dia-chi")
		err := stations.SetAddresses(r.Context(), h.o.Hub, actorOf(r, v), b.Typed)
		if err == nil {
			return localui.Redirect(w, r, addressesPath+"?da-luu")
		}
		refusal, ok := errors.AsType[*i18n.Error](err)
		if !ok || !errors.Is(err, hub.ErrRefused) {
			return err
		}
		b.Error = refusal.In(v.Lang)
	}
	return h.Show(w, v, localui.FormStatus(b.Error), "addresses", v.Text("addresses.title"), b)
}
