package scaffold

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
)

// hasUpgrade reports whether the table has changed since version 1.
func (s Spec) hasUpgrade() bool {
	return s.Kind == "outbox" || s.DB == "mysql"
}

// AddedColumns returns the definitions of the outbox columns that version 1 lacks.
// New and upgraded tables both take them from here. Each is nullable or has a
// default, so version 1 code keeps running during a deployment.
func (v view) AddedColumns() []string {
	text, blob, integer, boolean, timestamp := "text", "bytea", "integer", "boolean", "timestamptz"
	switch {
	case v.MySQL():
		text, blob, timestamp = "longtext     CHARACTER SET utf8mb4", "longblob", "datetime(6)"
	case v.SQLite():
		text, blob, integer, boolean, timestamp = "TEXT", "BLOB", "INTEGER", "INTEGER", "INTEGER"
	}
	return []string{
		"topic         " + text,
		"message_key   " + blob,
		"headers       " + text,
		"tombstone     " + boolean + " NOT NULL DEFAULT FALSE",
		"refusals      " + integer + " NOT NULL DEFAULT 0",
		"last_error    " + text,
		"parked_at     " + timestamp,
	}
}

// UpgradeSteps returns the instructions for replacing the version 1 package in dir.
// The result is empty if dir holds no package that needs an upgrade.
func (s Spec) UpgradeSteps(dir string) string {
	v1Statement, steps := "(id, aggregatetype, aggregateid, type, payload) VALUES", outboxUpgrade
	if s.Kind == "inbox" {
		v1Statement, steps = "ON DUPLICATE KEY UPDATE consumer = inbox.consumer", inboxUpgrade
	}
	source, err := os.ReadFile(filepath.Join(dir, s.Kind+".go"))
	if err != nil || !bytes.Contains(source, []byte(v1Statement)) {
		return ""
	}
	return fmt.Sprintf("Found a version 1 %s. %s", s.Kind, steps)
}

const outboxUpgrade = `Its relay can stall behind refused rows and, with AMQP
or Watermill, lose messages. To upgrade:
  1. Regenerate the whole package with -force, then restore your own edits.
  2. Apply outbox.upgrade.sql, not outbox.up.sql, BEFORE you deploy the new code.
     It keeps all rows, and the old code keeps running.
  3. Set Topic, Key or Headers only after the last old relay has stopped.
`

const inboxUpgrade = `It admits duplicates with clientFoundRows=true and
ignores trailing spaces in IDs. To upgrade:
  1. Regenerate the whole package with -force, then restore your own edits.
  2. Apply inbox.upgrade.sql, not inbox.up.sql, at any time. It keeps all rows.
`
