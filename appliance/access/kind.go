package access

// Kinds of entry in the access log. The values are stored.
const (
	KindPerson    = "person"
	KindHousehold = "household"
	KindPrint     = "household:print" // with unmasked numbers
	KindList      = "list"            // a list of persons
	KindExport    = "export"          // a report or list was downloaded
	KindHealth    = "health"          // part II: contraception, pregnancies, screenings

	KindHealthList   = "health:list"   // the person was on a list with health data
	KindHealthExport = "health:export" // the person was on a downloaded list with health data
)

// Export returns the kind of entry for a download of the named list.
func Export(list, purpose string) string { return KindExport + ":" + list + ":" + purpose }
