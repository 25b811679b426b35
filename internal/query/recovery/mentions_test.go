package recovery

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/worker"
)

func TestMentionIndex(t *testing.T) {
	x := newMentionIndex([]store.File{
		{Path: "/r/schema.sql", Text: "create table order_outbox (id int); create table inbox (id int)"},
		{Path: "/r/first.sql", Text: "delete from sessions"},
		{Path: "/r/empty.go"},
		{Path: "/r/cron.yaml", Text: "run: delete from order_outbox"},
		{Path: "/r/later.sql", Text: "delete from sessions; delete from audit_inboxes"},
	}, heuristic.PruningTargets)
	for table, want := range map[string]string{"sessions": "first.sql", "order_outbox": "cron.yaml", "audit_inbox": "later.sql", "user_outbox": ""} {
		if got := x.find(worker.OutboxNamed(ir.TableNamed(table).Name)); got != want {
			t.Errorf("%s is pruned in %q, want %q", table, got, want)
		}
	}
}
