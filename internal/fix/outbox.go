package fix

import (
	"go/token"
	"go/types"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// Outbox describes the outboxes of a program.
type Outbox struct {
	Writers []Writer
	// PublisherAt describes the call at a position. The result is empty if the call is
	// not known to publish.
	PublisherAt func(pos token.Position) Publisher
}

// A PublishCall is a call that publishes, directly or through its callees.
type PublishCall struct {
	Pos token.Position
	// Callees are the symbols of the functions that it may call.
	Callees []string
}

// Publisher describes what a publishing call does.
type Publisher struct {
	PublishCall
	Brokers []string
	// ReadsContext reports whether a callee may read values from a context.
	ReadsContext bool
	// Linked reports whether the call is part of a main program.
	Linked bool
}

// A Relay is a function that reads the rows of an outbox and marks or deletes them.
type Relay struct {
	Name  string
	Start Start
	// Reads are its queries of the outbox.
	Reads []token.Position
	// Calls are the publishing calls that it reaches, and Brokers their brokers.
	Calls   []PublishCall
	Brokers []string
}

// Start says whether a relay runs.
type Start uint8

const (
	// MaybeStarted means that code refers to the relay, but no call path is known.
	MaybeStarted Start = iota
	// Started means that a main function reaches the relay.
	Started
	// NotLinked means that no main package imports the relay, though another module may.
	NotLinked
	// NeverStarted means that the relay is dead code.
	NeverStarted
)

// Way is how a writer comes by its transaction.
type Way byte

// The ways.
const (
	// ByParam: it is a parameter.
	ByParam Way = iota
	// ByContext: it is in the context.
	ByContext
	// ByReceiver: the method's receiver was made on it.
	ByReceiver
)

// Writer is a function, or a method of a type, that stores a row in a transaction
// and does nothing else.
type Writer struct {
	Package, Type, Name string
	Way                 Way
	// Tx is the index of the parameter, without the receiver.
	Tx int
	// Insert is the call that stores the row, if there is exactly one.
	Insert token.Position
	// Table returns the definition of its table in the migrations, or nil.
	Table func() *sqltext.Table
	// Declared reports whether the settings name the function or its table.
	Declared bool
	// Relays are the functions that may drain its table.
	Relays []Relay
}

// Func is the declared function or method; nil if the package doesn't know it.
func (p *Package) Func(w Writer) *types.Func {
	pkg := p.known(w.Package)
	if w.Package == p.Types.Path() {
		pkg = p.Types
	}
	if pkg == nil {
		return nil
	}
	obj := pkg.Scope().Lookup(strings.TrimPrefix(w.Type, "*"))
	if w.Type == "" {
		fn, _ := pkg.Scope().Lookup(w.Name).(*types.Func)
		return fn
	}
	name, ok := obj.(*types.TypeName)
	if !ok {
		return nil
	}
	member, _, _ := types.LookupFieldOrMethod(types.NewPointer(name.Type()), false, pkg, w.Name)
	fn, _ := member.(*types.Func)
	return fn
}

// Between puts text in the place of what is from one position to another.
func (e *Edits) Between(from, to token.Pos, text string) {
	e.add(e.file.offset(from), e.file.offset(to), text)
}

// Spoil says that the fix can't be made.
func (e *Edits) Spoil() { e.wrong = true }
