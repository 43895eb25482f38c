package agencylist

// Lack is something that the book does not know of a person.
type Lack struct{ Vi, En string }

var (
	lackSex    = Lack{"giới tính", "sex"}
	lackYear   = Lack{"năm sinh", "year of birth"}
	lackBorn   = Lack{"ngày sinh", "date of birth"}
	lackBirths = Lack{"ngày sinh của mẹ hoặc con", "date of birth of mother or child"}
	lackNumber = Lack{"số định danh", "personal number"}
	lackStay   = Lack{"thời gian tạm trú", "length of temporary stay"}
	lackFather = Lack{"cha", "father"}
	lackMother = Lack{"mẹ", "mother"}
)
