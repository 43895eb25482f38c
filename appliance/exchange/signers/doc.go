// Package signers verifies the digital signatures of PDF files, and checks the certificates of PDF and
// XML signers against the root certificates that the province imported.
//
// The two checks are separate. An intact signature shows that the bytes are unchanged since a
// certificate's holder signed them. Only a chain to an imported root shows who that holder is. The
// system's roots are never used, and revocation is not checked: stations work offline.
//
// CMS signatures are verified by github.com/smallstep/pkcs7. No PDF parser is needed, because a
// signature's /ByteRange and /Contents are never compressed: they name offsets in the file.
package signers
