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
	stackPrinter string
}

type line struct {
	process     string
	text        string
	remark      string
	isOperation bool
	count       int
}

// Nobody stands for the process of an event that has none.
const Nobody = " "

// Event adds a line.
func (t *Trace) Event(process, text, remark string) {
	t.add(line{process: process, text: text, remark: remark})
}

// add counts a line that repeats the last one.
func (t *Trace) add(l line) {
	n := len(t.lines)
	if n > 0 && t.lines[n-1] == (line{l.process, l.text, l.remark, l.isOperation, t.lines[n-1].count}) {
		t.lines[n-1].count++
	} else {
		l.count = 1
		t.lines = append(t.lines, l)
	}
}

// OutsideTx starts the text of a step outside the transaction that its process has open.
const OutsideTx = "on another connection: "

// Operation adds a line for a step, and returns the index of the last line.
func (t *Trace) Operation(process, text, remark string) int {
	if !t.IsBrief || remark != "" {
		t.add(line{process: process, text: text, remark: remark, isOperation: true})
	}
	return len(t.lines) - 1
}

var destructiveStatement = regexp.MustCompile(
	`(?i)\b(?:DROP\s+(?:TABLE|SCHEMA)|TRUNCATE|DELETE\s+FROM|FLUSHDB|FLUSHALL)\b[^;]*`)

// Starts is told of a statement that a further process makes as it starts. It adds a line only for one that removes data.
func (t *Trace) Starts(process, text string) {
	if found := destructiveStatement.FindString(text); found != "" {
		t.Event(process, "runs as it starts: "+state.Short(found), "")
	}
}

// LastLine returns the text of the last line, which must exist.
func (t *Trace) LastLine() string { return state.Short(t.lines[len(t.lines)-1].text) }

// Crashes is told that p ends, after the step with the given index has hung.
func (t *Trace) Crashes(process string, index int) {
	if len(t.lines) > index+1 {
		t.lines[index].remark = "HANGS"
		t.Event(process, "still has no response to the operation that hangs", "the process CRASHES")
	}
}

var (
	colors       = regexp.MustCompile(`\x1b\[[0-9;]*[a-zA-Z]`)
	variableWord = regexp.MustCompile(`[\w.-]*(?:\d|` + state.Hidden + `)[\w.-]*`)
	stackHeading = regexp.MustCompile(`^goroutine \d+ .*:$`)
)

// Prints adds a line to the output of p.
func (t *Trace) Prints(process, text string) {
	const kept = 12
	text = strings.Map(func(c rune) rune {
		if unicode.IsControl(c) {
			return ' '
		}
		return c
	}, colors.ReplaceAllString(text, ""))
	text = strings.TrimSpace(text)
	shape := variableWord.ReplaceAllString(text, "")
	if text == "" || t.Usual[shape] {
		return
	}
	if t.Printed == nil {
		t.Printed = map[string]bool{}
	}
	t.Printed[shape] = true
	// The stacks of a panic would push its message out.
	if t.stackPrinter == process {
		return
	}
	if stackHeading.MatchString(text) {
		t.stackPrinter = process
	}
	t.output = append(t.output[max(0, len(t.output)-kept+1):], process+" "+state.Short(text))
}

// HasPrinted reports whether the last output contains text.
func (t *Trace) HasPrinted(text string) bool {
	return slices.ContainsFunc(t.output, func(line string) bool { return strings.Contains(line, text) })
}

// Waits adds a remark to the last step of p.
func (t *Trace) Waits(process, why string) {
	for i := len(t.lines) - 1; i >= 0 && why != ""; i-- {
		if t.lines[i].process == process {
			t.lines[i].remark = why
			return
		}
	}
}

// Explain returns the report for an error of an undisturbed run.
func (t *Trace) Explain(err error) error {
	switch {
	case len(t.lines) == 0 && len(t.output) == 0:
		return err
	case len(t.lines) == 0:
		return fmt.Errorf("%w.\n%s", err, t)
	}
	return fmt.Errorf("without any fault, %w.\nWhat happened:\n%s", err, t)
}

func (t Trace) String() string { return t.Located(nil) }

// Located returns the lines, each step with the source line that locate knows for its text.
// Of a long story, it keeps those around each remark, and both ends.
func (t Trace) Located(locate func(text string) string) string {
	const context = 20
	isShown := make([]bool, len(t.lines))
	for i, l := range t.lines {
		if l.remark != "" || i == 0 || i == len(t.lines)-1 {
			for near := max(0, i-context); near <= min(i+context, len(t.lines)-1); near++ {
				isShown[near] = true
			}
		}
	}
	var b strings.Builder
	for i, l := range t.lines {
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
	if t.Usual != nil {
		heading = "The program prints this only here:"
	}
	if len(t.output) > 0 {
		b.WriteString(heading + "\n  " + strings.Join(t.output, "\n  ") + "\n")
	}
	return b.String()
}
