// Package codelist provides the dated code lists of the register. A list gives the Vietnamese
// and English label of each code, the dates on which the code is valid, and the spellings that
// paper books and other programs use for it. The package also lists the provinces and the
// province prefixes of personal numbers. The list of communes is too large and changes too
// often to be compiled in; [ReadUnits] reads it from a file.
//
// The lists are data files (directory data), never constants. Lists whose signed appendix of
// Thông tư 01/2022/TT-BYT was not available are marked Provisional. Two lists are official:
// ethnic groups follow Quyết định 121-TCTK/PPCĐ of 2/3/1979, and methods of contraception
// follow the circular.
//
// Matching never guesses. An ambiguous spelling returns all its codes and an unknown spelling
// returns none; the caller then asks the user.
package codelist
