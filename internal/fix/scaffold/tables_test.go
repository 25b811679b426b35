package scaffold

import (
	"fmt"
	"go/scanner"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestTableAvoidsThoseOfTheModule(t *testing.T) {
	code := func(text string) tree { return tree{"a.go": "package shop\n" + text} }
	const ownInbox = "CREATE TABLE inbox (consumer text, message_id text, processed_at date);"
	for name, c := range map[string]struct {
		files tree
		want  string
	}{
		"nothing":         {code(`import "example.com/shop/inbox"` + "\ntype Inbox struct{} // reads from inbox"), "inbox"},
		"similar name":    {tree{"schema.sql": "CREATE TABLE inbox_items (id int);"}, "inbox"},
		"schema file":     {tree{"schema.sql": `create table if not exists public."INBOX"(id int);`}, "consumer_inbox"},
		"renamed table":   {tree{"db/2_a.sql": "ALTER TABLE seen RENAME TO inbox;"}, "consumer_inbox"},
		"query":           {code("const q = `SELECT 1\nFROM inbox WHERE id = $1`"), "consumer_inbox"},
		"query builder":   {code(`var q = sq.Insert("inbox")`), "consumer_inbox"},
		"bun model":       {code("type Seen struct { bun.BaseModel `bun:\"table:inbox,alias:s\"` }"), "consumer_inbox"},
		"singular model":  {code("type Inbox struct{}\nvar _ = schema.NamingStrategy{SingularTable: true}"), "consumer_inbox"},
		"liquibase":       {tree{"db/changes.yaml": "- createTable:\n    tableName: inbox\n"}, "consumer_inbox"},
		"atlas":           {tree{"schema.hcl": `table "inbox" {}`}, "consumer_inbox"},
		"spare is taken":  {tree{"schema.sql": "CREATE TABLE inbox (id int); CREATE TABLE consumer_inbox (id int);"}, "consumer2_inbox"},
		"our migration":   {tree{"db/1_a.sql": ownInbox}, "inbox"},
		"the same shape":  {tree{"db/1_a.sql": ownInbox, "a.go": "package shop\nconst q = `INSERT INTO inbox VALUES ($1, $2)`"}, "consumer_inbox"},
		"outbox":          {code(`const q = "INSERT INTO outbox (topic) VALUES ($1)"`), "message_outbox"},
		"the lock table":  {tree{"schema.sql": "CREATE TABLE outbox_relay (id int);"}, "message_outbox"},
		"our outbox":      {tree{"schema.sql": "CREATE TABLE outbox (aggregatetype text, retry_at date);", "a.go": "package shop\nconst q = `SELECT count(*) FROM outbox`"}, "outbox"},
		"declared outbox": {tree{".deliverylint.yml": "outbox: {table: outbox}"}, "outbox"},
	} {
		o := c.files.options(t, Options{Spec: Spec{Kind: c.want[strings.LastIndexByte(c.want, '_')+1:], DB: "postgres", Broker: "custom"}})
		p, err := NewPlan(o)
		if err != nil {
			t.Fatal(err)
		}
		if got := p.spec.Table(); got != c.want {
			t.Errorf("%s: the table is %s, want %s", name, got, c.want)
		}

		// The package keeps its table, whatever the module names afterwards.
		if err := Write(p.Files, false); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(p.target.Root, "later.sql"), []byte("SELECT 1 FROM inbox JOIN outbox JOIN "+c.want), 0o666); err != nil {
			t.Fatal(err)
		}
		if p, err = NewPlan(o); err != nil || p.spec.Table() != c.want {
			t.Errorf("%s: regenerating gives the table %s, want %s (%v)", name, p.spec.Table(), c.want, err)
		}
	}
}

// No statement of a template may keep the default name of a table or an index.
func TestTableIsRenamedEverywhere(t *testing.T) {
	isSQL := regexp.MustCompile(`\b(SELECT|INSERT|UPDATE|DELETE|FROM|WHERE|TABLE|INDEX)\b`)
	defaultName := regexp.MustCompile(`(?m)^[^-\n]*[^\w"'](in|out)box(_\w+)?\b.*`)
	for _, s := range all() {
		if s.Broker != "custom" || s.Driver != "sql" && s.Driver != "pgx" {
			continue
		}
		s.table = "other_" + s.Kind
		files, err := Render(s)
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range files {
			for _, text := range textsOf(f) {
				if line := defaultName.FindString(text); line != "" && isSQL.MatchString(text) {
					t.Errorf("%s for %s: %s", f.Name, s.DB, line)
				}
			}
		}
	}
}

// textsOf returns the string literals of a Go file, and the whole of any other.
func textsOf(f File) (texts []string) {
	if filepath.Ext(f.Name) != ".go" {
		return []string{string(f.Data)}
	}
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile(f.Name, -1, len(f.Data)), f.Data, nil, 0)
	for _, kind, text := s.Scan(); kind != token.EOF; _, kind, text = s.Scan() {
		if kind == token.STRING {
			texts = append(texts, text)
		}
	}
	return texts
}

func TestQuestionMarksNeedADatabase(t *testing.T) {
	const query = "\nconst q = `UPDATE accounts SET n = n + ? WHERE id = ?`"
	for source, isRefused := range map[string]bool{
		importing("database/sql") + query:                                       true,
		importing("github.com/go-sql-driver/mysql") + query:                     false,
		importing("gorm.io/gorm") + query:                                       false,
		importing("github.com/jmoiron/sqlx") + query + "\nvar _ = db.Rebind(q)": false,
		importing("database/sql") + `const q = "Select where to go?"`:           false,
	} {
		_, err := NewPlan(tree{"a.go": source}.options(t, Options{Spec: Spec{Kind: "inbox"}}))
		if (err != nil) != isRefused || isRefused && !strings.Contains(fmt.Sprint(err), "choose one with -db") {
			t.Errorf("got %v for:\n%s", err, source)
		}
	}
}
