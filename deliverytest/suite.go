package deliverytest

import (
	"database/sql"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/broker"
	"github.com/deliverylint/deliverylint/deliverytest/internal/command"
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
	attempts            int
	accepted            []acceptance
	builder             command.Builder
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
	case s.timeout < 0 || s.attempts < 0:
		return errors.New("the Timeout and the Attempts must not be negative")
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
	// These are as for a run. If isShared or fixedPort is set, the runs take turns.
	isShared, isUnacknowledged bool
	fixedPort                  int
	habits                     *habits
	outdated                   *atomic.Pointer[run]
	oneRun                     sync.Mutex
	// share is the part of the capacity that each run takes.
	share int
	// workers play trials ahead, until isDone is set.
	workers sync.WaitGroup
	isDone  atomic.Bool
	// recorded is the name of the recorded file.
	recorded string
	// kept holds the runs that stay open until the end of the test.
	kept []*run
	verdicts
}

func (u *suite) isProgram() bool { return u.habits != nil }

func (s *spec) test(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("deliverytest needs a database, and is skipped with -short")
	}
	file, err := claimFile(t, s.question)
	if err := errors.Join(err, s.validate()); err != nil {
		t.Fatal(err)
	}
	server, err := postgres.Open()
	if err != nil {
		t.Fatal(err)
	}
	u := &suite{spec: s, server: server, recorded: file, share: capacity / functionRuns, outdated: new(atomic.Pointer[run])}
	defer func() {
		t.Helper()
		u.isDone.Store(true)
		u.workers.Wait()
		for _, r := range u.kept {
			r.close()
		}
		if err := errors.Join(server.Close(), s.builder.Close()); err != nil {
			t.Error(err)
		}
	}()
	if u.template, err = u.newTemplate(); err != nil {
		t.Fatal(err)
	}
	u.habits, u.fixedPort = u.template.habits, u.template.fixedPort
	trials, err := u.explore(t)
	if err != nil {
		t.Fatal(err)
	}
	if !u.judgeAll(t, trials) {
		return
	}
	var note string
	t.Run("recorded", func(t *testing.T) {
		t.Helper()
		if note, err = u.compareWithFile(t); err != nil {
			t.Error(err)
		}
	})
	if note != "" { // so that it also shows if only other subtests fail
		t.Log(note)
	}
	// The first run has had the whole test to show work that it does late.
	if u.first.stopAll(); u.first.err() != nil {
		t.Error(u.first.explain(u.first.err()))
	} else if err := u.checkLateWork(); err != nil {
		t.Error(err)
	}
}

// explore makes the reference, and starts to play the trials.
// If a program does work that the reference has missed, it learns from that and begins again.
func (u *suite) explore(t *testing.T) ([]*trial, error) {
	t.Helper()
	const maxAttempts = 4
	for attempt := 1; ; attempt++ {
		u.masks, u.reference = result.NewMasks(u.template.rows), reference{}
		var trials []*trial
		var leftOut string
		err := u.makeReference()
		if err == nil {
			trials, leftOut = u.possible(u.trials())
			u.playAhead(t, trials)
		}
		if !u.isProgram() {
			return trials, err
		}
		if u.workers.Wait(); err == nil && selectsSubtests(t) && u.fixedPort == 0 { // the time of the other runs is missing
			u.first.goesOnWithin(u.first.timeLimit() / 8)
		}
		switch late := u.outdated.Load(); {
		case late != nil && attempt == maxAttempts:
			return nil, late.explainLateWork()
		case late != nil:
			u.habits, u.outdated = late.study(), new(atomic.Pointer[run])
			for _, r := range u.kept {
				r.stopAll()
			}
			continue
		}
		u.outdated = new(atomic.Pointer[run]) // it is too late to begin again
		if waits := u.habits.String(); waits != "" {
			t.Log("each run waits for " + waits)
		}
		if leftOut != "" {
			t.Log(leftOut)
		}
		return trials, err
	}
}

// newRun returns a run on a copy of a template, or on an empty database if that is nil.
func (u *suite) newRun(from *template) (*run, error) {
	r := &run{spec: u.spec, server: u.server, masks: u.masks, isShared: u.isShared, over: make(chan struct{}), states: map[string]*state{}}
	r.brokers, r.deduplicated, r.outdated = map[brokerKey]broker.Server{}, map[[2]string]bool{}, u.outdated
	r.changed.L = &r.mu
	var original *postgres.Database
	if from != nil {
		original, r.seed = from.db, from.seed
		r.habits, r.reference, r.isUnacknowledged = u.habits, u.results, u.isUnacknowledged
	}
	var err error
	if r.db, err = u.server.Create(original); err != nil {
		return nil, fmt.Errorf("creating a database: %w", err)
	}
	return r, nil
}

// judgeAll makes a subtest of each trial, and reports whether the test can go on.
// The subtests run in turn, so that the output has a fixed order.
func (u *suite) judgeAll(t *testing.T, trials []*trial) bool {
	t.Helper()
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
