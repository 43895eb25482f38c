package population

// Residence codes for temporary residents whose length of stay is known, unlike ResTemporary.
const (
	ResLongTerm Code = 4 // tạm trú từ 6 tháng trở lên, a usual resident
	ResVisitor  Code = 5 // tạm trú dưới 6 tháng, not counted
)

// IsVisitor reports whether the person is registered but is not a usual resident (nhân khẩu
// thực tế thường trú). A temporary resident is a visitor until the stay is known to be long.
func (f *Facts) IsVisitor() bool { return f.Residence == ResTemporary || f.Residence == ResVisitor }
