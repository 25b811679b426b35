package checkthenact_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/deliverylint/deliverylint/analyzers/assignstate"
	"github.com/deliverylint/deliverylint/analyzers/checkthenact"
	"github.com/deliverylint/deliverylint/analyzers/missinginbox"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// The archives in testdata hold protections that are safe, or at least have no finding if their name
// says "unproven". Each <<name:a~b~c>> is a, and gives one variant with b and one with c. These must be
// reported, or just not be safe if they begin with "?". The name "same" marks harmless edits.

var abbreviations = strings.NewReplacer(
	"@begin", "tx, err := db.BeginTx(ctx, nil)"+orFail+"defer tx.Rollback()",
	"@check", "if err != nil { return err }",
	"@claim", `"INSERT INTO processed_m#s (event_id) VALUES ($1) ON CONFLICT DO NOTHING"`,
	"@credit", `if _, err := tx.Exec("UPDATE cards_# SET cents = cents + $2 WHERE id = $1", e.Key, e.Cents); err != nil { return err }`,
	"@inbox", `const schema = "CREATE TABLE processed_m#s (event_id text PRIMARY KEY, at timestamptz)"`,
)

const eventConsumer = `
type Event struct{ ID, Key, Status string; Cents, Version int64; At time.Time }
type Row# struct{ ID, Status string; Cents, Version int64 }
var (db *sql.DB; orm *gorm.DB; bundb *bun.DB; docs *mongo.Database)
func Run(ctx context.Context, ch *amqp.Channel) {
	in, _ := ch.Consume("q#", "", false, false, false, false, nil)
	for m := range in {
		var e Event
		if json.Unmarshal(m.Body, &e) == nil && apply(ctx, e) == nil { m.Ack(false) } else { m.Nack(false, true) }
	}
}`

// rulesByFamily holds the rules that judge the programs of each archive.
var rulesByFamily = map[string]map[string]func(*check.Pass){
	"duplicates": {missinginbox.Name: missinginbox.Run, checkthenact.Name: checkthenact.Run},
	"ordering":   {assignstate.Name: assignstate.Run},
}

// A variant is a protection with at most one edit.
type variant struct {
	name, src    string
	want         verdict.Verdict
	mayBeUnknown bool
}

func variantsOf(name, src string) []variant {
	intact := variant{name, withBreak(src, ""), verdict.Safe, strings.Contains(name, "unproven")}
	all := []variant{intact}
	for _, at := range breakPoint.FindAllStringIndex(src, -1) {
		m := breakPoint.FindStringSubmatch(src[at[0]:])
		for edit := range strings.SplitSeq(m[3], "~") {
			v := intact
			if m[1] != "same" {
				v.want = verdict.Unsafe
				edit, v.mayBeUnknown = strings.CutPrefix(edit, "?")
			}
			v.name = fmt.Sprintf("%s, %s %q", name, m[1], edit)
			v.src = withBreak(src[:at[0]], "") + edit + withBreak(src[at[1]:], "")
			all = append(all, v)
		}
	}
	return all
}

func (v variant) check(t *testing.T, got *verdict.Result) {
	if got == nil || got.Verdict != v.want && !(got.Verdict == verdict.Unknown && v.mayBeUnknown) {
		t.Errorf("%s: got %v, want %v", v.name, got, v.want)
	} else if !got.Site.IsValid() {
		t.Errorf("%s: %v has no position", v.name, got)
	}
}

// worstByPackage returns the worst verdict that the rules of a family give in each package.
func worstByPackage(p *engine.Result, family string) map[string]*verdict.Result {
	worst := map[string]*verdict.Result{}
	for name, run := range rulesByFamily[family] {
		pass := check.NewPass(name, p)
		run(pass)
		for _, r := range pass.Results() {
			if pkg := filepath.Base(r.Package); worst[pkg] == nil || worst[pkg].Verdict == verdict.Safe || r.Verdict == verdict.Unsafe {
				worst[pkg] = &r
			}
		}
	}
	return worst
}

// TestVariants breaks inboxes and ordering guards as a developer might, with the real client libraries.
func TestVariants(t *testing.T) {
	for family := range rulesByFamily {
		archive, err := txtar.ParseFile("testdata/" + family + ".txtar")
		if err != nil {
			t.Fatal(err)
		}
		variants, files := map[string]variant{}, map[string]string{}
		for _, f := range archive.Files {
			for _, v := range variantsOf(f.Name, abbreviations.Replace(string(f.Data))+eventConsumer) {
				number := fmt.Sprintf("%03d", len(variants))
				variants["v"+number], files["v"+number] = v, withImports(strings.ReplaceAll(v.src, "#", number))
			}
		}
		got := worstByPackage(enginetest.BuildModule(t, "", files), family)
		for pkg, v := range variants {
			v.check(t, got[pkg])
		}
	}
}

// TestEntVariants does the same with an imitation of the client that ent generates.
func TestEntVariants(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/ent.txtar")
	if err != nil {
		t.Fatal(err)
	}
	client := strings.ReplaceAll(enginetest.EntClient, "P *PClient", "P *PClient; ProcessedEvent *ProcessedEventClient") + string(archive.Comment)
	for _, f := range archive.Files {
		family, _, _ := strings.Cut(f.Name, ":")
		for _, v := range variantsOf(f.Name, abbreviations.Replace(string(f.Data))) {
			v.check(t, worstByPackage(enginetest.Build(t, client+v.src).Result, family)["p"])
		}
	}
}
