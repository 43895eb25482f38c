package submissions

import "tramxa/appliance/reporting/report"

// AdoptedLayouts returns the layouts of the stations' circulars, which the sums of v use too.
func AdoptedLayouts(v View) ([]report.Layout, error) { return v.layouts() }
