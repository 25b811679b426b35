package driver

import (
	"fmt"
	"sync"
	"time"
)

// patience is how long a run stays silent before it says what it is doing.
const patience = time.Second

// eraseLine moves the cursor to the start of its line and clears that line.
const eraseLine = "\r\x1b[K"

// progress is one line on the terminal that says what a long run is doing. It
// is gone when the work ends.
type progress struct {
	env   Env
	start time.Time

	mu    sync.Mutex  // guards the fields below
	text  string      // the current work, or ""
	tick  *time.Timer // redraws the line during a long phase
	shown bool        // whether the line is on the screen
}

func newProgress(env Env) *progress { return &progress{env: env, start: env.Now()} }

// show names the current work. An empty text means that the work has ended.
func (p *progress) show(text string) {
	if text == "" {
		p.stop()
		return
	}
	if !p.env.StderrTerminal || p.env.isDumbTerminal() {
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
		fmt.Fprintf(p.env.Stderr, eraseLine+"deliverylint: %s (%s)", p.text, elapsed.Truncate(time.Second))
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
