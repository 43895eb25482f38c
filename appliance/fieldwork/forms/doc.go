// Package forms is what the forms of the book are: which entry each writes, about whom, with
// which fields, how what was typed is read into entries, and what is proposed. Pages, slips
// and phones share it. It refuses to know how a form looks, and to write.
package forms
