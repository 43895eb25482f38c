// Package slip keeps the slips of the collaborators (phiếu thu tin, P0/CTV): one for
// an area and a month, with the rows of its eleven tables as they were typed, what the
// paper says each table has, and who handed it in, returned it or approved it.
//
// A slip is one file, encrypted, to which each change is added as a line and synced
// before it is answered. So whoever was told "đã lưu" finds the row again after a power
// cut; a line that the cut tore was answered to nobody and is left out. The files lie
// in the station's directory and go with every copy of it (appliance/store).
//
// It refuses to know what is in a row: that is for the forms. Nothing of it is in the
// book until the slip is approved. Built for a browser it has the slip without its files.
package slip
