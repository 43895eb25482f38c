// Package staff manages the hub's user accounts and its audit log. Both are in the replicated
// document store, so they are the same on every node and in every backup. Sessions and lockouts
// are local to each node (package auth). A district and the nation use the same code on their own
// document stores; see [NewStandalone].
//
// # Collections
//
//	staff-account/LOGIN    Account. Never deleted, so a login is never reused.
//	staff-code/LOGIN       time step of the last accepted TOTP code
//	staff-roster/all       nodes whose local accounts may be migrated. Every account change
//	                       rewrites it, so two operators cannot disable each other at once.
//	staff-trail/TIME-RAND  Entry. Never modified or deleted.
//
// # Local accounts
//
// Below fold version 4 there is no document store, and each node has local accounts: operators
// without a second factor. [Service.Maintain] migrates them to the store and removes them from
// the node's file. A login that existed on two nodes accepts both passwords until it gets a new
// one. The accounts of a node that joins later are not migrated.
//
// # After a restore
//
// Every account of a restored hub is suspended until [Service.Confirm]; see package access.
//
// # Without a quorum
//
// A node checks logins against its own state. It cannot mark a TOTP code as used on other
// nodes, so such a session is restricted to the servers page. Record fails, so no personal data
// is shown. Audit entries for logins are queued in memory.
//
// TOTP keys are stored unencrypted in the replicated state, like the registers. The audit log
// is not tamper-proof against an administrator of the servers.
package staff
