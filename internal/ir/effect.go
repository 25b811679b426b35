package ir

import (
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
)

// ParamKey returns the location key of parameter i of a function.
func ParamKey(symbol string, i int) string { return symbol + "#" + strconv.Itoa(i) }

// FreeKey returns the location key of captured variable i of a closure.
func FreeKey(symbol string, i int) string { return symbol + "@" + strconv.Itoa(i) }

// Kinds is a set of the kinds of effect that a function may have, directly or
// through its callees.
type Kinds uint16

// The members of Kinds.
const (
	Writes Kinds = 1 << iota
	Publishes
	WritesOutbox
	Transacts
	Reads
	CallsParam
	Receives
	Locks
	Notifies
	CallsExternal
	// AccessesKeys marks an access to a key-value store. It does not by itself make a
	// function relevant; rules opt in to visiting such functions.
	AccessesKeys
	// AccessesDurableKeys marks an access to a key-value store that outlives the
	// process.
	AccessesDurableKeys
)

// Has reports whether all of want are in k.
func (k Kinds) Has(want Kinds) bool { return k&want == want }

// KindOf returns the kinds that e belongs to.
func KindOf(e *Effect) Kinds {
	switch e.Kind {
	case catalog.Write:
		return Writes
	case catalog.Publish, catalog.PublishChannel:
		return Publishes
	case catalog.OutboxWrite:
		return WritesOutbox
	case catalog.OutboxPublisher:
		return WritesOutbox | Transacts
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
		return CallsExternal
	}
	return 0
}

// TableNames returns the lowercase names of the table or entity of e. Query helper
// types such as bson.M are excluded.
func (e *Effect) TableNames() []string {
	var out []string
	for _, h := range append([]string{e.Table}, e.Hints...) {
		h = strings.ToLower(h)
		if len(h) > 1 && h != "string" && h != "db" && !strings.HasSuffix(h, "options") && !strings.ContainsAny(h, " ?=*,()") {
			out = append(out, h)
		}
	}
	return out
}

// KeyOp is an operation on a key-value store.
type KeyOp byte

// The operations.
const (
	KeyGet         KeyOp = 'r' // looks it up
	KeySet         KeyOp = 'w' // sets it
	KeySetIfAbsent KeyOp = 'c' // sets it unless it is set, and tells
	KeyDelete      KeyOp = 'd' // deletes it
	KeyScript      KeyOp = 's' // may do any of these
)

// KeyAccess is an access to a key-value store such as a map, a cache or Redis.
type KeyAccess struct {
	Op KeyOp
	// Store is the location key of a map, or the name of the client library.
	Store string
	// Memory reports whether the store is lost when the process exits.
	Memory bool
	// Key is the lineage of the key.
	Key *Lineage
}

// Response classifies the HTTP status that a call sends.
type Response byte

// The replies. A 2xx has a provider forget its message; anything else has it send that
// again.
const (
	NoResponse Response = iota
	ResponseOK
	// ResponseAccepted is status 201 or 202, which implies that the request will take
	// effect.
	ResponseAccepted
	ResponseError
	// ResponseUnknown is a response whose status is not constant.
	ResponseUnknown
)

func JoinNonEmpty(list, s, sep string) string {
	if list == "" {
		return s
	}
	return list + sep + s
}

// A LabelKind is the kind of evidence behind a Label.
type LabelKind uint8

// The kinds of label.
const (
	LabelByName      LabelKind = iota + 1 // a name matches a heuristic
	LabelSearchIndex                      // the catalog lists the call as a write to a search index
	LabelAnnotated                        // an annotation declares a cache
)

// A Label records why an effect has a property. The zero value is no label.
type Label struct {
	Kind LabelKind
	// Match is set if Kind is LabelByName.
	Match heuristic.Match
}

// NameLabel returns the label for m, or the zero Label if m is no match.
func NameLabel(m heuristic.Match) Label {
	if !m.OK() {
		return Label{}
	}
	return Label{Kind: LabelByName, Match: m}
}

// IsAuxiliary reports whether e has an Auxiliary label.
func (e *Effect) IsAuxiliary() bool { return e.Auxiliary.Kind != 0 }
