package driver

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"strconv"
	"sync"
	"time"

	"golang.org/x/term"

	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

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
	set, _ := strconv.Atoi(runner.Getenv(e.Environ, "COLUMNS"))
	if width := cmp.Or(e.Columns, set); width != 0 {
		return max(width, minWidth)
	}
	return 0
}

// say prints a line of prose, which it wraps for a terminal.
func (o *options) say(w io.Writer, line string) {
	fmt.Fprintln(w, report.Options{Width: o.columns}.Fit(line, "  "))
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

// color reports whether the report is coloured: on a terminal, unless NO_COLOR
// is set or the terminal is a dumb one.
func (e Env) color() bool {
	return e.StdoutTerminal && runner.Getenv(e.Environ, "NO_COLOR") == "" && runner.Getenv(e.Environ, "TERM") != "dumb"
}

// patience is how long a run stays silent before it says what it is doing.
const patience = time.Second

// progress is one line on the terminal that says what a long run is doing. It
// is gone when the work ends.
type progress struct {
	env   Env
	start time.Time
	mu    sync.Mutex
	text  string      // the current work, or ""
	tick  *time.Timer // redraws the line during a long phase
	shown bool
}

func newProgress(env Env) *progress { return &progress{env: env, start: env.Now()} }

func (p *progress) show(text string) {
	if text == "" {
		p.stop()
		return
	}
	if !p.env.StderrTerminal || runner.Getenv(p.env.Environ, "TERM") == "dumb" {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.text = text
	if p.tick == nil {
		p.tick = time.AfterFunc(time.Second, func() {
			p.mu.Lock()
			defer p.mu.Unlock()
			p.draw()
		})
	}
	p.draw()
}

// draw prints the line. The caller holds p.mu.
func (p *progress) draw() {
	if p.text == "" {
		return
	}
	p.tick.Reset(time.Second)
	if elapsed := p.env.Now().Sub(p.start); elapsed >= patience {
		p.shown = true
		fmt.Fprintf(p.env.Stderr, "\r\x1b[Kdeliverylint: %s (%s)", p.text, elapsed.Truncate(time.Second))
	}
}

func (p *progress) stop() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.shown {
		fmt.Fprint(p.env.Stderr, "\r\x1b[K")
	}
	p.text, p.shown = "", false
}
