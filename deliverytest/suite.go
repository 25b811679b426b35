package deliverytest

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/engine"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/postgres"
	"github.com/deliverylint/deliverylint/deliverytest/internal/source"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file runs one test of a Service, and reports each scenario as a subtest.

// test implements Messages, Requests, AnyOrder and Late; method says which of them was called. It
// makes the fault-free run, reports each scenario as a subtest of t, and compares the final state
// of the fault-free run with the golden file in the subtest "recorded".
func (s Service[M]) test(t *testing.T, method plan.Method, messages []M) {
	t.Helper()
	out := console{t, new(state.Secrets)}
	addSecretsOfTest(out.secrets)
	if testing.Short() {
		out.skip("deliverytest needs a database, and is skipped with -short")
	}
	file, err := claimGoldenFile(t, method)
	out.require(errors.Join(err, s.validate(method, len(messages))))
	if s.Database == nil {
		s.Database = postgres.New
	}
	database := s.Database()
	sources := source.NewIndex(packageDir)
	spec := s.spec(method, messages, database, sources, out.secrets)
	spec.IsPartial = selectsSubtests(t)
	spec.MustPublish = hasGoldenMessages(file, spec.Ignores)
	spec.OnPlan = func(scenarios, fixedPort int) {
		text := fmt.Sprintf("the test has %d scenarios", scenarios)
		if fixedPort != 0 {
			text += fmt.Sprintf(". They run one at a time, unless Start calls p.Addr(%d) before Run", fixedPort)
		}
		out.log(text)
	}
	first := &firstFailure{out: out}
	spec.OnFailure = first.show
	spec.OnRestart = first.withdraw
	test := engine.New(spec)
	defer func() {
		t.Helper()
		out.check(errors.Join(test.Close(), database.Close()))
	}()
	scenarios, notes, err := test.Explore()
	addSecretsOfTest(out.secrets) // Setup or Start may have loaded further variables
	out.log(append(notes, test.Notes()...)...)
	out.require(err)
	if !judgeAll(out, first, test, test.NewJudge(sources.Locate), scenarios) {
		return
	}
	var note string
	out.run("recorded", func(out console) {
		out.t.Helper()
		note, err = compareWithGoldenFile(out, test, file)
		out.check(err)
	})
	// Log any remark from the comparison with the golden file in the parent test. Without -v, go
	// test would hide the log of the subtest "recorded" if that subtest passes while other subtests
	// fail.
	out.log(note)
	out.check(test.Finish())
}

// validate returns an error if a field of s or a call of Accept is invalid, or if the test method
// cannot take the given number of messages.
func (s Service[M]) validate(method plan.Method, messages int) error {
	for _, pattern := range slices.Concat(s.Ignore, s.DeadLetters, s.StopAt) {
		if _, err := path.Match(pattern, ""); err != nil {
			return fmt.Errorf("the pattern %q is not valid", pattern)
		}
	}
	for _, pattern := range s.StopAt {
		if !strings.HasPrefix(pattern, state.TopicPrefix) {
			return fmt.Errorf("the pattern %q in StopAt must name a topic, as in %q", pattern, state.TopicPrefix+pattern)
		}
	}
	for _, a := range s.accepted {
		if strings.TrimSpace(a.Reason) == "" || a.Reason == judge.Placeholder {
			return fmt.Errorf("Accept(%q) at %s needs a reason", a.What, a.At)
		}
	}
	switch {
	case s.Start == nil:
		return errors.New("the Service has no Start")
	case s.Timeout < 0 || s.Attempts < 0:
		return errors.New("the Timeout and the Attempts must not be negative")
	case messages == 0:
		return fmt.Errorf("%s needs something to send", method)
	case messages == 1 && (method == plan.AnyOrder || method == plan.Late):
		return fmt.Errorf("%s needs at least two messages", method)
	case messages > 100:
		return fmt.Errorf("%s takes at most 100 messages, since each gets scenarios of its own. "+
			"Two for each handler are mostly enough", method)
	case messages > 4 && method == plan.AnyOrder:
		return errors.New("AnyOrder tries each order, and so takes at most four messages")
	}
	return nil
}

// spec converts s and its messages to the configuration for package engine, which runs the test.
// That package is not generic, so the Spec refers to each message by its index in messages.
func (s Service[M]) spec(method plan.Method, messages []M, database *op.Database, sources *source.Index, secrets *state.Secrets) *engine.Spec {
	secrets.Add(database.Password)
	spec := &engine.Spec{
		Method:        method,
		Ignore:        s.Ignore,
		DeadLetters:   s.DeadLetters,
		StopAt:        s.StopAt,
		Accepted:      s.accepted,
		Timeout:       s.Timeout,
		Attempts:      s.Attempts,
		Database:      &database.Backend,
		Secrets:       secrets,
		LooksLikeWord: source.LooksLikeWord,
		IsInCode:      sources.IsInCode,
	}
	spec.OnBuild = func(binary, root string) {
		sources.AddProgram(binary, root)
		addEnvFiles(secrets, root)
	}
	for _, m := range messages {
		// A message that JSON cannot encode has no fields in which to look for secrets.
		fields, _ := state.Message(m)
		secrets.AddMessage(fields)
		spec.Messages = append(spec.Messages, state.Describe(m))
		spec.Shown = append(spec.Shown, state.Show(m))
	}
	hosts := new(sync.Map)
	spec.Start = func(p *engine.Process) (engine.Handler, error) {
		handle, err := s.Start(&Process{op.NewHandle(p), p, database, sources, hosts, secrets})
		if err != nil || handle == nil {
			return nil, err
		}
		return func(ctx context.Context, i int) error { return handle(ctx, messages[i]) }, nil
	}
	if s.Setup == nil {
		return spec
	}
	spec.Setup = func(p *engine.Process) error {
		client, addr := p.Attach(&database.Backend)
		if client == nil {
			// p.Attach could not open a proxy to the database. It has already failed the run with
			// its own error, so there is no error to return here.
			return nil
		}
		url := database.URL(client, addr)
		db, err := database.Connect(url)
		if err != nil {
			return err
		}
		p.Cleanup(func() { db.Close() })
		return s.Setup(db, url)
	}
	return spec
}

// judgeAll reports each scenario as a subtest, and then prints the failures. A failed subtest
// prints nothing itself, since many scenarios usually fail in the same way. The subtests run one
// after another, so that the output has a fixed order. judgeAll stops early and returns false if a
// scenario shows that the test itself is set up wrongly, because the remaining scenarios would fail
// in the same way. It passes the first failure to first, unless go test -run selects the scenarios.
func judgeAll(out console, first *firstFailure, test *engine.Test, j *judge.Judge, scenarios []*plan.Scenario) bool {
	out.t.Helper()
	judged := 0
	isAborted := false
	for _, scenario := range scenarios {
		out.run(scenario.Name(), func(out console) {
			out.t.Helper()
			judged++
			switch v := j.Decide(scenario, test.Outcomes(scenario), runPattern(out.t)); v.Status {
			case judge.Passed:
				out.log(v.Text)
			case judge.Skipped:
				out.skip(v.Text)
			case judge.Failed:
				out.t.Fail()
			case judge.Aborted:
				isAborted = true
				out.fail(v.Text)
			}
		})
		if isAborted {
			break
		}
		if summary := j.FirstFailure(); summary != "" && !test.IsPartial {
			first.show(summary)
		}
	}
	for _, text := range j.Reports() {
		out.fail(text)
	}
	out.log(j.Tolerated())
	out.announce(j.Untested())
	if !isAborted && judged == len(scenarios) {
		for _, err := range j.Unneeded() {
			out.check(err)
		}
	}
	return !isAborted
}

// selectsSubtests reports whether the -run flag of go test has a pattern for the subtests of t, as
// in -run TestCredit/recorded. In that case, only some of the scenarios may be needed.
func selectsSubtests(t *testing.T) bool {
	f := flag.Lookup("test.run")
	return f != nil && strings.Count(f.Value.String(), "/") > strings.Count(t.Name(), "/")
}

// runPattern returns the value for the -run flag of go test that selects t. It replaces each single
// quote by a dot, so that the value can stand between single quotes in a shell command.
func runPattern(t *testing.T) string {
	parts := strings.Split(t.Name(), "/")
	for i, part := range parts {
		parts[i] = "^" + strings.ReplaceAll(regexp.QuoteMeta(part), "'", ".") + "$"
	}
	return strings.Join(parts, "/")
}
