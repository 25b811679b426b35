package driver

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/term"

	"github.com/deliverylint/deliverylint/internal/base/envvar"
	"github.com/deliverylint/deliverylint/internal/cli/report"
)

// This file adapts the output to the width and the abilities of the terminal.

func isTerminal(f *os.File) bool { return term.IsTerminal(int(f.Fd())) }

func columnsOf(f *os.File) int {
	width, _, _ := term.GetSize(int(f.Fd())) // 0 unless f is a terminal
	return width
}

// minWidth is the least width for which text is laid out.
const minWidth = 40

// width returns the number of columns for text on standard output.
func (e Env) width() int { return cmp.Or(e.knownWidth(), report.DefaultWidth) }

// knownWidth is like width, but returns 0 if there is no terminal and COLUMNS is not set.
func (e Env) knownWidth() int {
	fromEnv, _ := strconv.Atoi(envvar.Get(e.Environ, "COLUMNS")) // 0 unless it is a number
	if width := cmp.Or(e.Columns, fromEnv); width != 0 {
		return max(width, minWidth)
	}
	return 0
}

// say prints a line of prose, which it wraps for a terminal.
func (o *options) say(w io.Writer, line string) {
	fmt.Fprintln(w, report.Options{Width: o.columns}.Fit(line, "  "))
}

// summaryWidth is the most columns that a line of the summary takes, even in a log.
const summaryWidth = 120

// sayClauses prints clauses that are separated by semicolons. One that does not fit on the line
// starts the next, so that a search of a log still finds each of them whole.
func (o *options) sayClauses(w io.Writer, text string) {
	width := min(cmp.Or(o.columns, summaryWidth), summaryWidth)
	var lines []string
	for clause := range strings.SplitSeq(text, "; ") {
		if last := len(lines) - 1; last >= 0 && utf8.RuneCountInString(lines[last]+"; "+clause) <= width {
			lines[last] += "; " + clause
		} else {
			lines = append(lines, clause)
		}
	}
	for _, line := range lines {
		fmt.Fprintln(w, report.Options{Width: width}.Fit(line, "  "))
	}
}

// sayWithCode is like say, and adds code that must stay on one line to be copied.
func (o *options) sayWithCode(w io.Writer, prose, code string) {
	if line := prose + " " + code; o.columns == 0 || len(line) <= o.columns {
		fmt.Fprintln(w, line)
		return
	}
	o.say(w, prose)
	fmt.Fprintln(w, "    "+code)
}

// color reports whether the report is colored.
func (e Env) color() bool {
	if envvar.Get(e.Environ, "NO_COLOR") != "" {
		return false
	}
	switch envvar.Get(e.Environ, "FORCE_COLOR") {
	case "", "0", "false":
		return e.StdoutTerminal && !e.isDumbTerminal()
	}
	return true
}

// isDumbTerminal reports whether TERM rules out escape sequences.
func (e Env) isDumbTerminal() bool { return envvar.Get(e.Environ, "TERM") == "dumb" }
