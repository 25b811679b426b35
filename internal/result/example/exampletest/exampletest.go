// Package exampletest renders the programs of test/proof/variants, from which plans print their excerpts.
// One test copies the excerpts from them, and another executes them.
package exampletest

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"text/template"
)

// A Variant is a service with one store and one client to publish with. Its fields are values for the flags of scaffold.
type Variant struct{ Driver, DB, Broker string }

// Variants returns services that together have each store half and each broker half.
func Variants() []Variant {
	return []Variant{
		{"sql", "postgres", "nats"},
		{"sql", "mysql", "kafka-go"},
		{"sql", "sqlite", "custom"},
		{"pgx", "postgres", "kafka"},
		{"gorm", "postgres", "watermill"},
		{"gorm", "mysql", "sarama"},
		{"gorm", "sqlite", "amqp"},
		{"mongo", "mongodb", "amqp"},
		{"mongo2", "mongodb", "nats"},
	}
}

// Store is the part of an excerpt's name that follows the repair.
func (v Variant) Store() string { return v.Driver + "-" + v.DB }

// These are the conditions that the templates test.

func (v Variant) Postgres() bool { return v.DB == "postgres" }
func (v Variant) MySQL() bool    { return v.DB == "mysql" }
func (v Variant) SQLite() bool   { return v.DB == "sqlite" }
func (v Variant) Mongo() bool    { return v.DB == "mongodb" }
func (v Variant) Pgx() bool      { return v.Driver == "pgx" }
func (v Variant) Gorm() bool     { return v.Driver == "gorm" }

// Pool is the type of the service's database.
func (v Variant) Pool() string {
	switch {
	case v.Mongo():
		return "*mongo.Database"
	case v.Gorm():
		return "*gorm.DB"
	case v.Pgx():
		return "*pgxpool.Pool"
	}
	return "*sql.DB"
}

// family is the prefix of the templates that have the operations of v.
func (v Variant) family() string {
	switch {
	case v.Mongo():
		return "mongo"
	case v.Gorm():
		return "gorm"
	}
	return "sql"
}

// A Form says whether a service has its faults, or their repairs.
type Form string

// The forms.
const (
	Wrong Form = "wrong"
	Right Form = "right"
	// WithoutOutbox is like Wrong, but lacks the service's own outbox, so that a plan shows how to generate one.
	WithoutOutbox Form = "without outbox"
)

// Render returns the files of v by name, given the directory of the templates.
func (v Variant) Render(dir string, form Form) (map[string]string, error) {
	store := v.family() + "_wrong.go"
	if form == Right {
		store = v.family() + "_right.go"
	}
	return v.render(dir, form, map[string]string{"main.go": "main.go", "broker.go": "broker.go", "store.go": store, "schema.sql": "schema.sql"})
}

// render returns the files that sources maps to the names of their templates.
func (v Variant) render(dir string, form Form, sources map[string]string) (map[string]string, error) {
	templates, err := template.New("").Delims("[[", "]]").ParseGlob(filepath.Join(dir, "*.tmpl"))
	if err != nil {
		return nil, err
	}
	data := struct {
		Variant
		Right, HasRelay bool
	}{v, form == Right, form != WithoutOutbox}
	files := map[string]string{}
	for file, name := range sources {
		var text strings.Builder
		if err := templates.ExecuteTemplate(&text, name+".tmpl", data); err != nil {
			return nil, err
		}
		files[file] = text.String()
		if filepath.Ext(file) != ".go" {
			continue
		}
		if files[file], err = v.complete(text.String()); err != nil {
			return nil, fmt.Errorf("%s for %s: %w", name, v.Store(), err)
		}
	}
	return files, nil
}

var rawString = regexp.MustCompile("`[^`]*`")

// complete makes a formatted file of declarations. For PostgreSQL, it numbers the placeholders in raw strings.
func (v Variant) complete(decls string) (string, error) {
	if v.Postgres() {
		decls = rawString.ReplaceAllStringFunc(decls, func(query string) string {
			for n := 1; strings.Contains(query, "?"); n++ {
				query = strings.Replace(query, "?", "$"+strconv.Itoa(n), 1)
			}
			return query
		})
	}
	file, err := parser.ParseFile(token.NewFileSet(), "", "package main\n"+decls, 0)
	if err != nil {
		return "", err
	}
	used := v.packages()
	maps.DeleteFunc(used, func(name, _ string) bool {
		return !slices.ContainsFunc(file.Unresolved, func(id *ast.Ident) bool { return id.Name == name })
	})
	source := bytes.NewBufferString("package main\n\nimport (\n")
	for _, name := range slices.Sorted(maps.Keys(used)) {
		fmt.Fprintf(source, "%s %q\n", name, used[name])
	}
	source.WriteString(")\n\n" + decls)
	formatted, err := format.Source(source.Bytes())
	return string(formatted), err
}

// packages maps the names that the templates use to import paths.
func (v Variant) packages() map[string]string {
	const proof = "github.com/deliverylint/deliverylint/test/proof/"
	mongo := "go.mongodb.org/mongo-driver/"
	if v.Driver == "mongo2" {
		mongo += "v2/"
	}
	byName := map[string]string{
		"dialect":        "gorm.io/driver/" + v.DB,
		"sqlite":         "github.com/glebarez/go-sqlite",
		"pgx":            "github.com/jackc/pgx/v5",
		"nats":           "github.com/nats-io/nats.go",
		"amqp":           "github.com/rabbitmq/amqp091-go",
		"kafka":          "github.com/segmentio/kafka-go",
		"watermillkafka": "github.com/ThreeDotsLabs/watermill-kafka/v3/pkg/kafka",
		"redis":          "github.com/redis/go-redis/v9",
	}
	if v.SQLite() {
		byName["dialect"] = "github.com/glebarez/sqlite"
	}
	for _, path := range []string{
		"bufio", "cmp", "context", "database/sql", "encoding/json", "errors", "fmt", "log", "os", "strings", "time",
		proof + "outbox", proof + "services/consume", proof + "variants/gated",
		mongo + "bson", mongo + "bson/primitive", mongo + "mongo", mongo + "mongo/options",
		"gorm.io/gorm", "gorm.io/gorm/clause", "gorm.io/gorm/logger",
		"github.com/jackc/pgx/v5/pgxpool", "github.com/jackc/pgx/v5/stdlib", "github.com/go-sql-driver/mysql", "github.com/google/uuid",
		"github.com/nats-io/nats.go/jetstream", "github.com/twmb/franz-go/pkg/kgo", "github.com/IBM/sarama", "github.com/ThreeDotsLabs/watermill/message",
	} {
		byName[path[strings.LastIndex(path, "/")+1:]] = path
	}
	return byName
}
