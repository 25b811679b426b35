package judge

import (
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file keeps the last output of a program, and reduces each stack trace to its first positions.

// A lastOutput holds the last lines that the processes of a run have printed.
type lastOutput struct {
	// lines holds the kept lines, oldest first. It has one more than a report shows, since the last
	// line may turn out to be a function's name in a stack trace.
	lines []outputLine
	// unbroken counts the last lines that one process has printed with no dropped line in between.
	unbroken int
}

// An outputLine is a line that a program has printed, with the stack trace that has followed it.
type outputLine struct {
	// process is the letter of the process that has printed the line, such as "A".
	process string
	// text is the whole line.
	text string
	// isTelling is true if the line is among the last that its process printed before it exited.
	isTelling bool
	// positions holds the first positions of the stack trace, such as "orders/store.go:42".
	positions []string
	// isStackOver is true once the stack of another goroutine has begun below the line.
	isStackOver bool
}

const (
	// shownLines is the number of lines of output that a report shows.
	shownLines = 12
	// tellingLines is the number of lines before an exit that a report does not cut.
	tellingLines = 3
	// shownPositions is the number of positions that a report shows of a stack trace. The first
	// ones may lie in a library.
	shownPositions = 3
	// longestLine is the number of characters above which even a line before an exit loses its
	// middle.
	longestLine = 2000
)

var (
	// stackHeading matches the first line of a goroutine's stack, such as "goroutine 1 [running]:".
	stackHeading = regexp.MustCompile(`^goroutine \d+ .*:$`)
	// framePosition matches the second line of a frame in a stack trace, which follows the name of
	// the function. Its group is the file and line.
	framePosition = regexp.MustCompile(`^\t(\S.*\.(?:go|s):\d+)(?: \+0x.*| fp=.*)?\s*$`)
	// runtimeFunction matches the first line of a frame that says nothing about a panic's cause.
	runtimeFunction = regexp.MustCompile(`^(?:(?:internal/)?runtime[./]|created by )`)
)

// shown returns the lines that a report shows.
func (o *lastOutput) shown() []outputLine { return o.lines[max(0, len(o.lines)-shownLines):] }

// latest returns the line that the given process has just printed, or nil if that line was dropped.
func (o *lastOutput) latest(process string) *outputLine {
	if n := len(o.lines); n > 0 && o.unbroken > 0 && o.lines[n-1].process == process {
		return &o.lines[n-1]
	}
	return nil
}

// add appends a line that the given process has printed.
func (o *lastOutput) add(process, text string) {
	if o.latest(process) == nil {
		o.unbroken = 0
	}
	o.unbroken++
	o.lines = append(slices.Clone(o.shown()), outputLine{process: process, text: text})
}

// beginStack records that the given process has printed the heading of a goroutine's stack.
func (o *lastOutput) beginStack(process string) {
	if l := o.latest(process); l != nil && l.positions != nil {
		l.isStackOver = true
	}
}

// addFrame records that the given process has printed the position of a frame. It takes back the
// line before, which names the frame's function, and returns that line.
func (o *lastOutput) addFrame(process, position string) (function string) {
	l := o.latest(process)
	if l == nil {
		return ""
	}
	function = l.text
	o.lines = o.lines[:len(o.lines)-1]
	o.unbroken--
	switch message := o.latest(process); {
	case message == nil, message.isStackOver, runtimeFunction.MatchString(function):
	case strings.HasPrefix(function, "panic("): // the frames so far have only recovered from the panic
		message.positions = nil
	case len(message.positions) < shownPositions:
		message.positions = append(message.positions, position)
	}
	return function
}

// keepEnd keeps the last lines of the given process from being cut.
func (o *lastOutput) keepEnd(process string) {
	for i, n := len(o.lines)-1, 0; i >= 0 && n < tellingLines; i-- {
		if o.lines[i].process == process {
			o.lines[i].isTelling = true
			n++
		}
	}
}

// format returns the lines of a report for l. It names the process only if namesProcess is true.
func (l outputLine) format(namesProcess bool) []string {
	text := l.text
	if runes := []rune(text); !l.isTelling && l.positions == nil {
		text = state.Short(text)
	} else if len(runes) > longestLine {
		text = string(runes[:longestLine/2]) + "..." + string(runes[len(runes)-longestLine/2:])
	}
	if namesProcess {
		text = l.process + ": " + text
	}
	lines := []string{"  " + text}
	for _, position := range l.positions {
		lines = append(lines, "      at "+position)
	}
	return lines
}
