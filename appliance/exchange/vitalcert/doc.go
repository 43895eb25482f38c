// Package vitalcert reads the electronic birth and death certificates of health facilities, and
// finds whom they are about. It writes nothing.
//
// It knows HSDLGCS and HSDLGBT (CV 3220/BHXH-CNTT, annex 2) and table XML9 (QĐ 130/QĐ-BYT),
// alone or in base64 inside a claim GIAMDINHHS or a bundle HSCHUNGTU. A ZIP may hold many
// of them. Only what the A0 book asks for is taken: no cause of death, no diagnosis, nothing of the delivery.
//
// A signature is checked against the certificate that comes with it. That shows that the text
// is as the holder of this certificate signed it. Paper.CheckSigner checks who that is
// against the province's root certificates; see package signers.
package vitalcert
