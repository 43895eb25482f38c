// Package phonesite is a province's public site for collaborators' phones. It serves the
// offline-capable web app and relays its messages to and from the hub's mailboxes.
//
// The app is plain JavaScript in the directory app, served without a build step; DESIGN.md
// describes its storage. The site sees no personal data: messages are end-to-end encrypted, and
// the secret part of an invitation is never sent to it.
package phonesite
