package reportpages

import (
	"cmp"
	"slices"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
)

// proposedSigners returns the names that user finds in the form that signs the report for m. They are those of
// its previous edition, or else of the last closed month, except for signers who have left.
func proposedSigners(book *register.View, m report.Months, user *population.User) (maker, head string) {
	signed := book.Month(book.LastClosed()).Reports
	if previous := report.SignedReport(book, m.Form(), m); previous != nil {
		signed = append(slices.Clip(signed), *previous)
	}
	names := make(map[population.Code]string)
	for _, r := range signed {
		for _, signer := range r.Signers {
			if !hasLeft(book, signer) {
				names[signer.As] = signer.Name
			}
		}
	}
	return cmp.Or(names[signerMaker], user.Name), cmp.Or(names[signerHead], headName(book))
}

// hasLeft reports whether the accounts show that signer no longer has the job. A signer needs no account.
func hasLeft(book *register.View, signer population.Signer) bool {
	// The user may have typed a colleague's name.
	if u := book.User(signer.User); u != nil && u.Disabled && !namesEnabledUser(book, signer.Name) {
		return true
	}
	return lostRole(book, signer.Name, population.RoleOfficer, population.RoleHead) ||
		signer.As == signerHead && lostRole(book, signer.Name, population.RoleHead)
}

// lostRole reports whether an account once had the typed name and one of roles, and no enabled account has today.
func lostRole(book *register.View, typed string, roles ...population.Role) (had bool) {
	matches := func(name string, role population.Role) bool {
		return slices.Contains(roles, role) && isNameOf(typed, name)
	}
	for _, u := range book.Users() {
		if !u.Disabled && matches(u.Name, u.Role) {
			return false
		}
		for _, l := range book.LiveEntries(population.Ref{Type: population.TypeUser, ID: population.ID(u.Number)}) {
			switch e := l.Entry.(type) {
			case population.UserCreated:
				had = had || matches(e.Name, e.Role)
			case population.UserChanged:
				had = had || matches(e.Name, e.Role)
			}
		}
	}
	return had
}

// isNameOf reports whether typed is name, possibly after a title such as "BS.".
func isNameOf(typed, name string) bool {
	words := func(s string) string { return " " + strings.ToLower(strings.ReplaceAll(s, ".", " ")) }
	return strings.HasSuffix(words(typed), words(name))
}

func namesEnabledUser(book *register.View, typed string) bool {
	return slices.ContainsFunc(book.Users(), func(u *population.User) bool { return !u.Disabled && isNameOf(typed, u.Name) })
}

// SignersAfter returns the names that successor finds in the next signing form. replaced reports whether neither
// is the leaver's, and the one for the leaver's job belongs to an enabled account.
func SignersAfter(book *register.View, leaver, successor *population.User) (maker, head string, replaced bool) {
	maker, head = proposedSigners(book, report.Months{}, successor)
	name := maker
	if leaver.Role == population.RoleHead {
		name = head
	}
	isLeaver := func(typed string) bool {
		return isNameOf(typed, leaver.Name) && !(leaver.Disabled && namesEnabledUser(book, typed)) // a colleague may have the same name
	}
	return maker, head, namesEnabledUser(book, name) && !isLeaver(maker) && !isLeaver(head)
}
