package behavior

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/test/servers"
)

// A bugKind is one of the four bugs that each service in testdata/services has.
type bugKind string

const (
	dualWrite    bugKind = "producer"
	duplicate    bugKind = "duplicate"
	checkThenAct bugKind = "check_then_act"
	lateMessage  bugKind = "late"
)

var bugKinds = []bugKind{dualWrite, duplicate, checkThenAct, lateMessage}

// unfixed lists the bugs that get no fix, by service.
var unfixed = map[string][]bugKind{
	"airmiles":  {duplicate},              // the ID is in a header
	"campus":    {dualWrite},              // the transaction is out of reach
	"clinic":    {lateMessage},            // there is no finding
	"crowdfund": {dualWrite, lateMessage}, // a relay has no place to stop, and gorm builds the statement
	"fleet":     {dualWrite, lateMessage}, // as in campus, and the entity has no version
	"hotel":     {dualWrite, lateMessage}, // the publisher opens a channel, and gorm's Update sets a single column
	"metering":  {lateMessage},            // sqlc generates the statement
	"payroll":   {dualWrite, lateMessage}, // as in campus and metering
	"warehouse": {dualWrite, duplicate},   // as in hotel, and the only ID is one that the module's own producer does not set

	"library": {dualWrite, duplicate, lateMessage}, // as in warehouse, and the column of the event's time starts at now()
}

// A script is the file scenario.json of a service. See testdata/services/README.md.
type script struct {
	Main             string
	Stream, Exchange string // one is set, depending on the broker
	Seed             []string
	Bugs             map[bugKind]bug
}

type bug struct {
	Function, Subject, Queue, Table string
	MarkerTable                     string `json:"marker_table"`
	Request                         struct{ Method, Path string }
	Messages                        []delivery
	Observe                         struct{ SQL, Initial, Correct, Buggy string }
}

type delivery struct {
	ID   string
	Body json.RawMessage
}

// TestServices repairs whole services with the commands of the README. Each bug must strike before
// the repair, and afterwards exactly if its finding was not fixed.
func TestServices(t *testing.T) {
	tool, postgres, rabbitMQ := linter(t), servers.Postgres(t), servers.RabbitMQ(t)
	files, err := filepath.Glob("testdata/services/*/scenario.json")
	check(t, err)
	for _, file := range files {
		name := filepath.Base(filepath.Dir(file))
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir, sc := copyService(t, name)
			t.Run("before", func(t *testing.T) { deploy(t, dir, sc, postgres, rabbitMQ).provoke(t, nil) })
			fixed, doubts := repair(t, tool, dir, sc)
			t.Run("after", func(t *testing.T) { deploy(t, dir, sc, postgres, rabbitMQ).provoke(t, fixed) })
			if len(doubts) > 0 {
				t.Errorf("the fixes for %v are not verified", doubts)
			}
			for _, kind := range bugKinds {
				if want := !slices.Contains(unfixed[name], kind); fixed[kind] != want {
					t.Errorf("%s: fixed = %v, want %v", kind, fixed[kind], want)
				}
			}
		})
	}

	// One command repairs the producer, the check and the late message of parking without settings. If its work
	// begins no transaction, the check moves into the helper of the service.
	t.Run("one command", func(t *testing.T) {
		t.Parallel()
		dir, sc := copyService(t, "parking")
		const work = "o.store.AddTakings(ctx, e.LotID, e.Cents)"
		const inHelper = "o.store.Atomic(ctx, func(ctx context.Context) error { return " + work + " })"
		name := filepath.Join(dir, "internal", "garage", "operator.go")
		check(t, os.WriteFile(name, []byte(strings.Replace(readFile(t, name), inHelper, work, 1)), 0o666))
		command(t, dir, 1, tool, "-fix", "-unsafe-fixes", "./...")
		deploy(t, dir, sc, postgres, rabbitMQ).provoke(t, map[bugKind]bool{dualWrite: true, checkThenAct: true, lateMessage: true})
	})
}

func copyService(t *testing.T, name string) (dir string, sc script) {
	dir = copyModule(t, filepath.Join("testdata", "services", name), "example.com/"+name)
	check(t, json.Unmarshal([]byte(readFile(t, filepath.Join(dir, "scenario.json"))), &sc))
	return dir, sc
}

// repair generates an inbox, declares what the findings ask for, and applies the
// fixes. It returns the bugs whose findings are gone, and the rule of each fix that has an unexpected doubt.
func repair(t *testing.T, tool, dir string, sc script) (map[bugKind]bool, []string) {
	command(t, dir, 0, tool, "scaffold", "inbox", "-dir", "internal/inbox")
	fixed, found := map[bugKind]bool{}, findingsOf(t, tool, dir)
	for _, f := range found {
		fixed[sc.bugOf(f)] = true
		t.Logf("%s: %s; next: %s", sc.bugOf(f), f.Rule, f.NoFix.Next)
	}
	check(t, os.WriteFile(filepath.Join(dir, ".deliverylint.yml"), []byte(settingsFor(found)), 0o666))
	report, notes := outputs(t, dir, 1, tool, "-fix", "-unsafe-fixes", "-f", "json", "./...")
	var doubts []string
	for _, m := range notProven.FindAllStringSubmatch(notes, -1) {
		doubts = append(doubts, m[1])
		t.Log(m[0])
	}
	for _, f := range findingsIn(t, report) {
		fixed[sc.bugOf(f)] = false
		t.Logf("%s: %s is left: %s", sc.bugOf(f), f.Rule, f.NoFix.Reason)
	}
	return fixed, doubts
}

var notProven = regexp.MustCompile(`the fix for (\w+)\S* is not verified.*`)

type finding struct {
	Rule, Function, Message string
	NoFix                   struct{ Reason, Next string }
}

func findingsOf(t *testing.T, tool, dir string, flags ...string) []finding {
	return findingsIn(t, command(t, dir, 1, tool, append(flags, "-f", "json", "./...")...))
}

func findingsIn(t *testing.T, text string) []finding {
	var report struct{ Findings []finding }
	check(t, json.Unmarshal([]byte(text), &report))
	return report.Findings
}

// bugOf returns the bug whose method f names, or else the bug of its rule.
func (sc script) bugOf(f finding) bugKind {
	for _, kind := range bugKinds {
		method := regexp.QuoteMeta(filepath.Ext(sc.Bugs[kind].Function))
		if regexp.MustCompile(method + `\b`).MatchString(f.Function + " " + f.Message) {
			return kind
		}
	}
	rule, _, _ := strings.Cut(f.Rule, "/")
	return map[string]bugKind{
		"publishoutsidetx": dualWrite, "missinginbox": duplicate, "checkthenact": checkThenAct, "assignstate": lateMessage,
	}[rule]
}

// request matches the advice to declare an ID or a version, up to its first candidate.
var request = regexp.MustCompile("`" + `(\w+): \{(\S+): \{(\w+): <\w+>\}\}` + "`" + ` \(candidates: ([\w.]+)`)

// settingsFor returns the settings of a user who always takes the first candidate.
func settingsFor(findings []finding) string {
	sections := map[string]string{}
	for _, f := range findings {
		for _, m := range request.FindAllStringSubmatch(f.NoFix.Next, -1) {
			if entry := fmt.Sprintf("  %s: {%s: %s}\n", m[2], m[3], m[4]); !strings.Contains(sections[m[1]], entry) {
				sections[m[1]] += entry
			}
		}
	}
	var text string
	for _, name := range slices.Sorted(maps.Keys(sections)) {
		text += name + ":\n" + sections[name]
	}
	return text
}
