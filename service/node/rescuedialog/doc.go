// Package rescuedialog finds, mends, moves and restores stations on a bare screen, asked by
// number or by words. It refuses to know flags.
package rescuedialog
