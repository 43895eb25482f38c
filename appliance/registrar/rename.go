package registrar

import (
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/rules"
)

// renameRule is the rule of the finding that an entry has given a collaborator another name. Pages ask beforehand whether
// she is the same person (see package users). A script names her by number and cannot answer, so it is only told.
const renameRule = "U05"

// renamings returns a finding for each of the entries that renames a collaborator.
func renamings(v *register.View, entries []population.Entry) (list []rules.Finding) {
	for i, e := range entries {
		if amendment, ok := e.(population.Amendment); ok {
			e = amendment.By
		}
		if e == nil || e.Kind() != population.KindCollaboratorDefined && e.Kind() != population.KindUserChanged {
			continue
		}

		if _, renamed := v.Territory().RenamedBy(e); renamed {
			list = append(list, rules.Finding{Rule: renameRule, Field: "name"}.In(i, len(entries)))
		}
	}
	return list
}
