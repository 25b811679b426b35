package runner

import (
	"os"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// webhooks has three dropped errors. The fix of Refund works, that of Expire leaves a finding, and Count has none.
const webhooks = `package m

import (
	"database/sql"
	"log"
	"net/http"

	"example.com/m/holds"
)

var db *sql.DB

//deliverylint:handler broker=http ack=response on-error=redeliver message=1
func Refund(w http.ResponseWriter, r *http.Request) {
	if _, err := db.Exec("DELETE FROM cards WHERE id = $1", r.FormValue("id")); err != nil {
		log.Print(err)
	}
	w.WriteHeader(http.StatusOK)
}

//deliverylint:handler broker=http ack=response on-error=redeliver message=1
func Expire(w http.ResponseWriter, r *http.Request) {
	w.WriteHeader(http.StatusOK)
	err := holds.Release(db, r.FormValue("id"))
	if err != nil {
		log.Print(err)
		w.WriteHeader(http.StatusInternalServerError)
	}
}

//deliverylint:handler broker=http ack=response on-error=redeliver message=1
func Count(w http.ResponseWriter, r *http.Request) {
	if _, err := db.Exec("UPDATE accounts SET cents = cents + 1 WHERE id = $1", r.FormValue("id")); err != nil {
		log.Print(err)
	}
	w.WriteHeader(http.StatusOK)
}
`

const holds = `package holds

import (
	"database/sql"
	"log"
)

func Release(db *sql.DB, id string) error {
	if _, err := db.Exec("DELETE FROM holds WHERE id = $1", id); err != nil {
		log.Print(err)
	}
	return nil
}
`

// TestPromisesAreChecked gives each finding a route, and expects it to stay only if -fix would make the edit.
func TestPromisesAreChecked(t *testing.T) {
	for function, wantRoute := range map[string]bool{"Refund": true, "Release": false, "Count": false} {
		t.Run(function, func(t *testing.T) {
			dir := t.TempDir()
			err := os.CopyFS(dir, fstest.MapFS{
				"go.mod":         {Data: []byte("module example.com/m\n\ngo 1.24\n")},
				"m.go":           {Data: []byte(webhooks)},
				"holds/holds.go": {Data: []byte(holds)},
			})
			if err != nil {
				t.Fatal(err)
			}
			cfg := Config{Dir: dir, Patterns: []string{"./..."}, Env: os.Environ(), Enable: []string{"earlyack/on-failure"}, Repairs: NoRepairs}
			res, err := Analyze(t.Context(), cfg)
			if err != nil {
				t.Fatal(err)
			}
			i := slices.IndexFunc(res.Findings, func(f finding.Finding) bool { return f.Function == function })
			if i < 0 {
				t.Fatalf("no finding is in %s: %v", function, res.Findings)
			}
			answer := finding.Prerequisite{Fact: &finding.Fact{Section: "topics", Key: "views"}, Settings: "topics: {views: {ordered: false, reason: none}}"}
			f := &res.Findings[i]
			f.FixRoute = &finding.FixRoute{Needs: []finding.Prerequisite{answer}}
			checkPromises(t.Context(), cfg, job{dir: dir}, res.Findings)
			if hasRoute := f.FixRoute != nil; hasRoute != wantRoute {
				t.Errorf("got route %v, want %v; the obstacle is %+v", hasRoute, wantRoute, f.NoFix)
			}
		})
	}
}
