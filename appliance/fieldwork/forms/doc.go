// Package forms defines the data entry forms of the register: each form's fields, the kind of
// entry it records, its default values, and how its input is parsed into entries. The station's
// pages, slip entry and the phone app share these definitions. The package does not render
// forms or write to the register.
package forms
