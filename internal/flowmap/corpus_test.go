package flowmap_test

import (
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/flowmap"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

var repos = flag.String("repos", "", "absolute `directory` with the checkouts for test/corpus/flows")

// TestLabelledFlows counts the labelled flows whose producer, topic and handler are all on one
// flow of the map. It logs the other complete flows and the safe answers for review.
func TestLabelledFlows(t *testing.T) {
	if *repos == "" {
		t.Skip("-repos is not set")
	}
	data, err := os.ReadFile("../../test/corpus/flows/flows.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	passes := func(e *flowmap.Endpoint, place string) bool {
		return e != nil && slices.ContainsFunc(e.Trace, func(s flowmap.Step) bool { return s.Place.String() == place })
	}
	var all []*flowmap.Flow
	maps, labelled := map[string]*flowmap.Map{}, map[*flowmap.Flow]bool{}
	found, total := 0, 0
	for line := range strings.Lines(string(data)) {
		var label struct{ Repo, Producer, Topic, Handler string }
		if err := json.Unmarshal([]byte(line), &label); err != nil {
			t.Fatal(err)
		}
		m := maps[label.Repo]
		if m == nil {
			m, _, err = runner.Map(t.Context(), runner.Config{Dir: filepath.Join(*repos, strings.Replace(label.Repo, "/", "+", 1)), Env: os.Environ()})
			if err != nil {
				t.Fatal(err)
			}
			maps[label.Repo] = m
			for i := range m.Flows {
				all = append(all, &m.Flows[i])
			}
		}
		i := slices.IndexFunc(m.Flows, func(f flowmap.Flow) bool {
			return strings.HasPrefix(f.Topic+"/", label.Topic+"/") && passes(f.Producer, label.Producer) && passes(f.Handler, label.Handler)
		})
		if total++; i < 0 {
			t.Logf("missing: %v", label)
			continue
		}
		found, labelled[&m.Flows[i]] = found+1, true
	}
	for _, f := range all {
		if !labelled[f] && f.Producer != nil && f.Handler != nil {
			t.Logf("not labelled: %s", route(f))
		}
		if strings.Contains(verdicts(f), " safe") {
			t.Logf("safe: %s:%s", route(f), verdicts(f))
		}
	}
	if t.Logf("%d of %d flows", found, total); 10*found < 9*total {
		t.Error("want at least 90%")
	}
}
