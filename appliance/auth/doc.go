// Package auth authenticates users. It manages password hashes, login sessions, lockout, and
// the device numbers that make command keys (idempotency keys) unique.
//
// Accounts are stored in one small file that is replaced atomically. The file is never
// replicated, backed up or put in the view; losing it loses passwords, not data. Users' names
// and roles are journal entries (population.UserCreated); this package knows only a user's
// number and login. Authorization is the registrar's job.
//
// A hub stores its accounts in its replicated state, and uses this package's hashing, lockout
// and sessions through Auth.HashPassword and Auth.LoginWith.
package auth
