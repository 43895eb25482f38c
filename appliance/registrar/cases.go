package registrar

import "tramxa/appliance/population"

// RequestLevel is the first data level whose releases know the requests to see, correct and erase data, and
// the step that acknowledges them.
const RequestLevel = 7

// The last codes of codelist.Case and codelist.CaseStep below RequestLevel.
const (
	lastEarlyCase population.Code = 3
	lastEarlyStep population.Code = 5
)

// checkCaseLevel returns a *LevelError if e uses a code above the station's data level. The store cannot
// tell, because the entry's encoding is the same.
func (r *Registrar) checkCaseLevel(e population.Entry) error {
	c, ok := bodyOf(e).(population.CaseNoted)
	if ok && (c.What > lastEarlyCase || c.Step > lastEarlyStep) && r.Level() < RequestLevel {
		return &LevelError{Kind: c.Kind(), Needs: RequestLevel, InForce: uint8(r.Level())}
	}
	return nil
}
