// Package vitalcert parses the electronic birth and death certificates that health facilities
// issue, and finds their subjects in the register. It writes nothing.
//
// It supports HSDLGCS and HSDLGBT (CV 3220/BHXH-CNTT, annex 2) and table XML9 (QĐ 130/QĐ-BYT),
// alone or base64-encoded inside a GIAMDINHHS claim or an HSCHUNGTU bundle, and ZIP archives of
// such files. It extracts only the fields that the A0 book needs, and no cause of death,
// diagnosis or clinical details.
//
// From a health-check file (KHAMSUCKHOE, QĐ 2062/QĐ-BYT) it reads the person, the day and the
// facility. The field names come from one vendor's notes; no real file was tried.
//
// An XML signature is verified with the X.509 certificate embedded in it, which proves only
// that the content is unchanged. [Certificate.CheckSigner] checks the signer against the
// province's root certificates; see package signers.
package vitalcert
