package judge

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file records what happens during a run, and formats that record for the report of a failure.

// A Trace lists the operations (statements, publishes and other calls) and events of one run, and
// keeps the last output of the program, for the report of a failure. Its methods identify a process
// by a letter, such as "A". The zero Trace is ready to use.
type Trace struct {
	// lines holds the recorded statements, calls and events, oldest first.
	lines []line
	// IsBrief makes the trace leave out each statement or call that has no remark such as "FAILS".
	// It is true while a scenario only repeats what the fault-free run has done.
	IsBrief bool
	// Usual holds the lines that the program prints in a fault-free run, without the words that
	// contain digits. Such lines explain no failure, so the trace leaves them out.
	Usual map[string]bool
	// Printed holds each line that the program has printed in this run and that Usual lacks,
	// without the words that contain digits. The Printed of a fault-free run becomes the Usual of
	// the scenarios.
	Printed map[string]bool
	// output holds the program's last few lines of output for the report, each after the letter of
	// its process.
	output []string
	// stackPrinter is the letter of the last process that has begun to print goroutine stacks. The
	// further output of that process is left out of the report.
	stackPrinter string
}

// A line is one statement, call or other event in a [Trace].
type line struct {
	// process is the letter, such as "A", that names the process which the line is about, or
	// [Nobody].
	process string
	// text describes the event, or is the text of the operation, such as an SQL statement.
	text string
	// remark says what happened to the operation or event, such as "FAILS". The report prints it
	// after the line's text and an arrow. It may be empty.
	remark string
	// isOperation is true for a statement, publish or other call of the service, and false for
	// another event, such as the start of a process.
	isOperation bool
	// count is how many times in a row the same line has occurred.
	count int
}

// Nobody takes the place of a process's letter for an event that belongs to no process, such as the
// restart of a broker.
const Nobody = " "

// Event adds a line for something other than a statement or call, such as the start of a process.
// The remark may be empty.
func (t *Trace) Event(process, text, remark string) {
	t.add(line{process: process, text: text, remark: remark})
}

// add appends l to the trace. If l equals the last line, add only increases the count of that line.
func (t *Trace) add(l line) {
	n := len(t.lines)
	if n > 0 && t.lines[n-1] == (line{l.process, l.text, l.remark, l.isOperation, t.lines[n-1].count}) {
		t.lines[n-1].count++
	} else {
		l.count = 1
		t.lines = append(t.lines, l)
	}
}

// OutsideTx is the prefix, in a trace, of a statement that a process makes outside the transaction
// that the process has open.
const OutsideTx = "on another connection: "

// Operation adds a line for a statement, publish or other call of the given process, unless
// t.IsBrief is true and the remark is empty. It returns the index of the trace's last line, for use
// with [Trace.Crashes].
func (t *Trace) Operation(process, text, remark string) int {
	if !t.IsBrief || remark != "" {
		t.add(line{process: process, text: text, remark: remark, isOperation: true})
	}
	return len(t.lines) - 1
}

// destructiveStatement matches an SQL statement or Redis command that removes data, such as
// TRUNCATE or FLUSHDB.
var destructiveStatement = regexp.MustCompile(
	`(?i)\b(?:DROP\s+(?:TABLE|SCHEMA)|TRUNCATE|DELETE\s+FROM|FLUSHDB|FLUSHALL)\b[^;]*`)

// Starts records a statement that a process makes as it starts. Only a statement that removes data,
// such as DROP TABLE, gets a line, since it may explain why data is missing after a restart.
func (t *Trace) Starts(process, text string) {
	if found := destructiveStatement.FindString(text); found != "" {
		t.Event(process, "runs as it starts: "+state.Short(found), "")
	}
}

// LastLine returns the shortened text of the latest statement, call or event in the trace. It
// panics if the trace has no lines.
func (t *Trace) LastLine() string { return state.Short(t.lines[len(t.lines)-1].text) }

// Crashes records that a process crashes after the statement or call in the line with the given
// index has hung. If other lines were added meanwhile, that line is marked as hanging, and the
// crash gets a new line. Otherwise the line's own remark already describes the crash.
func (t *Trace) Crashes(process string, index int) {
	if len(t.lines) > index+1 {
		t.lines[index].remark = "HANGS"
		t.Event(process, "still has no response to the operation that hangs", "the process CRASHES")
	}
}

var (
	// colors matches an ANSI escape sequence, such as a change of color.
	colors = regexp.MustCompile(`\x1b\[[0-9;]*[a-zA-Z]`)
	// variableWord matches a word of output that is likely to differ between runs, because it
	// contains a digit or a hidden secret.
	variableWord = regexp.MustCompile(`[\w.-]*(?:\d|` + state.Hidden + `)[\w.-]*`)
	// stackHeading matches the first line of a goroutine's stack, such as "goroutine 1 [running]:".
	stackHeading = regexp.MustCompile(`^goroutine \d+ .*:$`)
)

// Prints records a line of output of the given process. It drops colors, empty lines, goroutine
// stacks and lines that the fault-free run prints too, and keeps the last 12 of the remaining lines
// for the report.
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
	// Leave out the goroutine stacks that follow a panic, since they would push the panic's message
	// out of the kept lines.
	if t.stackPrinter == process {
		return
	}
	if stackHeading.MatchString(text) {
		t.stackPrinter = process
	}
	t.output = append(t.output[max(0, len(t.output)-kept+1):], process+" "+state.Short(text))
}

// HasPrinted reports whether any of the last lines of output that the trace has kept contains text.
func (t *Trace) HasPrinted(text string) bool {
	return slices.ContainsFunc(t.output, func(line string) bool { return strings.Contains(line, text) })
}

// Waits sets why as the remark of the latest line of the given process, to show where the process
// is waiting. It does nothing if why is empty.
func (t *Trace) Waits(process, why string) {
	for i := len(t.lines) - 1; i >= 0 && why != ""; i-- {
		if t.lines[i].process == process {
			t.lines[i].remark = why
			return
		}
	}
}

// Explain wraps err, which has ended a fault-free run, in an error that also shows the trace and
// the program's output. It returns err unchanged if the trace is empty.
func (t *Trace) Explain(err error) error {
	switch {
	case len(t.lines) == 0 && len(t.output) == 0:
		return err
	case len(t.lines) == 0:
		return fmt.Errorf("%w.\n%s", err, t)
	}
	return fmt.Errorf("without any fault, %w.\nWhat happened:\n%s", err, t)
}

// String formats the trace as [Trace.Located] does, without positions in the source.
func (t Trace) String() string { return t.Located(nil) }

// Located formats the trace for a report, followed by the program's last output. Each statement or
// call is shown with the position in the source that locate returns for its text; locate may be
// nil. A long trace is cut down to the 20 lines on either side of each remark, and at its start and
// end.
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
