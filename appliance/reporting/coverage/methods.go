package coverage

import (
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
)

const methodsSettingPrefix = "methods."

// MethodsSetting returns the name of the setting by which the officer confirms that the register has every
// contraceptive user of an area. Any value but "" confirms it. See facts.HealthList.
func MethodsSetting(area population.ID) string {
	return methodsSettingPrefix + strconv.FormatUint(uint64(area), 10)
}

// MethodsSettingArea is the inverse of [MethodsSetting]. ok is false for the name of another setting.
func MethodsSettingArea(name string) (area population.ID, ok bool) {
	number, ok := strings.CutPrefix(name, methodsSettingPrefix)
	id, err := strconv.ParseUint(number, 10, 64)
	return population.ID(id), ok && err == nil
}

// ConfirmedAreas returns the sorted areas whose [MethodsSetting] is set.
func ConfirmedAreas(v *register.View) (areas []population.ID) {
	for name, value := range v.Settings(0) {
		if area, ok := MethodsSettingArea(name); ok && value != "" {
			areas = append(areas, area)
		}
	}
	slices.Sort(areas)
	return areas
}

// MethodsAtOpening reports whether any of the contraceptive methods in use when the book opened were entered,
// or confirmed to be absent. If not, all its couples are unlisted. Summaries of releases up to 0.7.0 tell no more.
func MethodsAtOpening(v *register.View) (entered bool, err error) {
	if len(ConfirmedAreas(v)) > 0 {
		return true, v.Err()
	}

	o := v.Opening()
	err = v.EachHealth(func(h *population.HealthState) bool {
		entered = slices.ContainsFunc(h.Methods, func(m population.MethodUse) bool { return m.How == timeline.HowInUse || o.IsAfter(m.From) })
		return !entered
	})
	return entered, err
}
