package heuristic

import (
	"strings"
	"testing"
)

func TestTableMentions(t *testing.T) {
	for _, test := range []struct {
		text         string
		pruned, read bool
	}{
		{"delete\n  from app.outbox where sent", true, true},
		{"delete from orders where id in (select id from outbox)", false, true},
		{"create table p1 partition of outbox", true, false},
		{"select add_retention_policy( 'outbox', '7 days')", true, false},
		{"repo.deleteolder(ctx, outboxtable)", true, false},
		{"repo.deleteolder(ctx)\nlog(outbox)", false, false},
		{"create table outbox (at date)\npartition by range (at)", true, false},
		{"create table outbox (at date); create table t () partition by range (at)", false, false},
		{"copy_from outbox; fromoutbox", false, false},
	} {
		mentions := func(parts []string) bool { return strings.Contains(strings.Join(parts, " "), "outbox") }
		if pruned, read := mentions(PruningTargets(test.text)), mentions(ReadTargets(test.text)); pruned != test.pruned || read != test.read {
			t.Errorf("%q: pruned is %v and read is %v", test.text, pruned, read)
		}
	}
}
