package proof_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/deliverylint/deliverylint/internal/result/example/exampletest"
	"github.com/deliverylint/deliverylint/test/servers"
)

// A variantWorld holds what only the world of a variant has.
type variantWorld struct {
	exampletest.Variant
	// tables are those of its story.
	tables []string
	// location is the name of a SQLite database.
	location string
	// refuses is set during an outage of its Kafka.
	usesKafka bool
	refuses   atomic.Bool
}

// messageIDs differ only in case, which MySQL ignores by default.
var messageIDs = [2]string{"m", "M"}

// variantStories returns what each variant runs. None has more than two different messages.
func variantStories() []story {
	credit := func(i int) string {
		return fmt.Sprintf(`{"id": %q, "account": %q, "cents": 1}`, messageIDs[i], entity(i))
	}
	states := [2]string{"paid", "shipped"}
	state := func(i int) string {
		return fmt.Sprintf(`{"order": "e0", "status": %q}`, states[i])
	}
	timed := func(i int) string { // within one second, and as text in the wrong order
		return fmt.Sprintf(`{"meter": "e0", "status": %q, "occurred_at": %q}`, states[i], [2]string{"2026-01-01T02:00:00.1+02:00", "2026-01-01T00:00:00.2Z"}[i])
	}
	once := func(repair string, h harm, applied string, tables ...string) story {
		return story{name: repair, harm: h, shows: []string{repair}, tables: tables, takes: jetStream, message: credit, applied: applied}
	}
	guard := func(repair string, message func(int) string, newest, table string) story {
		return story{
			name: strings.ReplaceAll(repair, "-", "_"), shows: []string{repair}, tables: []string{table},
			harm:  overwritten(table + `.status where [^:]*: got "(s0|paid)", want "(s1|shipped)"`),
			takes: jetStream, message: message, newest: "SELECT min(" + newest + ") FROM " + table, // a stray row counts too
		}
	}
	const stage = "CASE status WHEN 'paid' THEN 0 WHEN 'shipped' THEN 1 ELSE -1 END"
	return []story{
		{name: "enqueue", harm: eventLost, shows: []string{"outbox", "start"}, tables: []string{"orders", "payments", "outbox"}, relay: "enqueue_" + idle},
		{name: "relay", harm: eventLost, shows: []string{"row", "relay"}, tables: []string{"orders", "outbox_events"}, relay: "relay_" + idle, ownOutbox: true},
		once("claim", doubledCredit, credited, "accounts", "handled_messages"),
		once("condition", lostCredit, credited, "accounts", "credits"),
		once("key", doubledPayment, "SELECT account, count(*) FROM payments GROUP BY account", "payments"),
		guard("version", status, "version - 1", "shipments"),
		guard("states", state, stage, "tickets"),
		guard("time", timed, stage, "meters"),
		guard("version-upsert", status, "version - 1", "hauls"),
		guard("states-upsert", state, stage, "dockets"),
		guard("time-upsert", timed, stage, "thermostats"),
	}
}

// executedBy returns the names of the excerpts that the stories of v run.
func executedBy(v exampletest.Variant) (names []string) {
	for _, st := range variantStories() {
		for _, repair := range st.shows {
			names = append(names, repair+"/"+v.Store())
		}
	}
	if !v.Mongo() {
		names = append(names, "publisher/"+v.Broker)
	}
	if v.Broker != "custom" {
		names = append(names, "send/"+v.Broker)
	}
	return names
}

// printableExcerpts returns all code that a plan can print, by name.
func printableExcerpts(t *testing.T) map[string]string {
	t.Helper()
	archive, err := txtar.ParseFile("../../internal/result/example/excerpts.txtar")
	if err != nil {
		t.Fatal(err)
	}
	code := map[string]string{}
	for _, f := range archive.Files {
		code[f.Name] = strings.TrimSuffix(string(f.Data), "\n")
	}
	return code
}

var excerptMark = regexp.MustCompile(`//example:begin (.*)`)

// TestEachExcerptIsExecuted checks that a plan can print only code that TestVariants, TestExamples or TestPrintedTests runs.
func TestEachExcerptIsExecuted(t *testing.T) {
	var executed []string
	for _, v := range exampletest.Variants() {
		executed = append(executed, executedBy(v)...)
	}
	for name := range walletTests {
		executed = append(executed, "test/"+name)
	}
	for _, r := range repairs() {
		isItsStory := func(st story) bool { return st.name == path.Base(path.Dir(r.wrong)) }
		if !slices.ContainsFunc(slices.Concat(stories(), exampleStories()), isItsStory) {
			continue
		}
		source, err := os.ReadFile(r.right)
		if err != nil {
			t.Fatal(err)
		}
		for _, mark := range excerptMark.FindAllStringSubmatch(string(source), -1) {
			executed = append(executed, strings.Fields(mark[1])...)
		}
	}
	for name := range printableExcerpts(t) {
		if !slices.Contains(executed, name) {
			t.Errorf("no story executes %s", name)
		}
	}
}

// TestVariants repairs each variant as its plans say, has the linter check that, and runs both forms with faults.
func TestVariants(t *testing.T) {
	l := newLab(t)
	if l.mongo = servers.MongoDB(t); l.mongo == "" {
		t.Skip("no MongoDB")
	}
	nameMySQL(t)
	l.mongoClient = initiateMongoDB(t, l.mongo)
	preparing := make(chan struct{}, 1) // more compilers at once would starve the stories that run meanwhile
	for _, v := range exampletest.Variants() {
		t.Run(v.Store(), func(t *testing.T) {
			t.Parallel()
			dir, programs := t.TempDir(), t.TempDir()
			func() {
				preparing <- struct{}{}
				defer func() { <-preparing }()
				repairVariant(t, v, dir, programs)
			}()
			for _, st := range variantStories() {
				for _, form := range []exampletest.Form{exampletest.Wrong, exampletest.Right} {
					t.Run(string(form)+"_"+st.name, func(t *testing.T) {
						t.Parallel()
						l.runVariant(t, v, st, form, dir, filepath.Join(programs, string(form)))
					})
				}
			}
		})
	}
}

func writeVariant(t *testing.T, v exampletest.Variant, form exampletest.Form, dir string) {
	t.Helper()
	files, err := v.Render("variants", form)
	if err != nil {
		t.Fatal(err)
	}
	writeFiles(t, dir, files)
}

func writeFiles(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
}

func commitWrongForm(t *testing.T, dir string) {
	succeed(t, dir, "git", "init", "-q")
	succeed(t, dir, "git", "add", ".")
	succeed(t, dir, "git", "-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false", "commit", "-qm", "wrong")
}

// repairVariant commits the wrong form of v in dir, runs the scaffold command of its plans, and puts
// the right form in its place. It builds each form into the directory programs.
func repairVariant(t *testing.T, v exampletest.Variant, dir, programs string) {
	copyRequirements(t, dir, "services/consume", "variants/gated")
	scaffold := checkPlans(t, v, dir)
	writeVariant(t, v, exampletest.Wrong, dir)
	succeed(t, dir, "go", "build", "-o", filepath.Join(programs, "wrong"), ".")
	commitWrongForm(t, dir)

	succeed(t, dir, tool(t), scaffold...)
	writeVariant(t, v, exampletest.Right, dir)
	succeed(t, dir, "go", "build", "-o", filepath.Join(programs, "right"), ".")
	if v.Mongo() { // the linter does not see that a $set replaces the state which the filter requires
		checkComparison(t, dir, "checkthenact")
	} else {
		checkComparison(t, dir)
	}
}

// checkPlans checks that the plans for the wrong forms of v print its own excerpts, and no others.
// It returns the arguments of their scaffold command.
func checkPlans(t *testing.T, v exampletest.Variant, dir string) (scaffold []string) {
	excerpts := printableExcerpts(t)
	printed := map[string]bool{}
	for _, form := range []exampletest.Form{exampletest.WithoutOutbox, exampletest.Wrong} {
		writeVariant(t, v, form, dir)
		var report struct {
			Findings []struct {
				Rule string
				Plan struct{ Steps []struct{ Text, Code string } }
			}
		}
		if err := json.Unmarshal([]byte(output(t, dir, tool(t), "-f", "json", "./...")), &report); err != nil {
			t.Fatal(err)
		}
		for _, f := range report.Findings {
			for _, step := range f.Plan.Steps {
				isOwn := func(name string) bool { return excerpts[name] == step.Code }
				switch args := strings.Fields(step.Code); {
				case strings.Contains(step.Text, "general example"):
					t.Errorf("%s: %s", f.Rule, step.Text)
				case len(args) == 0:
				case args[0] == "deliverylint" && args[1] == "scaffold":
					scaffold = args[1:]
				case args[0] == "deliverylint":
				case slices.ContainsFunc(executedBy(v), isOwn):
					printed[step.Code] = true
				default:
					t.Errorf("%s has the example of another service:\n%s\n%s", f.Rule, step.Text, step.Code)
				}
			}
		}
	}
	for _, name := range executedBy(v) {
		if !printed[excerpts[name]] {
			t.Errorf("no plan prints %s", name)
		}
	}
	if scaffold == nil {
		t.Fatal("no plan has a scaffold command")
	}
	return scaffold
}

// runVariant checks that the wrong form of a story does harm, or that the right one does none. The module of v is in dir.
func (l *lab) runVariant(t *testing.T, v exampletest.Variant, st story, form exampletest.Form, dir, program string) {
	schema := readFiles(t, dir, "schema.sql", "outbox/*.up.sql")
	newWorld := func() *world {
		return l.variantWorld(t, v, &st, schema, string(form)+"_"+v.Driver+"_"+v.DB+"_"+st.name)
	}
	s, isInLibrary, hasStates := variantSubject(v, st, schema, program), v.Postgres() || v.MySQL(), strings.HasPrefix(st.name, "states")
	switch {
	case form == exampletest.Wrong && isInLibrary:
		if st.name == "enqueue" { // it has no relay yet
			s.Commands = s.Commands[:1]
		}
		s.showHarm(t, st.harm)
	case form == exampletest.Wrong:
		newWorld().showHarm(t, &st, program)
	case isInLibrary:
		if s.showRepair(t, st.harm); st.takes == requests {
			return
		}
		if v.Postgres() { // the library needs an acknowledgement for each message
			newWorld().stands(t, &st, program, poisoned)
		}
		if s.CountsMatchedRows = v.MySQL(); hasStates {
			s.Around = firstState
		}
		if s.CountsMatchedRows || hasStates {
			s.pass(t, "^message_1(_after_2)?$/^(duplicate|late)$")
		}
	default:
		w := newWorld()
		if w.showNoHarm(t, &st, program); hasStates {
			w.stands(t, withFirstState(st), program, schedule{messages: []int{0, 0, 1, 0}, wait: ackWait})
		}
	}
}

// variantSubject returns a story of a variant for PostgreSQL or MySQL as the library runs it.
func variantSubject(v exampletest.Variant, st story, schema []string, program string) subject {
	s := st.subject(slices.Clip(schema), program)
	s.MySQL = v.MySQL()
	for _, table := range st.tables {
		for _, row := range initialRows[table] {
			var values []string
			for _, value := range row {
				if at, ok := value.(time.Time); ok {
					value = at.Format(time.DateTime + "-07:00")
				}
				values = append(values, fmt.Sprintf("'%v'", value))
			}
			s.Schema = append(s.Schema, "INSERT INTO "+table+" VALUES ("+strings.Join(values, ", ")+")")
		}
	}
	if st.takes == requests && v.Broker != "nats" {
		s.Broker = kafka
	}
	return s
}

func (l *lab) variantWorld(t *testing.T, v exampletest.Variant, st *story, schema []string, name string) *world {
	t.Helper()
	w := &world{name: name, slowdown: 1, takes: st.takes, variant: &variantWorld{Variant: v, tables: st.tables}}
	l.openDatabase(t, w)
	for _, text := range schema {
		w.exec(t, text)
	}
	w.startNATS(t)
	if st.takes == requests {
		l.startBroker(t, w)
	}
	return w
}

var outage = schedule{messages: []int{0}, wait: ackWait, outage: true}

// showHarm checks that the faults of showNoHarm make a wrong form go wrong. It tries the likeliest first.
func (w *world) showHarm(t *testing.T, st *story, program string) {
	likeliest := schedule{messages: []int{1, 1, 0}, wait: ackWait}
	if st.takes == requests {
		likeliest = outage
	}
	if _, o := w.must(t, st, program, likeliest); o.right() {
		w.findHarm(t, st, program)
	}
}

func (w *world) showNoHarm(t *testing.T, st *story, program string) {
	if o := w.underAllFaults(t, st, program); !o.right() {
		t.Error(o)
	}
	if st.takes == requests {
		w.stands(t, st, program, outage)
	}
}

// firstState is a message that no guard accepts, since no state comes before its own.
const firstState = `{"order": "e0", "status": "new"}`

// withFirstState returns st with messages that hold the first and the last state.
func withFirstState(st story) *story {
	st.message = func(i int) string { return [2]string{firstState, `{"order": "e0", "status": "shipped"}`}[i] }
	return &st
}
