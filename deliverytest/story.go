package deliverytest

import (
	"fmt"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
)

// A story is what has happened in a run.
type story struct {
	lines []line
	// isBrief leaves out the steps, while the run does what the undisturbed one does.
	isBrief bool
}

type line struct {
	process, text, remark string
	count                 int
}

// event adds a line for p, or for no process if that is nil. It counts a line that repeats the last one.
func (s *story) event(p *Process, text, remark string) {
	l := line{" ", text, remark, 1}
	if p != nil {
		l.process = p.name
	}
	if n := len(s.lines); n > 0 && s.lines[n-1] == (line{l.process, text, remark, s.lines[n-1].count}) {
		s.lines[n-1].count++
	} else {
		s.lines = append(s.lines, l)
	}
}

func (s *story) step(p *Process, text, remark string) {
	if !s.isBrief || remark != "" {
		s.event(p, "    "+result.Short(text), remark)
	}
}

// waits adds a remark to the last step of p.
func (s *story) waits(p *Process, why string) {
	for i := len(s.lines) - 1; i >= 0 && why != ""; i-- {
		if s.lines[i].process == p.name {
			s.lines[i].remark = why
			return
		}
	}
}

// String returns the lines. Of a long story, it keeps those around each remark, and both ends.
func (s story) String() string {
	const context = 20
	isShown := make([]bool, len(s.lines))
	for i, l := range s.lines {
		if l.remark != "" || i == 0 || i == len(s.lines)-1 {
			for near := max(0, i-context); near <= min(i+context, len(s.lines)-1); near++ {
				isShown[near] = true
			}
		}
	}
	var b strings.Builder
	for i, l := range s.lines {
		if !isShown[i] {
			if isShown[i-1] {
				b.WriteString("    ...\n")
			}
			continue
		}
		fmt.Fprintf(&b, "  %s %s", l.process, strings.ReplaceAll(l.text, "\n", " "))
		if l.count > 1 {
			fmt.Fprintf(&b, " (%d times)", l.count)
		}
		if l.remark != "" {
			b.WriteString("   <-- " + l.remark)
		}
		b.WriteString("\n")
	}
	return b.String()
}
