package flowmap_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/diff"
	"golang.org/x/tools/txtar"

	"github.com/deliverylint/deliverylint/internal/flowmap"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// extract unpacks an archive and returns its comment. A go.mod without a module line gets the
// requirements of the analyzers' test data, so that the code uses the real client libraries.
func extract(t *testing.T, name string) (runner.Config, string) {
	t.Helper()
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	archive, err := txtar.ParseFile(filepath.Join("testdata", name))
	check(err)
	dir := t.TempDir()
	for _, f := range archive.Files {
		file := filepath.Join(dir, f.Name)
		check(os.MkdirAll(filepath.Dir(file), 0o777))
		check(os.WriteFile(file, f.Data, 0o666))
		if filepath.Base(file) == "go.mod" && !strings.HasPrefix(string(f.Data), "module ") {
			for _, name := range []string{"go.mod", "go.sum"} {
				data, err := os.ReadFile("../../analysistest/testdata/" + name)
				check(err)
				text := strings.Replace(string(data), "example.org/testdata", "example.org/app", 1)
				if name == "go.mod" {
					text += string(f.Data)
				}
				check(os.WriteFile(filepath.Join(filepath.Dir(file), name), []byte(text), 0o666))
			}
		}
	}
	return runner.Config{Dir: dir, Env: os.Environ(), CacheDir: t.TempDir()}, string(archive.Comment)
}

func build(t *testing.T, cfg runner.Config) *flowmap.Map {
	t.Helper()
	m, problems, err := runner.Map(t.Context(), cfg)
	if err != nil || len(problems) > 0 {
		t.Fatal(err, problems)
	}
	return m
}

func route(f *flowmap.Flow) string {
	none := &flowmap.Endpoint{Function: "-"}
	return fmt.Sprintf("%s > %s > %s", cmp.Or(f.Producer, none).Function, strings.TrimSpace(cmp.Or(f.Topic, "?")+" "+f.MessageType), cmp.Or(f.Handler, none).Function)
}

func verdicts(f *flowmap.Flow) string {
	return fmt.Sprintf(" %s %s %s", f.Lost.Verdict, f.Twice.Verdict, f.OutOfOrder.Verdict)
}

func compare(t *testing.T, m *flowmap.Map, want string, describe func(*flowmap.Flow) string) {
	t.Helper()
	var got []string
	for _, f := range m.Flows {
		got = append(got, describe(&f)+"\n")
	}
	slices.Sort(got)
	want = strings.Join(slices.Sorted(strings.Lines(want)), "")
	if d := diff.Diff("want", []byte(want), "got", []byte(strings.Join(got, ""))); d != nil {
		t.Errorf("%s", d)
	}
}

func TestFlows(t *testing.T) {
	cfg, want := extract(t, "flows.txtar")
	compare(t, build(t, cfg), want, route)
}

func TestPassingAClientIsNoPublish(t *testing.T) {
	cfg, want := extract(t, "client.txtar")
	compare(t, build(t, cfg), want, route)
}

// The saga receives through a library that also subscribes for itself, reuses one variable for
// its replies, and calls repository methods that are named like its handlers.
func TestSaga(t *testing.T) {
	cfg, want := extract(t, "saga.txtar")
	cfg.Dir = filepath.Join(cfg.Dir, "app")
	compare(t, build(t, cfg), want, func(f *flowmap.Flow) string {
		return fmt.Sprintf("%s: twice %s, dead letters %s", route(f), f.Twice.Verdict, f.DeadLetters.Summary)
	})
}

func TestReassignedTopics(t *testing.T) {
	cfg, want := extract(t, "reassigned.txtar")
	compare(t, build(t, cfg), want, func(f *flowmap.Flow) string {
		return fmt.Sprintf("%s > %s", f.Producer.Trace[len(f.Producer.Trace)-1].Place, f.Topic)
	})
}

func TestAnswers(t *testing.T) {
	cfg, want := extract(t, "answers.txtar")
	m := build(t, cfg)
	compare(t, m, want, func(f *flowmap.Flow) string { return route(f) + ":" + verdicts(f) })
	if !reflect.DeepEqual(m, build(t, cfg)) {
		t.Error("a second run gives another map")
	}
	if len(m.Tables) != 1 || m.Tables[0].Relay.Summary != "app.relay" || m.Tables[0].Pruning.Summary != flowmap.NotFound {
		t.Errorf("tables = %+v, want an outbox with a relay and no pruning", m.Tables)
	}
	if got := []int{len(m.Metrics[0].Exports), len(m.Metrics[1].Exports), len(m.Metrics[2].Exports)}; !slices.Equal(got, []int{1, 0, 0}) {
		t.Errorf("metrics = %+v, want only the outbox depth", m.Metrics)
	}
	if !slices.ContainsFunc(m.Findings, func(f flowmap.Finding) bool { return f.Rule == "outboxrelay/no-prune" }) {
		t.Errorf("findings = %+v, want outboxrelay/no-prune even if it is opt-in", m.Findings)
	}

	cfg.Disable = []string{"publishoutsidetx", "missinginbox", "assignstate"}
	disabled := build(t, cfg)
	if len(disabled.Flows) != len(m.Flows) {
		t.Errorf("%d flows with disabled rules, want %d", len(disabled.Flows), len(m.Flows))
	}
	for _, f := range disabled.Flows {
		for _, a := range f.Answers() {
			explained := slices.ContainsFunc(a.Reasons, func(r flowmap.Reason) bool { return r.Code == "rule-off" })
			if a.Verdict == flowmap.Safe || !explained && f.Producer != nil && f.Handler != nil {
				t.Errorf("%s with disabled rules: %+v", route(&f), a)
			}
		}
	}
}
