package ir

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// Effect is an operation on a transaction, store or broker.
type Effect struct {
	Kind catalog.Kind
	Op   catalog.Op
	// Table is the table, collection or entity, "" if it is not known.
	Table string
	// Named is the name of the table if that is not in SQL text; see [Effect.TableID].
	Named TableName
	// Hints lists names that may identify the table, such as argument types and string
	// constants.
	Hints []string
	// Guesses lists the hints that name something else than a table, such as the type of a filter or
	// map. They still tell one statement from another, but are never shown; see [Effect.Shown].
	Guesses []string
	// Handle is the connection, transaction or client that performs the effect. Class
	// is the class of its type.
	Handle *Value
	Class  catalog.Class
	// Atomic reports whether the call commits several writes together, as
	// TransactWriteItems does.
	Atomic bool
	// WithMessage reports whether the write commits together with a publish, as in MULTI/EXEC of Redis.
	WithMessage bool
	// Autocommit reports whether the write is durable on return, regardless of any open
	// transaction.
	Autocommit bool
	// Lock reports whether a read locks its rows, and SkipLocked whether it skips rows
	// that are already locked. On a transaction, Lock reports that its isolation level
	// may be above read committed.
	Lock, SkipLocked bool
	// Outbox reports whether the configuration names the table as an outbox.
	Outbox bool
	// Auxiliary is the reason to regard the data as a cache, log or other
	// by-product rather than business state. Each rule decides what that implies.
	Auxiliary Label
	// SetsConstants reports whether an update assigns only constants.
	SetsConstants bool
	// Conditional reports whether the write has a condition beyond its key, such as a
	// second comparison or ON CONFLICT DO NOTHING.
	Conditional bool
	// Func is the callback of a run-in-tx or after-commit effect.
	Func *Value
	// TxParam and CtxParam are the indices of the parameters of Func that receive the
	// transaction and its context.
	TxParam, CtxParam int
	// Result is the index of the result that carries a handle.
	Result  int
	Broker  string
	Confirm string
	// Transient reports whether the broker discards the message when no subscriber is
	// connected.
	Transient bool
	// Republishes reports whether a publish sends the unchanged body of a delivery.
	Republishes bool
	// Drops reports whether a nack discards the message instead of requeuing it.
	Drops bool
	// ByName reports whether the effect was inferred from names alone.
	ByName bool
	// Inferred reports whether the operation was inferred from the API of an unlisted library.
	Inferred bool
	// Annotated reports whether the effect comes from a //deliverylint: comment.
	Annotated bool
	// Incomplete reports whether a declaration states the write without its table or columns.
	Incomplete bool
	Statement  *sqltext.Statement
	// Data describes the values passed to the operation.
	Data Operands
	// Entity describes the keys and columns of the written struct, or is nil.
	Entity *Entity
	// SQLParam is the parameter that holds the SQL text if the caller supplies it.
	SQLParam *Value
}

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
		if len(h) > 1 && !heuristic.QueryHelperType.Matches(h) && !strings.ContainsAny(h, " ?=*,()") {
			out = append(out, h)
		}
	}
	return out
}

// Shown returns what a report may call the table of e, which the analysis calls name. In place of
// a guess it returns a better hint, or "". e may be nil.
func (e *Effect) Shown(name string) string {
	if e == nil || e.Statement != nil || !slices.Contains(e.Guesses, name) {
		return name
	}
	for _, hint := range e.Hints {
		if !slices.Contains(e.Guesses, hint) && !strings.ContainsAny(hint, " ?=") {
			return hint
		}
	}
	return ""
}

// KeyOp is an operation on a key-value store.
type KeyOp byte

// The operations.
const (
	KeyGet         KeyOp = 'r' // reads the key
	KeySet         KeyOp = 'w' // writes the key
	KeySetIfAbsent KeyOp = 'c' // writes the key if it is absent, and reports whether it was
	KeyDelete      KeyOp = 'd' // deletes the key
	KeyScript      KeyOp = 's' // runs a script, which may do any of the above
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
	// Text holds the constant parts of the key.
	Text string
	// Field names the value that is read, as a column would, or is "".
	Field string
	// TTL is the lineage of the expiry of a claim, or nil if unknown.
	TTL *Lineage
}

// Response classifies the HTTP status that a call sends.
type Response byte

// The classes of response. A webhook provider resends its request unless the status
// is 2xx.
const (
	NoResponse Response = iota
	ResponseOK
	// ResponseAccepted is status 201 or 202, which implies that the request will take
	// effect.
	ResponseAccepted
	ResponseError
	// ResponseUnknown is a response whose status is not constant.
	ResponseUnknown
	// ResponseConfirmed is a body with which a payment gateway is told to stop resending.
	ResponseConfirmed
)

// EndsRedelivery reports whether e acknowledges or discards a message.
func (e *Effect) EndsRedelivery() bool { return e.Kind == catalog.Ack || e.Drops }

// A LabelKind is the kind of evidence behind a Label.
type LabelKind uint8

// The kinds of label.
const (
	LabelByName      LabelKind = iota + 1 // a name matches a heuristic
	LabelSearchIndex                      // the catalog lists the call as a write to a search index
	LabelAnnotated                        // a comment or setting declares a cache or log
	LabelTransient                        // a Redis key expires, or the program has another database
)

// A Label records why an effect has a property. The zero value is no label.
type Label struct {
	Kind LabelKind
	// Match is set if Kind is LabelByName.
	Match heuristic.Match
	// Reason is the explanation that a setting gives.
	Reason string
	// IsState reports whether the table holds state although its name suggests a log. Kind is then zero.
	IsState bool
}

// NameLabel returns the label for m, or the zero Label if m is no match.
func NameLabel(m heuristic.Match) Label {
	if !m.OK() {
		return Label{}
	}
	return Label{Kind: LabelByName, Match: m}
}

// IsUnreadQuery reports whether e is taken for a read only because its call returns rows.
func (e *Effect) IsUnreadQuery() bool {
	return e.Kind == catalog.Read && e.Statement != nil && e.Statement.Verb == sqltext.VerbUnknown
}

// OnlyCounts reports whether e is a query that returns nothing but a number of rows.
func (e *Effect) OnlyCounts() bool { return e.Statement != nil && e.Statement.Counts }

// IsAuxiliary reports whether e has an Auxiliary label.
func (e *Effect) IsAuxiliary() bool { return e.Auxiliary.Kind != 0 }

// A Variant holds the effects that a query has when its function is reached through
// certain calls. Its lineages belong to the function that runs the query.
type Variant struct {
	// Via lists the calls, innermost first.
	Via     []CallSite
	Effects []Effect
}

// A CallSite identifies a call by its function and line.
type CallSite struct {
	Func string
	Line int
}

// VariantOn returns the variant of the last call of path that applies on that path,
// and the index of the outermost frame that contributes to it. It returns nil if
// there is none, or if the answer depends on callers above the path.
func VariantOn(path []Call) (variant *Variant, level int) {
	variants := path[len(path)-1].Node.Variants()
	for i := range variants {
		if at, ok := variants[i].match(path); ok {
			if variant != nil {
				return nil, 0
			}
			variant, level = &variants[i], at
		}
	}
	return variant, level
}

func (v *Variant) match(path []Call) (level int, ok bool) {
	level = len(path) - 1
	for _, site := range v.Via {
		// Skip to the declared function. A closure may be run by another helper.
		for i := level - 1; i >= 0; i-- {
			if path[i].Func.Symbol == path[level].Func.Parent {
				level = i
			}
		}
		if level == 0 {
			break
		}
		level--
		for level > 0 && path[level].Func.Synthetic {
			level--
		}
		if site != (CallSite{path[level].Func.Symbol, path[level].Node.Pos.Line}) {
			return 0, false
		}
	}
	return level, true
}
