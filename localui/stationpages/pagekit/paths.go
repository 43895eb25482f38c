package pagekit

import (
	"net/url"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/stationstatus"
)

// Paths of the pages that other packages link to.
const (
	AddPersonPath     = "/them-nguoi"      // asking why a person is added
	CasesPath         = "/ho-so-du-lieu"   // data requests and incidents
	CircularPath      = "/mau-moi"         // adopting a circular
	ClockPath         = "/ngay-gio"        // confirming the time
	CollaboratorsPath = "/cong-tac-vien"   // collaborators and their areas
	ComparePath       = "/so-danh-sach"    // comparing a list with the book
	CourierPath       = "/mang-di"         // sending records as a file
	FiguresPath       = "/so-lieu"         // figures that the office types in
	FinalizePath      = "/hoan-tat"        // finalizing an update
	GiveSlipPath      = "/giay-chuyen-di/" // the moving slip of a departure, followed by its sequence number
	HamletsPath       = "/thon"            // hamlets
	KinPath           = "/quan-he"         // uncertain mothers and spouses
	LeftoverPath      = stationstatus.LeftoverPath
	LetterPath        = "/thang/cong-van" // the cover letter of a report
	MethodListsPath   = "/khhgd"          // the areas that lack a family planning list
	OpeningPath       = "/mo-so"          // the opening date of the book
	OverduePath       = "/thai-qua-han"   // overdue pregnancies
	PasswordPath      = "/tai-khoan"      // changing the user's own password
	PayPath           = "/thu-lao"        // the collaborators' pay
	PhonesPath        = "/dien-thoai"     // the collaborators' phones
	PostsPath         = "/diem-tram"      // the health posts
	PointsPath        = "/ban-do/thon"    // placing hamlets on the map
	PrintPath         = "/in-so"          // printing the A0 book
	QualityPath       = "/chat-luong"     // error rates and the sample check
	ReturnPath        = "/nguoi-tro-lai"  // finding a former resident who returns
	ReviewPath        = "/ra-soat"        // reviewing the book
	RoundsPath        = "/dot"            // rounds
	SuccessionPath    = "/ban-giao"       // hands the station to a new officer or head
	SignerPath        = "/nguoi-ky"       // the job title of the reports' signer
	SlipPath          = "/phieu-thu-tin"  // the collaborators' monthly slips
	UnmatchedPath     = "/di-den"         // moves that no other commune has matched
	TakeSlipPath      = "/nhan-ho"        // receiving a moving slip
	SheetPath         = "/theo-thon"      // the monthly sheet of hamlets
	TargetsPath       = "/chi-tieu"       // the targets of a year
	TotalsPath        = "/so-lieu-truoc"  // totals of the months before the opening
	CouplesPath       = KinPath + "/vo-chong"
	VisitorsPath      = "/tam-tru" // temporary residents whom reports leave out until their stay is known
	VitalPath         = "/giay-to" // certificates from the civil registry
)

// ReissuePath is the path of the page that signs all due editions.
const ReissuePath = "/thang/phat-hanh-lai"

// ReportURL returns the URL of the report for m. An empty area means the whole commune.
func ReportURL(m report.Months, area string) string {
	q := url.Values{"ky": {m.String()}}
	if area != "" {
		q.Set("diaban", area)
	}
	return "/thang?" + q.Encode()
}

// FiguresURL returns the URL of the page for entering a quarter's figures that the register cannot count.
func FiguresURL(quarter report.Months) string { return FiguresPath + "?ky=" + quarter.String() }

// LetterURL returns the URL of the cover letter for m.
func LetterURL(m report.Months) string { return LetterPath + "?ky=" + url.QueryEscape(m.String()) }

// SlipURL returns the URL of a slip.
func SlipURL(k slip.Key) string { return SlipPath + "/" + k.Month.String() + "/" + k.Area.String() }

// DoubleCountsPath is the URL path of the list of events that count twice.
const DoubleCountsPath = "/tinh-hai-lan"
