package compare

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint"
)

// TestModelIsNamedAsDeclared checks that a message spells a table of GORM as the program does.
func TestModelIsNamedAsDeclared(t *testing.T) {
	const src = `package @

import (
	"os"

	"gorm.io/gorm"
	"gorm.io/gorm/clause"
)

var _ = os.Getenv

type ProcessedMessage struct {
	ID string ` + "`gorm:\"primaryKey\"`" + `
}

type Event struct{ EventID, Meter string }

var db *gorm.DB

//deliverylint:handler ack=return on-error=redeliver
func OnReading(e Event) error {
	return db.Transaction(func(tx *gorm.DB) error {
		res := tx.Clauses(clause.OnConflict{DoNothing: true}).Create(&ProcessedMessage{ID: e.EventID})
		if res.Error != nil || res.RowsAffected == 0 {
			return res.Error
		}
		return tx.Exec("UPDATE meters SET total = total + 1 WHERE id = ?", e.Meter).Error
	})
}
`
	dir := moduleWithLibraries(t)
	writeSource(t, dir, "meters", src)
	commitAll(t, dir)
	writeSource(t, dir, "meters", strings.Replace(src, "ID: e.EventID", `ID: os.Getenv("HOSTNAME") + e.EventID`, 1))
	got := run(t, deliverylint.Config{Dir: dir, Compare: "HEAD"}).Findings
	if len(got) != 1 || !strings.HasPrefix(got[0].Message, "the insert into ProcessedMessage ") {
		t.Errorf("got %v, want one finding about ProcessedMessage", got)
	}
}
