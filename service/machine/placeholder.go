package machine

import "strings"

// placeholders lists the values that vendors leave in the firmware instead of a name or number,
// in lower case and without spaces, dots or dashes.
var placeholders = map[string]bool{
	"tobefilledbyoem": true, "systemmanufacturer": true, "systemproductname": true, "systemserialnumber": true,
	"systemversion": true, "baseboardserialnumber": true, "boardserialnumber": true, "chassisserialnumber": true,
	"default": true, "defaultstring": true, "none": true, "null": true, "na": true, "n/a": true, "notspecified": true,
	"notapplicable": true, "notavailable": true, "unknown": true, "invalid": true, "oem": true, "empty": true,
	"123456789": true, "1234567890": true, "0123456789": true, "0123456789abcdef": true, "123456789abcdef": true,
	"12345678": true, "123456": true, "01234567": true, "03000200040005000006000700080009": true, // a board maker's default UUID
	"serial": true, "serialnumber": true, "typewriter": true, "xxxxxxxxxx": true, "sernum": true, "mb1234567890": true,
}

// known returns s, or "" if s is a listed placeholder or one repeated character.
func known(s string) string {
	s = strings.TrimSpace(s)
	plain := strings.ToLower(strings.NewReplacer(" ", "", ".", "", "-", "", "_", "", "&", "").Replace(s))
	if plain == "" || placeholders[plain] || strings.Count(plain, plain[:1]) == len(plain) {
		return ""
	}
	return s
}
