// Package handover encodes and verifies the moving slip, a signed QR code that a family takes
// along when it leaves a commune. The slip holds the personal data (mục I) of the persons who
// move and their current contraceptive methods. The new commune imports it offline, without
// retyping.
//
// A slip never holds pregnancies, abortions or health checks. The signature proves that the
// slip is unchanged but does not authenticate the signer; the province matches departure and
// arrival later.
package handover
