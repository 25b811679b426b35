package ir

import (
	"strconv"

	"github.com/deliverylint/deliverylint/internal/catalog"
)

func ParamKey(symbol string, i int) string { return symbol + "#" + strconv.Itoa(i) }

func FreeKey(symbol string, i int) string { return symbol + "@" + strconv.Itoa(i) }

// Kinds is a set of what a function can do, itself or through its callees.
type Kinds uint16

// The members of Kinds.
const (
	Writes Kinds = 1 << iota
	Publishes
	Outboxes
	Transacts
	Reads
	CallsParam
	Receives
	Locks
	Notifies
	Outside
	// Remembering: it reaches a store that is not the database. It makes a function no relevant
	// one: only rules that ask for it walk there.
	Remembering
	// Storing: such a store outlives the process.
	Storing
)

// Has reports whether all of want are in k.
func (k Kinds) Has(want Kinds) bool { return k&want == want }

// KindOf is the set that one effect belongs to.
func KindOf(e *Effect) Kinds {
	switch e.Kind {
	case catalog.Write:
		return Writes
	case catalog.Publish, catalog.PublishChannel:
		return Publishes
	case catalog.OutboxWrite:
		return Outboxes
	case catalog.OutboxPublisher:
		return Outboxes | Transacts
	case catalog.Begin, catalog.Commit, catalog.Rollback, catalog.RunInTx, catalog.Bind, catalog.AfterCommit:
		return Transacts
	case catalog.Read:
		if e.Lock {
			return Reads | Locks
		}
		return Reads
	case catalog.Receive, catalog.Ack, catalog.Nack, catalog.Requeue:
		return Receives
	case catalog.Notify:
		return Notifies
	case catalog.SideEffect:
		return Outside
	}
	return 0
}
