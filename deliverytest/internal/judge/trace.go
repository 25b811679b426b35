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
	// messages holds a sentence for each message that has been delivered, which shows its content.
	messages []string
	// IsDuplicateNext makes the trace mark the next delivery as the scenario's injected duplicate.
	IsDuplicateNext bool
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
	// output holds the program's last few lines of output for the report.
	output lastOutput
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
	// isInjected is true if remark describes an injected fault.
	isInjected bool
	// kind says how the report shows the line.
	kind lineKind
	// count is how many times in a row the same line has occurred.
	count int
}

// A lineKind says what a line of a [Trace] records, and thereby how a report shows the line.
type lineKind int

const (
	// operation is a statement, publish or other call of the service. It is shown with its position
	// in the source.
	operation lineKind = iota
	// event is something else that a process does. Its text follows the name of the process, as
	// "returns nil" does.
	event
	// start is an event with which a process begins new work. It gets a number in the report.
	start
	// delivery is the delivery of a message to a process. It gets a number in the report.
	delivery
)

// Nobody takes the place of a process's letter for an event that belongs to no process, such as the
// restart of a broker.
const Nobody = ""

// Event adds a line for something that a process does other than a statement or call, such as
// "returns nil". The remark describes an injected fault, or is empty.
func (t *Trace) Event(process, text, remark string) {
	t.add(line{process: process, text: text, remark: remark, kind: event})
}

// Begins adds a numbered line for an event with which a process begins new work, such as "runs its
// relay". If process is [Nobody], text is a whole clause, such as "Kafka restarts". The remark
// describes an injected fault, or is empty.
func (t *Trace) Begins(process, text, remark string) {
	t.add(line{process: process, text: text, remark: remark, kind: start})
}

// Delivers adds a numbered line for the delivery of a message to a process. name is what reports
// call the message, such as "message 1", and content is the message itself.
func (t *Trace) Delivers(process, name, content string) {
	l := line{process: process, text: name + " is delivered", kind: delivery}
	sentence := capitalized(name) + " is " + state.Short(content) + "."
	if slices.Contains(t.messages, sentence) {
		l.text += " again"
	}
	t.messages = addNew(t.messages, sentence)
	if t.IsDuplicateNext {
		l.remark = "duplicate"
		t.IsDuplicateNext = false
	}
	t.add(l)
}

// add appends l to the trace. If l repeats the last line, add only increases the count of that line.
func (t *Trace) add(l line) {
	l.isInjected = l.remark != ""
	if n := len(t.lines); n > 0 {
		last := &t.lines[n-1]
		l.count = last.count
		if *last == l {
			last.count++
			return
		}
	}
	l.count = 1
	t.lines = append(t.lines, l)
}

// OutsideTx is the prefix, in a trace, of a statement that a process makes outside the transaction
// that the process has open.
const OutsideTx = "on another connection: "

// Operation adds a line for a statement, publish or other call of the given process, unless
// t.IsBrief is true and the remark is empty. It returns the index of the trace's last line, for use
// with [Trace.Crashes].
func (t *Trace) Operation(process, text, remark string) int {
	if !t.IsBrief || remark != "" {
		t.add(line{process: process, text: text, remark: remark, kind: operation})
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
)

// Prints records a line of output of the given process. It drops colors, empty lines and lines that
// the fault-free run prints too. Of a stack trace, it keeps only the first positions.
func (t *Trace) Prints(process, text string) {
	text = colors.ReplaceAllString(text, "")
	if position := framePosition.FindStringSubmatch(text); position != nil {
		function := t.output.addFrame(process, position[1])
		delete(t.Printed, variableWord.ReplaceAllString(function, ""))
		return
	}
	text = strings.TrimSpace(strings.Map(func(c rune) rune {
		if unicode.IsControl(c) {
			return ' '
		}
		return c
	}, text))
	switch shape := variableWord.ReplaceAllString(text, ""); {
	case text == "":
	case stackHeading.MatchString(text):
		t.output.beginStack(process)
	case t.Usual[shape]:
		t.output.unbroken = 0
	default:
		if t.Printed == nil {
			t.Printed = map[string]bool{}
		}
		t.Printed[shape] = true
		t.output.add(process, text)
	}
}

// Exits records that the given process has exited by itself. Its last lines of output are then not
// shortened, since they mostly say why.
func (t *Trace) Exits(process string) { t.output.keepEnd(process) }

// HasPrinted reports whether any of the last lines of output that the trace has kept contains text.
func (t *Trace) HasPrinted(text string) bool {
	return slices.ContainsFunc(t.output.shown(), func(l outputLine) bool { return strings.Contains(l.text, text) })
}

// Waits sets why as the remark of the latest line of the given process, to show where the process
// is waiting. It does nothing if why is empty.
func (t *Trace) Waits(process, why string) {
	for i := len(t.lines) - 1; i >= 0 && why != ""; i-- {
		if t.lines[i].process == process {
			t.lines[i].remark = why
			t.lines[i].isInjected = false
			return
		}
	}
}

// Explain wraps err, which has ended a fault-free run, in an error that also shows the trace and
// the program's output. It returns err unchanged if the trace is empty.
func (t *Trace) Explain(err error) error {
	switch {
	case len(t.lines) == 0 && len(t.output.lines) == 0:
		return err
	case len(t.lines) == 0:
		return fmt.Errorf("%w.\n%s", err, t)
	}
	return fmt.Errorf("without any fault, %w.\nWhat happened:\n%s", err, t)
}

// String formats the trace as [Trace.Located] does, without positions in the source.
func (t Trace) String() string { return t.Located(nil) }

// Located formats the trace for a report: the messages, the numbered events with the operations
// that follow each, and the program's last output. Each statement or call is shown with the
// position in the source that locate returns for its text; locate may be nil. Processes are named
// only if there are several.
func (t Trace) Located(locate func(text string) string) string {
	lines := t.excerpt()
	var processes []string
	positions := make([]string, len(lines))
	width := 0
	for i, l := range lines {
		if l.process != Nobody {
			processes = addNew(processes, l.process)
		}
		if l.kind == operation && locate != nil {
			positions[i] = locate(strings.TrimPrefix(l.text, OutsideTx))
			if positions[i] != "" {
				positions[i] += "  "
			}
			width = min(max(width, len(positions[i])), widestColumn)
		}
	}
	for _, l := range t.output.shown() {
		processes = addNew(processes, l.process)
	}
	hasSeveral := len(processes) > 1

	shown := slices.Clone(t.messages[max(0, len(t.messages)-shownMessages):])
	number := 0
	// current is the process that the latest numbered line is about.
	current := Nobody
	for i, l := range lines {
		if l.count == 0 {
			shown = append(shown, "   ...")
			continue
		}
		isNumbered := l.kind == start || l.kind == delivery
		if !isNumbered && l.process != current && (hasSeveral || number > 0) {
			number++
			goesOn := line{process: l.process, text: "goes on", kind: start}
			shown = append(shown, fmt.Sprintf("%d. %s", number, goesOn.sentence(hasSeveral)))
		}
		current = l.process
		text := "   " + l.sentence(hasSeveral)
		switch {
		case isNumbered:
			number++
			text = fmt.Sprintf("%d. %s", number, l.sentence(hasSeveral))
		case l.kind == operation:
			text = fmt.Sprintf("     %-*s%s", width, positions[i], state.Short(l.text))
		}
		shown = append(shown, text+l.suffix())
	}

	switch {
	case len(t.output.lines) == 0:
	case t.Usual != nil:
		shown = append(shown, "The program prints this only here:")
	default:
		shown = append(shown, "The last output of the program:")
	}
	for _, l := range t.output.shown() {
		shown = append(shown, l.format(hasSeveral)...)
	}
	var b strings.Builder
	for _, text := range shown {
		b.WriteString(strings.ReplaceAll(text, "\n", " ") + "\n")
	}
	return b.String()
}

// widestColumn limits how far a trace indents its operations to align them after their positions.
const widestColumn = 36

// shownMessages is the number of messages whose content a trace shows. They are the messages that
// were delivered last, since the fault mostly hits one of them.
const shownMessages = 10

// excerpt returns the lines that a report shows: the 20 lines on either side of each remark, and at
// the start and the end of the trace. A zero line stands for each gap.
func (t Trace) excerpt() (lines []line) {
	const context = 20
	isShown := make([]bool, len(t.lines))
	for i, l := range t.lines {
		if l.remark != "" || i == 0 || i == len(t.lines)-1 {
			for near := max(0, i-context); near <= min(i+context, len(t.lines)-1); near++ {
				isShown[near] = true
			}
		}
	}
	for i, l := range t.lines {
		if isShown[i] {
			lines = append(lines, l)
		} else if isShown[i-1] {
			lines = append(lines, line{})
		}
	}
	return lines
}

// sentence returns the text of an event or a delivery as a sentence. It names the process by its
// letter only if namesProcess is true.
func (l line) sentence(namesProcess bool) string {
	text := l.text
	switch {
	case l.process == Nobody: // the text is a whole clause
	case l.kind == delivery && namesProcess:
		text = strings.Replace(text, " again", " again,", 1) + " to process " + l.process
	case l.kind == delivery: // the text is a whole clause, and there is only one process
	case namesProcess:
		text = "process " + l.process + " " + text
	default:
		text = "the service " + text
	}
	if !strings.Contains(text, ": ") { // no period follows a quoted error, statement or message
		text += "."
	}
	return capitalized(text)
}

// suffix returns what follows the text of l in a report: how often it has occurred, and its remark.
func (l line) suffix() (text string) {
	if l.count > 1 {
		text = fmt.Sprintf(" (%d times)", l.count)
	}
	switch {
	case l.isInjected:
		text += "   <-- injected fault: " + l.remark
	case l.remark != "":
		text += "   <-- " + l.remark
	}
	return text
}
