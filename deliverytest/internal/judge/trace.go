package judge

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// A Trace is what has happened in a run. Its methods take the letter of a process.
type Trace struct {
	lines []line
	// IsBrief leaves out the steps, while the run does what the undisturbed one does.
	IsBrief bool
	// Usual holds the shapes of the lines that an undisturbed run prints. They explain nothing, and are left out.
	Usual map[string]bool
	// Printed holds the shapes of all other lines, and output the last of them.
	Printed map[string]bool
	output  []string
	// traced is the last process that has printed the stacks of its goroutines.
	traced string
}

type line struct {
	process, text, remark string
	isOperation           bool
	count                 int
}

// Nobody stands for the process of an event that has none.
const Nobody = " "

// Event adds a line.
func (s *Trace) Event(p, text, remark string) { s.add(line{process: p, text: text, remark: remark}) }

// add counts a line that repeats the last one.
func (s *Trace) add(l line) {
	if n := len(s.lines); n > 0 && s.lines[n-1] == (line{l.process, l.text, l.remark, l.isOperation, s.lines[n-1].count}) {
		s.lines[n-1].count++
	} else {
		l.count = 1
		s.lines = append(s.lines, l)
	}
}

// OutsideTx starts the text of a step outside the transaction that its process has open.
const OutsideTx = "on another connection: "

// Operation adds a line for a step, and returns the index of the last line.
func (s *Trace) Operation(p, text, remark string) int {
	if !s.IsBrief || remark != "" {
		s.add(line{process: p, text: text, remark: remark, isOperation: true})
	}
	return len(s.lines) - 1
}

var removal = regexp.MustCompile(`(?i)\b(?:DROP\s+(?:TABLE|SCHEMA)|TRUNCATE|DELETE\s+FROM|FLUSHDB|FLUSHALL)\b[^;]*`)

// Starts is told of a statement that a further process makes as it starts. It adds a line only for one that removes data.
func (s *Trace) Starts(p, text string) {
	if found := removal.FindString(text); found != "" {
		s.Event(p, "runs as it starts: "+state.Short(found), "")
	}
}

// LastLine returns the text of the last line, which must exist.
func (s *Trace) LastLine() string { return state.Short(s.lines[len(s.lines)-1].text) }

// Crashes is told that p ends, after the step with the given index has hung.
func (s *Trace) Crashes(p string, index int) {
	if len(s.lines) > index+1 {
		s.lines[index].remark = "HANGS"
		s.Event(p, "still has no response to the operation that hangs", "the process CRASHES")
	}
}

var (
	colors       = regexp.MustCompile(`\x1b\[[0-9;]*[a-zA-Z]`)
	numbered     = regexp.MustCompile(`[\w.-]*(?:\d|` + state.Hidden + `)[\w.-]*`)
	traceHeading = regexp.MustCompile(`^goroutine \d+ .*:$`)
)

// Prints adds a line to the output of p.
func (s *Trace) Prints(p, text string) {
	const kept = 12
	text = strings.Map(func(c rune) rune {
		if unicode.IsControl(c) {
			return ' '
		}
		return c
	}, colors.ReplaceAllString(text, ""))
	text = strings.TrimSpace(text)
	shape := numbered.ReplaceAllString(text, "")
	if text == "" || s.Usual[shape] {
		return
	}
	if s.Printed == nil {
		s.Printed = map[string]bool{}
	}
	s.Printed[shape] = true
	// The stacks of a panic would push its message out.
	if s.traced == p {
		return
	}
	if traceHeading.MatchString(text) {
		s.traced = p
	}
	s.output = append(s.output[max(0, len(s.output)-kept+1):], p+" "+state.Short(text))
}

// HasPrinted reports whether the last output contains text.
func (s *Trace) HasPrinted(text string) bool {
	return slices.ContainsFunc(s.output, func(line string) bool { return strings.Contains(line, text) })
}

// Waits adds a remark to the last step of p.
func (s *Trace) Waits(p, why string) {
	for i := len(s.lines) - 1; i >= 0 && why != ""; i-- {
		if s.lines[i].process == p {
			s.lines[i].remark = why
			return
		}
	}
}

// Explain returns the report for an error of an undisturbed run.
func (s *Trace) Explain(err error) error {
	switch {
	case len(s.lines) == 0 && len(s.output) == 0:
		return err
	case len(s.lines) == 0:
		return fmt.Errorf("%w.\n%s", err, s)
	}
	return fmt.Errorf("without any fault, %w.\nWhat happened:\n%s", err, s)
}

func (s Trace) String() string { return s.Located(nil) }

// Located returns the lines, each step with the source line that locate knows for its text.
// Of a long story, it keeps those around each remark, and both ends.
func (s Trace) Located(locate func(text string) string) string {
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
		text := l.text
		if l.isOperation {
			text = "    " + state.Short(text)
		}
		fmt.Fprintf(&b, "  %s %s", l.process, strings.ReplaceAll(text, "\n", " "))
		if l.count > 1 {
			fmt.Fprintf(&b, " (%d times)", l.count)
		}
		if text := strings.TrimPrefix(l.text, OutsideTx); l.isOperation && locate != nil && locate(text) != "" {
			b.WriteString("  [" + locate(text) + "]")
		}
		if l.remark != "" {
			b.WriteString("   <-- " + l.remark)
		}
		b.WriteString("\n")
	}
	heading := "The last output of the program:"
	if s.Usual != nil {
		heading = "The program prints this only here:"
	}
	if len(s.output) > 0 {
		b.WriteString(heading + "\n  " + strings.Join(s.output, "\n  ") + "\n")
	}
	return b.String()
}
