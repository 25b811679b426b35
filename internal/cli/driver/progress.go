package driver

import (
	"fmt"
	"sync"
	"time"

	"github.com/deliverylint/deliverylint/internal/cli/report"
)

// patience is how long a run stays silent before it says what it is doing.
const patience = time.Second

// eraseLine moves the cursor to the start of its line and clears that line.
const eraseLine = "\r\x1b[K"

// logInterval is the time between two lines of progress in a log, and before the first.
const logInterval = 30 * time.Second

// progress says what a long run is doing. In a terminal that is one line, which is gone when the
// work ends. A log gets a new line at intervals.
type progress struct {
	env   Env
	start time.Time
	// isQuiet reports whether a log is to get no lines.
	isQuiet bool

	mu     sync.Mutex    // guards the fields below
	text   string        // the current work, or ""
	tick   *time.Timer   // redraws the line during a long phase
	shown  bool          // whether the line is on the screen
	logged time.Duration // the time of the last line in the log
}

func newProgress(env Env, isQuiet bool) *progress {
	return &progress{env: env, start: env.Now(), isQuiet: isQuiet}
}

// show names the current work. An empty text means that the work has ended.
func (p *progress) show(text string) {
	if text == "" {
		p.stop()
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.text = report.Printable(text)
	if p.tick == nil {
		p.tick = time.AfterFunc(time.Second, func() {
			p.mu.Lock()
			defer p.mu.Unlock()
			p.draw()
		})
	}
	p.draw()
}

// draw prints the line if it is due. The caller holds p.mu.
func (p *progress) draw() {
	if p.text == "" {
		return
	}
	p.tick.Reset(time.Second)
	elapsed := p.env.Now().Sub(p.start).Truncate(time.Second)
	switch isLog := !p.env.StderrTerminal || p.env.isDumbTerminal(); {
	case !isLog && elapsed >= patience:
		p.shown = true
		// Only the last row of a line that wraps would be erased.
		clock := fmt.Sprintf(" (%s)", elapsed)
		fmt.Fprint(p.env.Stderr, eraseLine, report.Cut("deliverylint: "+p.text, p.env.width()-len(clock)-1), clock)
	case isLog && !p.isQuiet && elapsed >= p.logged+logInterval:
		p.logged = elapsed
		fmt.Fprintf(p.env.Stderr, "deliverylint: %s (%s)\n", p.text, elapsed)
	}
}

// stop erases the line. A pending tick then draws nothing, and is not renewed.
func (p *progress) stop() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.shown {
		fmt.Fprint(p.env.Stderr, eraseLine)
	}
	p.text, p.shown = "", false
}
