// Package stores checks that the store libraries are read as their manuals use them.
//
// Each archive in testdata holds the idioms of one library. Its comment declares the
// imports and the type DB. Each file, named OPERATION/NAME, is the body of
//
//	func apply(ctx context.Context, db DB, e Event) (err error)
//
// which a JetStream consumer calls. Declarations may follow a line "---". The text
// <<A ~ B>> is A in the bug and B in its correct twin. An idiom that is not read
// has the word "unknown" after its name.
package stores

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"
)

const module = "example.com/stores"

// An idiom is one way to write a bug.
type idiom struct {
	library, operation, name string
	isUnknown                bool
	// bug and twin are the directories of the two programs.
	bug, twin string
}

const consumer = `
import "context"
import "database/sql"
import "encoding/json"
import "errors"
import "fmt"
import "strconv"
import "strings"
import "time"
import "github.com/google/uuid"
import "github.com/nats-io/nats.go/jetstream"

type Event struct {
	EventID, AccountID, Status string
	Amount, Version            int64
	Parts                      []Part
}

type Part struct {
	ID     string
	Amount int64
}

func Run(ctx context.Context, c jetstream.Consumer, db DB) (jetstream.ConsumeContext, error) {
	return c.Consume(func(m jetstream.Msg) {
		var e Event
		if err := json.Unmarshal(m.Data(), &e); err != nil {
			m.Term()
			return
		}
		if err := apply(ctx, db, e); err != nil {
			m.Nak()
			return
		}
		m.Ack()
	})
}

func apply(ctx context.Context, db DB, e Event) (err error) {
%s
	return err
}
%s`

const schema = `
CREATE TABLE accounts (id text PRIMARY KEY, balance bigint DEFAULT 0, status text, version bigint DEFAULT 0);
CREATE TABLE payments (id bigserial PRIMARY KEY, event_id text UNIQUE, account_id text, amount bigint);
CREATE TABLE refunds (id text PRIMARY KEY, event_id text, kind text, amount bigint);
CREATE UNIQUE INDEX ON refunds (event_id) WHERE kind = 'card';
CREATE TABLE processed_messages (message_id text PRIMARY KEY);
`

var (
	choice     = regexp.MustCompile(`(?s)<<(.*?) ?~ ?(.*?)>>`)
	importLine = regexp.MustCompile(`(?m)^import (\w*) ?"(.*?)(/v\d+)?"\n`)
	tableName  = regexp.MustCompile(`\b(accounts|payments|refunds|processed_messages)\b`)
	modelName  = regexp.MustCompile(`\b(Account|Payment|Refund|ProcessedMessage)\b`)
)

// writeModule fills dir with a module that has a package for each bug and twin.
func writeModule(t *testing.T, dir string) (idioms []idiom) {
	writeRequirements(t, dir)
	if err := os.CopyFS(filepath.Join(dir, "ent"), os.DirFS("testdata/ent")); err != nil {
		t.Fatal(err)
	}
	archives, _ := filepath.Glob("testdata/*.txtar")
	for _, name := range archives {
		archive := txtar.Parse([]byte(read(t, name)))
		for _, f := range archive.Files {
			x := idiom{library: strings.TrimSuffix(filepath.Base(name), ".txtar")}
			x.name, x.isUnknown = strings.CutSuffix(f.Name, " unknown")
			x.operation = path.Dir(x.name)
			body, decls, _ := strings.Cut(string(f.Data), "---\n")
			if !choice.Match(f.Data) {
				t.Fatalf("%s: %s has no twin", name, f.Name)
			}
			source := string(archive.Comment) + fmt.Sprintf(consumer, body, decls)
			x.bug = writePackage(t, dir, 2*len(idioms), choice.ReplaceAllString(source, "$1"))
			x.twin = writePackage(t, dir, 2*len(idioms)+1, choice.ReplaceAllString(source, "$2"))
			idioms = append(idioms, x)
		}
	}
	return idioms
}

// writeRequirements gives the module in dir the dependencies of this one.
func writeRequirements(t *testing.T, dir string) {
	ownLine := regexp.MustCompile(`(?m)^.*deliverylint/deliverylint.*$`)
	write(t, filepath.Join(dir, "go.mod"), "module "+module+"\n"+ownLine.ReplaceAllString(read(t, "../libraries/go.mod"), ""))
	write(t, filepath.Join(dir, "go.sum"), read(t, "../libraries/go.sum"))
}

// writePackage writes the nth program, and returns its directory. The name of that means nothing, so
// that no heuristic applies. It is also the prefix of the tables, so that programs do not affect each other.
func writePackage(t *testing.T, dir string, n int, source string) string {
	name := fmt.Sprintf("q%c%c%c", 'a'+n/676, 'a'+n/26%26, 'a'+n%26)
	code := importLine.ReplaceAllString(source, "")
	head := "package " + name + "\n"
	for _, m := range importLine.FindAllStringSubmatch(source, -1) {
		qualifier := m[1]
		if qualifier == "" {
			qualifier = path.Base(m[2])
		}
		if regexp.MustCompile(`\b` + qualifier + `\.[A-Z]`).MatchString(code) {
			head += m[0]
		}
	}
	if hasOwnModels := !strings.Contains(head, module+"/ent"); hasOwnModels {
		code = modelName.ReplaceAllString(tableName.ReplaceAllString(code, name+"_$1"), "Q"+name[1:]+"$1")
		write(t, filepath.Join(dir, name, "schema.sql"), tableName.ReplaceAllString(schema, name+"_$1"))
	}
	write(t, filepath.Join(dir, name, "a.go"), head+code)
	return name
}

func read(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func write(t *testing.T, name, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}
