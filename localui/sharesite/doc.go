// Package sharesite is what other agencies and the public reach of a hub, all below /chia-se/:
//
//	api/v1/…           the API, for a bearer token; api/v1/openapi.json describes it
//	danh-sach/NAME/    a sector's list, as a page that a phone installs
//	so-lieu/           the indicators, as such a page
//	du-lieu-mo         the published years, for everybody; none: there is no such page
//
// A node serves it on the phones' site, because agencies are outside the office's network and a
// phone installs only what has a public certificate. It serves it on the office's site too, for a
// province without a public one. A login of the office counts for nothing here.
//
// A token travels in the header Authorization alone. A link carries it behind "#", which no
// browser sends. A phone keeps the token and nothing else: persons stay in the open page, which
// asks every half minute whether the token holds, and drops them after ten minutes without an
// answer or a touch. The site refuses to load anything from another host.
package sharesite
