package rescue

import "tramxa/appliance/lib/i18n"

// Sentences are all of text.go, Vietnamese and English.
var Sentences = func() (all [][2]string) {
	for _, t := range []i18n.Text{sayCheck, sayLane, sayDamage, sayNoKey, sayCannot, sayWhole, sayTakeOff, sayCopied, sayUnread, sayAside, sayHealed,
		sayRefold, sayState, sayMove, sayRestore, sayFromHub, sayFetched, sayInPlace, sayNoLock, sayNextHub, sayFailed, sayKeyCopied, sayDiffers, sayKept} {
		all = append(all, [2]string{t.Vi, t.En})
	}
	return all
}()
