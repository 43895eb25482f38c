// Package handover is the slip that a family takes along when it leaves a commune: mục I
// of those who go, and the method of contraception in use, as a QR code that the station
// of the old commune signed. The new commune reads it without a network and types nothing
// again.
//
// It refuses to carry pregnancies, abortions and checks, and to say whether the signer is
// who he says he is: the province pairs both sides later.
package handover
