package agencylist

import "tramxa/appliance/lib/i18n"

// Names of the values that the register may lack for a person.
var (
	lackSex    = i18n.Text{Vi: "giới tính", En: "sex"}
	lackYear   = i18n.Text{Vi: "năm sinh", En: "year of birth"}
	lackBorn   = i18n.Text{Vi: "ngày sinh", En: "date of birth"}
	lackBirths = i18n.Text{Vi: "ngày sinh của mẹ hoặc con", En: "date of birth of mother or child"}
	lackNumber = i18n.Text{Vi: "số định danh", En: "personal number"}
	lackStay   = i18n.Text{Vi: "thời gian tạm trú", En: "length of temporary stay"}
	lackFather = i18n.Text{Vi: "cha", En: "father"}
	lackMother = i18n.Text{Vi: "mẹ", En: "mother"}
)
