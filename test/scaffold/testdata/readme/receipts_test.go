package shop

import (
	"database/sql"
	"os"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/natstest"
)

func migrate(db *sql.DB, _ string) error {
	schema, err := os.ReadFile("schema.sql")
	if err != nil {
		return err
	}
	_, err = db.Exec(string(schema))
	return err
}

// TestReadme appends the test of README.md.
