// Package stacks finds out where goroutines are, by parsing the output of runtime.Stack.
package stacks

import (
	"path"
	"regexp"
	"runtime"
	"strings"
)

// Goroutine is the ID, the state and the stack of one goroutine.
type Goroutine struct {
	ID string
	// State is the reason why the goroutine is blocked, such as "sleep", or else "runnable".
	State string
	Stack string
}

// CurrentID returns the ID of the calling goroutine.
func CurrentID() string {
	text := make([]byte, 32)
	return strings.Fields(string(text[:runtime.Stack(text, false)]))[1]
}

var header = regexp.MustCompile(`^goroutine (\d+) [^[]*\[([^],(]*)`)

// All returns every goroutine of the process by its ID.
func All() map[string]Goroutine {
	text := make([]byte, 64<<20)
	all := map[string]Goroutine{}
	for stack := range strings.SplitSeq(string(text[:runtime.Stack(text, true)]), "\n\n") {
		if match := header.FindStringSubmatch(stack); match != nil {
			all[match[1]] = Goroutine{match[1], strings.TrimSpace(match[2]), stack}
		}
	}
	return all
}

var position = regexp.MustCompile(`(?m)^\t(\S+\.go:\d+)`)

// Positions returns the goroutine's positions within a module, such as "raft.go:12", innermost first.
// It ignores labrpc, which is not part of a solution.
func (g Goroutine) Positions(module string) (positions []string) {
	frames, _, _ := strings.Cut(g.Stack, "\ncreated by ")
	for _, match := range position.FindAllStringSubmatch(frames, -1) {
		if strings.HasPrefix(match[1], module+"/") && !strings.Contains(match[1], "/labrpc/") {
			positions = append(positions, path.Base(match[1]))
		}
	}
	return positions
}

// Position returns the first of the positions, or "" if there is none.
func (g Goroutine) Position(module string) string {
	return append(g.Positions(module), "")[0]
}

// CanRun reports whether the goroutine is not blocked.
func (g Goroutine) CanRun() bool { return g.State == "running" || g.State == "runnable" }

// WaitsOutsideBubble reports whether the goroutine waits on a channel that its synctest bubble does not own.
func (g Goroutine) WaitsOutsideBubble() bool {
	header, _, _ := strings.Cut(g.Stack, "\n")
	isOnChannel := strings.HasPrefix(g.State, "chan ") || g.State == "select"
	return isOnChannel && strings.Contains(header, "synctest bubble") && !strings.Contains(header, " (")
}
