package courier

import (
	"strconv"
	"strings"

	"tramxa/replication/link"
)

// RootSystem returns the element of link.UpdateQuery.Systems that asks for a root newer than that of
// release sequence, in case there is no newer program. It is no field of the query, because released
// hubs reject unknown fields but ignore unknown platforms.
func RootSystem(platform string, sequence uint64) string {
	return platform + "@" + strconv.FormatUint(sequence, 10)
}

// RootQuery returns the query for a root that [RootSystem] has put into q, or else q and false.
func RootQuery(q link.UpdateQuery) (_ link.UpdateQuery, ok bool) {
	for _, system := range q.Systems {
		platform, number, _ := strings.Cut(system, "@")
		if sequence, err := strconv.ParseUint(number, 10, 64); err == nil {
			return link.UpdateQuery{App: q.App, Sequence: sequence, Systems: []string{platform}}, true
		}
	}
	return q, false
}
