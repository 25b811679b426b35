package deliverytest

import (
	"cmp"
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/postgres"
	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
)

// This file runs one test: it makes the template and the reference, and then plays and judges the trials.

// A question is the name of a method of [Service].
type question string

const (
	messagesOnce  question = "Messages"
	wholeRequests question = "Requests"
	anyOrder      question = "AnyOrder"
	lateIsIgnored question = "Late"
)

// A spec is what the user has said.
type spec struct {
	question question
	setup    func(*sql.DB, string) error
	start    func(*Process) (Handler[int], error)
	// messages holds the text of each.
	messages            []string
	ignore, deadLetters []string
	timeout             time.Duration
	accepted            []acceptance
}

// describe returns the text of a message.
func describe[M any](m M) string {
	switch row, err := result.Message(m); {
	case err != nil, row["body"] == "{}": // it has a function, or no exported field
		return fmt.Sprintf("%+v", m)
	case len(row) == 1 && row["body"] != "":
		return row["body"]
	default:
		return row.String()
	}
}

func (s *spec) nameOf(message int) string {
	if s.question == wholeRequests {
		return fmt.Sprintf("request %d", message+1)
	}
	return fmt.Sprintf("message %d", message+1)
}

func (s *spec) ignored(source, field string) bool { return result.Patterns(s.ignore)(source, field) }

// diff returns what keeps got from being want, apart from what the test ignores.
func (s *spec) diff(masks *result.Masks, want, got result.Result) []result.Difference {
	return masks.Diff(want.Without(s.ignored), got.Without(s.ignored))
}

func (s *spec) validate() error {
	for _, pattern := range slices.Concat(s.ignore, s.deadLetters) {
		if _, err := path.Match(pattern, ""); err != nil {
			return fmt.Errorf("the pattern %q is not valid", pattern)
		}
	}
	for _, a := range s.accepted {
		if strings.TrimSpace(a.reason) == "" || a.reason == placeholder {
			return fmt.Errorf("%s: Accept(%q) needs a reason", a.at, a.what)
		}
	}
	switch n := len(s.messages); {
	case s.start == nil:
		return errors.New("the Service has no Start")
	case n == 0:
		return fmt.Errorf("%s needs something to send", s.question)
	case n == 1 && (s.question == anyOrder || s.question == lateIsIgnored):
		return fmt.Errorf("%s needs at least two messages", s.question)
	case n > 4 && s.question == anyOrder:
		return errors.New("AnyOrder tries each order, and so takes at most four messages")
	}
	return nil
}

// A suite is one test in progress.
type suite struct {
	*spec
	server   *postgres.Server
	template *template
	masks    *result.Masks
	reference
	// isShared is as for a run. The runs then take turns.
	isShared bool
	oneRun   sync.Mutex
	// kept holds the runs that stay open until the end of the test.
	kept []*run
	verdicts
}

func (s *spec) test(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("deliverytest needs a database, and is skipped with -short")
	}
	s.timeout = cmp.Or(s.timeout, 30*time.Second)
	file, err := claimFile(t, s.question)
	if err := errors.Join(err, s.validate()); err != nil {
		t.Fatal(err)
	}
	server, err := postgres.Open()
	if err != nil {
		t.Fatal(err)
	}
	u := &suite{spec: s, server: server}
	defer func() {
		t.Helper()
		for _, r := range u.kept {
			r.close()
		}
		if err := server.Close(); err != nil {
			t.Error(err)
		}
	}()
	if u.template, err = u.newTemplate(); err != nil {
		t.Fatal(err)
	}
	u.masks = result.NewMasks(u.template.rows)
	if err := u.makeReference(); err != nil {
		t.Fatal(err)
	}
	if !u.playAll(t, u.trials()) {
		return
	}
	var note string
	t.Run("recorded", func(t *testing.T) {
		t.Helper()
		if note, err = u.compareWithFile(t, file); err != nil {
			t.Error(err)
		}
	})
	if note != "" { // so that it also shows if only other subtests fail
		t.Log(note)
	}
	// The first run has had the whole test to show work that it does late.
	if u.first.stopAll(); u.first.err() != nil {
		t.Error(u.first.explain(u.first.err()))
	}
}

// newRun returns a run on a copy of a template, or on an empty database if that is nil.
func (u *suite) newRun(from *template) (*run, error) {
	r := &run{spec: u.spec, server: u.server, masks: u.masks, isShared: u.isShared, over: make(chan struct{}), states: map[string]*state{}}
	r.changed.L = &r.mu
	var original *postgres.Database
	if from != nil {
		original, r.seed = from.db, from.seed
	}
	var err error
	if r.db, err = u.server.Create(original); err != nil {
		return nil, fmt.Errorf("creating a database: %w", err)
	}
	return r, nil
}

// slots limits the runs of all tests of a program, and so its connections. Runs mostly
// wait for the server, which may have more cores or a slow disk.
var slots = make(chan struct{}, 6)

// withRun calls play for a new run, and returns that run when it has ended. It is nil if it could not begin.
func (u *suite) withRun(from *template, play func(*run) error) (*run, error) {
	if u.isShared {
		u.oneRun.Lock()
		defer u.oneRun.Unlock()
	}
	slots <- struct{}{}
	defer func() { <-slots }()
	r, err := u.newRun(from)
	if err != nil {
		return nil, err
	}
	err = play(r)
	r.close()
	return r, cmp.Or(r.err(), err) // the problem of a run is the cause of its other errors
}

// playAll makes a subtest of each trial, and reports whether the test can go on.
//
// The subtests run in turn, so that the output has a fixed order. Unless a flag
// selects among them, their runs are made ahead and in parallel.
func (u *suite) playAll(t *testing.T, trials []*trial) bool {
	t.Helper()
	queue, quit := make(chan *trial, len(trials)), make(chan struct{})
	for _, tr := range trials {
		tr.outcome = sync.OnceValue(func() *outcome { return u.play(tr) })
		queue <- tr
	}
	close(queue)
	var workers sync.WaitGroup
	defer workers.Wait()
	defer close(quit)
	for i := 0; i < cap(slots) && !selectsSubtests(t); i++ {
		workers.Add(1)
		go func() {
			defer workers.Done()
			for tr := range queue {
				select {
				case <-quit:
					return
				default:
					tr.outcome()
				}
			}
		}()
	}
	judged := 0
	for _, tr := range trials {
		t.Run(tr.name(), func(t *testing.T) {
			t.Helper()
			judged++
			u.judge(t, tr)
		})
		if u.isMisused {
			return false
		}
	}
	if judged == len(trials) {
		u.reportUnneeded(t)
	}
	return true
}

// selectsSubtests reports whether the flag -run has a pattern for the subtests of t.
func selectsSubtests(t *testing.T) bool {
	f := flag.Lookup("test.run")
	return f != nil && strings.Count(f.Value.String(), "/") > strings.Count(t.Name(), "/")
}
