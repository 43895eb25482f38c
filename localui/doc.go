// Package localui provides the framework shared by the station, hub and setup pages. Pages are rendered
// on the server and work without JavaScript; one small script speeds them up. The pages themselves are
// in the subpackages.
//
// It provides login, request checks, languages, certificates, styles, the script, and the shared
// templates and texts. A page package adds its own with RegisterTemplates. The texts of findings come
// from the rule pack. Pages contain no business logic: the registrar and the rules validate writes, and
// package report does the counting.
//
// Invariants:
//   - This package depends on no page package.
//   - No page package imports badger, raft or the store. Data comes through Book, Board and the registrar.
//   - Personal data is served over plain HTTP only to loopback clients.
//   - Names and identity numbers never appear in logs or URLs, except for the user's own search query.
//     Lists mask the numbers.
//   - Form drafts are stored only in the browser tab. Package formguard keeps the input of every form.
package localui
