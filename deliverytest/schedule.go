package deliverytest

import (
	"cmp"
	"flag"
	"strings"
	"sync"
	"testing"
)

// This file decides which runs go at once.

// The runs of all tests in a test binary share a capacity, which limits their connections. Those of
// a function mostly wait for the server, which may have more cores or a slow disk. Those of a
// program mostly wait for its timers, so that many more can go at once.
const capacity, functionRuns, programRuns = 96, 6, 32

var (
	// slots holds the parts of the capacity that are in use. A run takes all of its parts at once, with taking held.
	slots  = make(chan struct{}, capacity)
	taking sync.Mutex
)

// shareFor returns the share of a run whose program has had the given number of connections.
func (u *suite) shareFor(connections int) (int, error) {
	allowed, err := u.server.MaxConnections()
	const reserved = 15 // for the test itself, and for others
	needed := connections*3/2 + 2
	return min(capacity, max(capacity/programRuns, 1+capacity*needed/max(1, allowed-reserved))), err
}

// withRun calls play for a new run, and returns that run when it has ended. It is nil if it could not begin.
func (u *suite) withRun(from *template, play func(*run) error) (*run, error) {
	if u.isShared || u.fixedPort != 0 {
		u.oneRun.Lock()
		defer u.oneRun.Unlock()
	}
	taking.Lock()
	for range u.share {
		slots <- struct{}{}
		defer func() { <-slots }()
	}
	taking.Unlock()
	r, err := u.newRun(from)
	if err != nil {
		return nil, err
	}
	err = play(r)
	r.close()
	return r, cmp.Or(r.err(), err) // the problem of a run is the cause of its other errors
}

// playAhead starts to make the runs of the trials in parallel, unless a flag selects among them.
func (u *suite) playAhead(t *testing.T, trials []*trial) {
	queue := make(chan *trial, len(trials))
	for _, tr := range trials {
		tr.outcome = sync.OnceValue(func() *outcome { return u.play(tr) })
	}
	for _, isLong := range []bool{true, false} { // the outages of a program take longest, so they start first
		for _, tr := range trials {
			if isLong == (u.isProgram() && tr.fault.kind == outage) {
				queue <- tr
			}
		}
	}
	close(queue)
	for i := 0; i < capacity/u.share && !selectsSubtests(t); i++ {
		u.workers.Add(1)
		go func() {
			defer u.workers.Done()
			for tr := range queue {
				if !u.isDone.Load() && u.outdated.Load() == nil {
					tr.outcome()
				}
			}
		}()
	}
}

// selectsSubtests reports whether the flag -run has a pattern for the subtests of t.
func selectsSubtests(t *testing.T) bool {
	f := flag.Lookup("test.run")
	return f != nil && strings.Count(f.Value.String(), "/") > strings.Count(t.Name(), "/")
}
