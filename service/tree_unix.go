//go:build unix

package service

import (
	"os"
	"syscall"
)

// tree is a process group: the program and its descendants.
type tree int

// treeAttr puts the program in its own process group. This also shields it from Ctrl-C at the
// launcher's terminal; it is stopped through its standard input.
func treeAttr() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

func newTree(p *os.Process) (tree, error) { return tree(p.Pid), nil }

func (t tree) kill() { _ = syscall.Kill(-int(t), syscall.SIGKILL) }

func (t tree) close() {}
