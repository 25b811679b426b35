package ir

import (
	"strconv"
	"strings"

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

// Names are the names that an effect's table or entity goes by. What a query is built
// with (bson.M, an option) names nothing.
func (e *Effect) Names() []string {
	var out []string
	for _, h := range append([]string{e.Table}, e.Hints...) {
		h = strings.ToLower(h)
		if len(h) > 1 && h != "string" && h != "db" && !strings.HasSuffix(h, "options") && !strings.ContainsAny(h, " ?=*,()") {
			out = append(out, h)
		}
	}
	return out
}

// KeyedOp is what is done to a key.
type KeyedOp byte

// The operations.
const (
	Recalls   KeyedOp = 'r' // looks it up
	Remembers KeyedOp = 'w' // sets it
	Claims    KeyedOp = 'c' // sets it unless it is set, and tells
	Forgets   KeyedOp = 'd' // deletes it
	Scripts   KeyedOp = 's' // may do any of these
)

// Keyed is what a call does to a key of a store that is not the database: a map, a
// cache, Redis.
type Keyed struct {
	Op KeyedOp
	// Store names it: the field or variable of a map, or else the library.
	Store string
	// Memory: it is gone when the process ends.
	Memory bool
	// Key is what the key is made from.
	Key *Lineage
}

// Reply is what a call answers a request with.
type Reply byte

// The replies. A 2xx has a provider forget its message; anything else has it send that
// again.
const (
	NoReply Reply = iota
	Accepts
	// Promises: with a 201 or 202, which say that something will come of it.
	Promises
	Refuses
	// SomeReply: the status is not known.
	SomeReply
)

func Joined(list, s, sep string) string {
	if list == "" {
		return s
	}
	return list + sep + s
}
