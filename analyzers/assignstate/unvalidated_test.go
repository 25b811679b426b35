package assignstate_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/assignstate"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/result/category"
)

// projection returns a program that applies each event of a Kafka topic by the given statement.
func projection(apply string) string {
	return `package main
import ("context"; "encoding/json"; "github.com/segmentio/kafka-go"; "gorm.io/gorm"; "gorm.io/gorm/clause")
var db *gorm.DB; var _ clause.OnConflict
type SeatChanged struct{ Seat, Row, Status string }
type Seat struct{ RowID string ` + "`gorm:\"primaryKey\"`" + `; SeatID string ` + "`gorm:\"primaryKey\"`" + `; Status string }
func apply(e SeatChanged) error { return ` + apply + `.Error }
func main() {
	ctx, r := context.Background(), kafka.NewReader(kafka.ReaderConfig{GroupID: "g", Topic: "t"})
	for {
		m, err := r.FetchMessage(ctx)
		var e SeatChanged
		if err != nil || json.Unmarshal(m.Value, &e) != nil || apply(e) != nil || r.CommitMessages(ctx, m) != nil { return }
	}
}`
}

func TestUnvalidated(t *testing.T) {
	runWithCategory := func(pass *check.Pass) {
		pass.On = []string{category.Unvalidated}
		assignstate.Run(pass)
	}
	test := func(name, apply string) {
		enginetest.Broken(t, name, category.Unvalidated, projection(apply), assignstate.Name, runWithCategory)
	}
	test("transition", `db.Exec("UPDATE seats SET status = ? WHERE id = ? <<AND status = 'held'~>>", e.Status, e.Seat)`)
	test("key of an upsert", `db.Clauses(clause.OnConflict{UpdateAll: true}).Create(&Seat{RowID: e.Row, SeatID: e.Seat<<~, Status: e.Status>>})`)
}
