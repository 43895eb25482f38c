// Package agency says what other agencies get of the province, and keeps their tokens.
//
// A token is for one agency and one purpose. It opens the counts of its communes. It opens
// persons only on the lists that it names, and only with a legal ground. The province sets the
// day on which ages count: an agency that chose it could walk a list of one age over everybody.
//
// A token reads "txa1-", 8 characters that name it, "-" and 130 random bits. The desk keeps its
// SHA-256 on the shelf "agency-token", so neither a server nor a copy can show it again.
//
// The package refuses to hand out anything about pregnancy, contraception or screening, as
// persons or as counts.
package agency
