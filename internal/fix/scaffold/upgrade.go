package scaffold

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"
)

// hasUpgrade reports whether the table has changed since version 1.
func (s Spec) hasUpgrade() bool {
	return s.Kind == "outbox" || s.DB == "mysql"
}

// A column is printed as its SQL definition.
type column struct{ Name, Type string }

func (c column) String() string { return fmt.Sprintf("%-13s %s", c.Name, c.Type) }

// AddedColumns returns the definitions of the outbox columns that version 1 lacks.
// New and upgraded tables both take them from here. Each is nullable or has a
// default, so version 1 code keeps running during a deployment.
func (v view) AddedColumns() []column {
	text, blob, integer, boolean, timestamp := "text", "bytea", "integer", "boolean", "timestamptz"
	switch {
	case v.MySQL():
		text, blob, timestamp = "longtext     CHARACTER SET utf8mb4", "longblob", "datetime(6)"
	case v.SQLite():
		text, blob, integer, boolean, timestamp = "TEXT", "BLOB", "INTEGER", "INTEGER", "INTEGER"
	}
	return []column{
		{"topic", text},
		{"message_key", blob},
		{"headers", text},
		{"tombstone", boolean + " NOT NULL DEFAULT FALSE"},
		{"refusals", integer + " NOT NULL DEFAULT 0"},
		{"last_error", text},
		{"parked_at", timestamp},
	}
}

// generatedSource returns the main source file of the generated package in dir, or ""
// if there is none.
func generatedSource(dir, kind string) string {
	source := readText(filepath.Join(dir, kind+".go"))
	if strings.Contains(source, "const insertMessage = ") || strings.Contains(source, "const insertRecord = ") {
		return source
	}
	return ""
}

// ExistingDriver returns the driver of the generated outbox in t, or "" if there is none.
func (t Target) ExistingDriver() string {
	p := &Plan{target: t, previous: generatedSource(t.Dir, "outbox")}
	p.keepPrevious()
	return p.spec.Driver
}

// isUpgrade reports whether p replaces a version 1 package whose table has changed.
func (p *Plan) isUpgrade() bool {
	return strings.Contains(p.previous, "(id, aggregatetype, aggregateid, type, payload) VALUES") ||
		strings.Contains(p.previous, "ON DUPLICATE KEY UPDATE consumer = inbox.consumer")
}

func (p *Plan) noteUpgrade() {
	switch {
	case !p.isUpgrade():
	case p.spec.Kind == "outbox":
		p.note(fmt.Sprintf(outboxUpgrade, cmp.Or(p.migration, "outbox.upgrade.sql")))
	default:
		p.note(fmt.Sprintf(inboxUpgrade, cmp.Or(p.migration, "inbox.upgrade.sql")))
	}
}

const outboxUpgrade = `Found a version 1 outbox. Its relay can stall behind refused rows and, with AMQP
or Watermill, lose messages. To upgrade:
  1. Regenerate the whole package with -force, then restore your own edits.
  2. Apply %s BEFORE you deploy the new code.
     It keeps all rows, and the old code keeps running.
  3. Set Topic, Key or Headers only after the last old relay has stopped.`

const inboxUpgrade = `Found a version 1 inbox. It admits duplicates with clientFoundRows=true and
ignores trailing spaces in IDs. To upgrade:
  1. Regenerate the whole package with -force, then restore your own edits.
  2. Apply %s at any time. It keeps all rows.`
