package population

// EffectivePeriod returns the later of the month in which e is counted and the month of its
// date. The date can be later because older releases left an amended entry in its closed month.
func EffectivePeriod(e Entry) Period { return max(periodOf(e), PeriodOf(e.When())) }

// InFoldOrder returns the live entries of one entity in the order in which the Fold functions apply
// them. It does not modify live, which may be in any order.
func InFoldOrder(live []LiveEntry) []LiveEntry { return inOrder(live) }
