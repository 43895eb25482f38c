package service

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"time"
)

// child is a supervised program.
type child struct {
	process
	stdin io.Closer
	lines <-chan message // closed at the end of its standard output
	gone  <-chan struct{}
}

// process is the child's process. Timing tests use a fake one, so that disk and CPU speed do
// not affect them.
type process interface {
	kill()       // kills the process and its descendants
	code() int   // exit code, valid after gone; -1 if killed by a signal
	how() string // describes the exit, valid after gone
}

// osProcess is a real operating system process.
type osProcess struct {
	cmd  *exec.Cmd
	tree *treeGuard // the process and its descendants
}

// treeGuard prevents use of a process tree after the process has exited, when its ID or handle
// may have been reused.
type treeGuard struct {
	mu   sync.Mutex
	tree tree
	over bool
}

// kill kills all remaining processes.
func (h *treeGuard) kill() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.over {
		h.tree.kill()
	}
}

// end kills any leftover descendants and releases the tree.
func (h *treeGuard) end() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.tree.kill()
	h.tree.close()
	h.over = true
}

// startChild starts p and reads its output. The caller must receive from lines until gone is
// closed, and then call drop.
func startChild(p Program, args []string, stderr io.Writer) (*child, error) {
	cmd := exec.Command(p.Path, args...)
	cmd.Env = childEnv(os.Environ(), p)
	cmd.Stderr = stderr
	cmd.WaitDelay = 2 * time.Second // descendants may hold the log open
	cmd.SysProcAttr = treeAttr()
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, in, err := os.Pipe()
	if err != nil {
		return nil, errors.Join(err, stdin.Close())
	}
	cmd.Stdout = in
	err = cmd.Start()
	in.Close()
	if err != nil {
		return nil, errors.Join(err, out.Close(), stdin.Close())
	}
	t, err := newTree(cmd.Process)
	if err != nil {
		err = errors.Join(fmt.Errorf("track child processes: %w", err), cmd.Process.Kill(), out.Close())
		_ = cmd.Wait()
		return nil, err
	}
	lines, gone := make(chan message), make(chan struct{})
	r := osProcess{cmd, &treeGuard{tree: t}}
	go func() {
		defer close(lines)
		readLines(out, lines)
	}()
	go func() {
		_ = cmd.Wait() // the result is read from ProcessState
		r.tree.end()
		// Read the last lines, but do not wait for other processes that hold the pipe open.
		// Pipes support deadlines except on Windows, where closing the job has just killed all
		// such processes.
		_ = out.SetReadDeadline(time.Now().Add(time.Second))
		close(gone)
	}()
	return &child{process: r, stdin: stdin, lines: lines, gone: gone}, nil
}

// childEnv returns the child's environment: env without the launcher's own variables, plus those for p.
func childEnv(env []string, p Program) []string {
	var out []string
	for _, e := range env {
		name, _, _ := strings.Cut(e, "=")
		switch name {
		case "NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID", EnvSupervised, EnvTrial:
			continue
		}
		out = append(out, e)
	}
	out = append(out, p.Env...)
	out = append(out, EnvSupervised+"=1")
	if p.Trial {
		out = append(out, EnvTrial+"=1")
	}
	return out
}

// readLines sends the protocol messages from r until EOF. It drops lines that are too long.
func readLines(r io.ReadCloser, to chan<- message) {
	defer r.Close()
	br := bufio.NewReaderSize(r, MaxLine)
	for {
		line, err := br.ReadSlice('\n')
		switch {
		case err == nil:
			if m, err := parseLine(string(line[:len(line)-1])); err == nil {
				to <- m
			}
		case errors.Is(err, bufio.ErrBufferFull):
			for errors.Is(err, bufio.ErrBufferFull) {
				_, err = br.ReadSlice('\n')
			}
			if err != nil {
				return
			}
		default:
			return
		}
	}
}

// askToStop closes the child's standard input.
func (c *child) askToStop() { _ = c.stdin.Close() }

func (r osProcess) kill() {
	r.tree.kill()
	_ = r.cmd.Process.Kill()
}

// drop discards the remaining lines, so that the reader goroutine can exit.
func (c *child) drop() {
	go func() {
		for range c.lines {
		}
	}()
}

func (r osProcess) code() int { return r.cmd.ProcessState.ExitCode() }

func (r osProcess) how() string { return "ended with " + r.cmd.ProcessState.String() }
