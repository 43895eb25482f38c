package paper

// Own is the Report.Commune of an office's own total of a past year: that of the whole province at a hub, and of
// the whole country at the nation. No commune or province has this code.
const Own = "00000"
