// Package printout renders the recovery sheet, the machine health sheet and the address poster
// as PDFs, and draws and reads QR codes. It does not check permissions. The subpackages render
// the official forms.
package printout
