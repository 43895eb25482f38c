// Package sharesite serves a hub's data to other agencies and the public, below /chia-se/:
//
//	api/v1/…           the API, which needs a bearer token; see api/v1/openapi.json
//	fhir/…             read-only FHIR R4 Patient, which needs a FHIR token; see fhir/metadata
//	danh-sach/NAME/    a sector's list, as an installable web app
//	so-lieu/           the indicators, as an installable web app
//	du-lieu-mo         the portal and the open data, without a token; 404 if nothing is published
//
// A node mounts it on the phones' site, because agencies are outside the office network and
// phones install only apps with a publicly trusted certificate. It is also mounted on the
// office site, for provinces without a public site. An office login grants no access here.
//
// A token is sent only in the Authorization header. Links carry it in the URL fragment, which
// browsers do not send. A phone stores the token, the last totals and the public pages. Personal data stay
// in the open page, which revalidates the token every 30 seconds and discards the data after ten
// minutes without a response or user input. The pages load nothing from other hosts.
package sharesite
