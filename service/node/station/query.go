package station

import (
	"net/http"
	"slices"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/export"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/query"
	"tramxa/appliance/reporting/savedquery"
	"tramxa/localui"
	"tramxa/localui/stationpages/askpages"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

func (n *Node) handleQuestions(*http.Request) (savedquery.List, error) {
	store, err := n.SavedQuestions()
	if err != nil {
		return nil, err
	}
	return store.List()
}

// handleQuery serves 'station query': a table or, if the parameter "list" is set, the persons behind it. It
// applies the rules of the pages, and returns nothing that the access log has failed to record.
func (n *Node) handleQuery(r *http.Request) (result any, err error) {
	lang := r.FormValue("lang")
	columns := r.Form["show"] // FormValue has parsed the form
	q, err := query.ParseQuery(r.FormValue("question"))
	if err != nil {
		return nil, control.QuestionError(err, lang)
	}
	read := askpages.Access{Download: r.FormValue("download") != "", List: r.FormValue("list") != "", Purpose: r.FormValue("purpose")}
	if read.List && !slices.Contains(export.Purposes(), read.Purpose) {
		return nil, cliout.Usagef("--purpose must be one of %s; the access log records it", strings.Join(export.Purposes(), ", "))
	}
	var user population.User
	err = n.View(r.Context(), func(v *register.View) (err error) {
		if user, err = queryUser(v, r.FormValue("as")); err != nil {
			return err
		}
		rights := askpages.Rights(user)
		q = rights.Restrict(q)
		health := q.Health() || read.List && query.HasHealthColumn(q.Subject, columns)
		if !rights.Allows(q) || health && !rights.Health {
			return cliout.Refusedf("the question uses health data (mục II), which the role of user %q does not allow", user.Login)
		}
		today, _ := n.Clock().Today()
		unit := n.Store().Genesis().Unit
		src := query.StationSource(v, today, unit, n.Config.Place(unit))
		src.Areas, read.Question = askpages.Areas(user), q
		if !read.List {
			result, err = query.Run(r.Context(), src, q)
			return err
		}
		purposes := askpages.Purposes(user, health)
		switch {
		case health && read.Purpose != askpages.HealthPurpose:
			return cliout.Refusedf("a list with health data (mục II) is only for the station's own work (--purpose %s)", askpages.HealthPurpose)
		case purposes == nil && read.Download:
			return cliout.Refusedf("user %q may view a list with health data (mục II) but not download it; omit --csv and --out", user.Login)
		}
		list, err := query.ListPersons(r.Context(), v, src, q, query.Cell{Undecided: r.FormValue("list") == "undecided"}, columns, lang)
		if err != nil {
			return err
		}
		// A list with full names counts as a download wherever it is printed.
		if read.Download = purposes != nil; !read.Download {
			maskListing(list)
		}
		for _, c := range list.Columns {
			if f := query.FieldOf(q.Subject, c.Key); f != nil {
				read.Columns = append(read.Columns, f)
			}
		}
		result, read.Persons = list, list.Persons
		return nil
	})
	if err == nil {
		err = n.LogAccesses(r.Context(), user.Number, read.Events())
	}
	return result, control.QuestionError(err, lang)
}

// queryUser returns the user that --as names. Without a login it returns user 0, who may read the whole book,
// as in 'station export' and 'station list'.
func queryUser(v *register.View, login string) (population.User, error) {
	if login == "" {
		return population.User{Role: population.RoleHead}, nil
	}
	u := v.User(v.UserByLogin(login))
	switch {
	case u == nil || u.Disabled:
		return population.User{}, cliout.Usagef("no user %q in the book", login)
	case !slices.Contains(access.Read, u.Role):
		return population.User{}, cliout.Refusedf("user %q is a technician and may not query the register", login)
	}
	user := *u
	user.Areas = v.Territory().AreasOf(u.Number)
	return user, nil
}

// maskListing abbreviates names and personal numbers as the pages do.
func maskListing(l *query.Listing) {
	for i, c := range l.Columns {
		for _, row := range l.Rows {
			switch c.Key {
			case "name":
				row[i] = localui.MaskName(row[i])
			case "number":
				row[i] = localui.Mask(row[i])
			}
		}
	}
}
