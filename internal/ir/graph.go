package ir

import (
	"go/token"
	"iter"
	"slices"
	"sync/atomic"

	"github.com/deliverylint/deliverylint/internal/ir/code"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/directive"
)

// Position is a range in a source file. Lines and columns are 1-based, and columns
// count bytes. File is spelled as in a [token.Position], with the system's separators.
type Position struct {
	File                       string
	Line, Col, EndLine, EndCol int
}

// Start returns the start of the range.
func (p Position) Start() token.Position {
	return token.Position{Filename: p.File, Line: p.Line, Column: p.Col}
}

// End returns the position just after the range.
func (p Position) End() token.Position {
	return token.Position{Filename: p.File, Line: p.EndLine, Column: p.EndCol}
}

// Func is the effect graph of one function, method or closure.
type Func struct {
	// Symbol identifies the function within the program, as in (*pkg.T).M, or pkg.F$1
	// for a closure.
	Symbol string
	// Package is the import path. Name is the display name, such as (*T).M.
	Package, Name string
	// Parent is the symbol of the enclosing function of a closure.
	Parent string
	Pos    Position
	// Params lists the parameters, receiver first. Free lists the variables that a
	// closure captures.
	Params, Free []Param
	Method       bool
	// Results are the short names of the results' types.
	Results []string
	// Annotations holds the //deliverylint: comments that describe how the function is
	// invoked.
	Annotations []directive.Directive
	// Expendable is the reason why its effects may be lost, if a comment or a setting declares it as notify.
	Expendable string
	// ErrResult and BoolResult are the indices of the last error and bool results, or
	// -1.
	ErrResult, BoolResult int
	// HasErrorField reports whether a result is a struct with an error field, or a slice
	// of errors.
	HasErrorField bool
	// BuffersRead lists the location keys of the slices in fields and globals that the
	// function reads.
	BuffersRead []string
	Blocks      []Block
	// Nodes holds the nodes of all blocks, indexed by ID. In a function imported from a
	// fact, irrelevant nodes are nil; All, Calls and Any skip them.
	Nodes []*Node
	// Returns holds the possible values of each result, joined over all paths.
	Returns []*Value
	// ResultLineage holds the lineage of each result. ParamWrites and FreeWrites hold
	// the lineage of the data stored through each parameter and captured variable.
	// Trailing nil elements are omitted.
	ResultLineage, ParamWrites, FreeWrites []*Lineage
	// Payloads lists the structs of plain data that the function takes, passes on or gets from a call.
	Payloads []*Payload
	// Closures lists the closures that the function creates.
	Closures []Closure
	// Deltas lists the values computed from the previous value of a field.
	Deltas []Delta
	// Assigns are the assignments to fields that lineages refer to.
	Assigns []Assign
	// RetryOptions lists the delivery limits, idempotency keys and similar options in use.
	RetryOptions []RetryOption
	// Declarations lists the options that make a queue, message or consumer more or less durable.
	Declarations []Declaration
	// MessageIDs says which IDs the messages have that the function passes on or returns.
	MessageIDs []MessageID
	// Synthetic reports whether the function has no source, as with a method wrapper.
	Synthetic bool
	// LoopBody reports whether the function is the body of a range over a function.
	LoopBody bool
	// Uninstantiated reports whether the function is generic and has no type arguments.
	Uninstantiated bool
	// StoresTx reports whether the function stores a transaction outside its local
	// variables.
	StoresTx bool
	// ChangesMemory reports whether the function changes a map that outlives it, or an entity
	// that it is given.
	ChangesMemory bool
	// MemoryWrites lists the changes of that kind whose order may matter.
	MemoryWrites []MemoryWrite
	// Reassigns lists the stores that may put a handle in a field, global or captured variable
	// after its construction.
	Reassigns []Reassignment
	// ParentCanFail reports whether the function is a closure that carries on the work of a
	// function that can report failure, as its goroutine does.
	ParentCanFail bool
	// ORMHook reports whether an ORM calls the method inside the transaction of a
	// write.
	ORMHook bool
	// Sibling reports whether the function is in another module of the project. Its writes
	// are reported at the call that enters that module.
	Sibling bool
	// Message is the index of the first parameter that is a delivered message, or -1.
	// MessageBroker names the broker if the type identifies one.
	Message       int
	MessageBroker string
	// JobKind is the kind of job that the type of that parameter implies, or "".
	JobKind string
	// TableEntries lists the functions and objects that it stores in a map under a constant string.
	TableEntries []TableEntry
	// Route is the route that a struct tag of the function's input declares, or nil.
	Route *Route
	// Exchange describes how it reads a request and answers it.
	Exchange Exchange
	// Code holds all instructions, for the evaluator of outcomes. Its blocks are numbered like Blocks.
	Code code.Body

	// Control is where package cfg keeps what it derives from Blocks. It is not part of a fact.
	Control atomic.Value
}

// A TableEntry is a possible handler in a dispatch table. Func is the symbol of a function, or else
// Type is the qualified name of an object's type.
type TableEntry struct{ Key, Func, Type string }

// A Reassignment stores Value in the location with the given key; see [Value.LocationKey].
type Reassignment struct {
	Key   string
	Value *Value
}

// Param is a parameter or a captured variable.
type Param struct {
	Name  string
	Type  string
	Class catalog.Class
	// Asserted is the concrete type without which the function panics on entry, or "".
	Asserted string
	// Request reports whether the parameter is an incoming server request.
	Request bool
	// Controller reports whether it is a framework's controller, whose fields hold the request.
	Controller bool
	// Interface reports whether the parameter has an interface type.
	Interface bool
	// Record reports whether the parameter is a struct declared in the analyzed code,
	// or a pointer to or slice of one.
	Record bool
	// Event reports whether its name or type suggests an event.
	Event bool
	// HoldsMessages reports whether the parameter is a slice of messages or a struct
	// with a message field.
	HoldsMessages bool
}

// BlockOf returns the index of the block that contains n, or -1 if n does not
// belong to f.
func (f *Func) BlockOf(n *Node) int {
	if n == nil || f.Node(n.ID) != n {
		return -1
	}
	for i := range f.Blocks {
		if slices.Contains(f.Blocks[i].Nodes, n.ID) {
			return i
		}
	}
	return -1
}

// Block is a basic block.
type Block struct {
	// If selects Succs[0] if true and Succs[1] if false. It is nil unless the block has
	// two successors.
	If *Predicate
	// Appends reports whether the block adds to a map, or to a slice that outlives the
	// loop iteration.
	Appends bool
	// Totals reports whether it adds to a variable that its loop carries, other than the counter that ends the loop.
	Totals bool
	Nodes  []int
	Succs  []int
	// Phis lists the assignments made on entry. Each has one source per element of
	// Preds.
	Phis  []Phi
	Preds []int
	// Loops lists the headers of the enclosing loops, outermost first.
	Loops []int
}

// KeyKind is the kind of value that a Key identifies.
type KeyKind byte

// The kinds of keys. The comments say what Key.Index numbers.
const (
	KeyUntracked KeyKind = iota
	KeyParam             // a parameter
	KeyCall              // the call node that returns the error or bool
	KeyCase              // a comparison with a constant
	KeyFree              // a captured variable
	KeyLocal             // a local variable
	KeyPhi               // a phi
	KeyResults           // the call node whose other results are meant; used only for liveness
	KeyJump              // a [Jump] of a loop body; used only by the walker
	KeyCarried           // a variable that a loop body captures; used only by the walker
)

// Key identifies an error or bool value whose Outcome is tracked along a path.
type Key struct {
	Kind KeyKind
	// Bool distinguishes the bool result of a call from its error.
	Bool bool
	// Index numbers the value among those of its kind.
	Index int
}

// IsTracked reports whether k identifies a value.
func (k Key) IsTracked() bool { return k.Kind != KeyUntracked }

// Outcome is the known state of an error or bool value.
type Outcome byte

// The outcomes. No is a nil error or false, Yes a non-nil error or true.
const (
	Unknown Outcome = iota
	No
	Yes
)

// OutcomeSource is either a constant Outcome or the Key to copy one from.
type OutcomeSource struct {
	Const Outcome
	Key   Key
	// Negated reports whether the outcome is the opposite of that of Key. Only Node.Bool sets it.
	Negated bool
}

// Phi assigns to Key the element of From that corresponds to the predecessor taken.
type Phi struct {
	Key  Key
	From []OutcomeSource
}

// NodeKind is the kind of a node.
type NodeKind byte

// The kinds of nodes.
const (
	NodeCall NodeKind = iota
	NodeGo
	NodeDefer
	NodeRunDefers
	NodeStore
	NodeSend
	NodeReceive
	NodeReturn
	// NodeMap is a lookup in or update of a map held in a field or global.
	NodeMap
	// NodeBuffer appends to a slice held in a field or global.
	NodeBuffer
)

// Node is an instruction of the effect graph. Kind determines which fields are set.
type Node struct {
	ID   int
	Kind NodeKind
	Pos  Position
	// Text is the abbreviated source text of the callee, such as tx.Commit.
	Text string
	// Entry is the catalog entry of the callee, or nil.
	Entry *catalog.Entry
	// Static is the symbol of the static callee, or "".
	Static string
	// Iface and Method name the interface method called.
	Iface, Method string
	// Dynamic is the callee if the call is through a function value.
	Dynamic *Value
	// Args holds the receiver and arguments of a call, or the operands of a channel
	// operation.
	Args []*Value
	// Origins lists the values that the data in Args derives from.
	Origins []Origin
	// DirectOrigins lists the values that Args are copies or fields of.
	DirectOrigins []Origin
	// ArgLineage holds the lineage of each element of Args, or is nil if none has one.
	ArgLineage []*Lineage
	// Effects lists the effects of the call itself, excluding those in the body of the
	// callee.
	Effects []Effect
	// Intercept is set if an outbox wraps the call.
	Intercept *Intercept
	// KeyAccess describes an access to a key-value store, or is nil.
	KeyAccess *KeyAccess
	// Client describes a call of a producer, or is nil.
	Client *ClientCall
	// Recv reports whether Args[0] is the receiver.
	Recv bool
	// ErrResult, BoolResult and DataResult report whether the call returns an error, a
	// bool or any other type.
	ErrResult, BoolResult, DataResult bool
	// Delivery reports whether a channel receive yields a delivered message.
	Delivery bool
	// Unfed reports whether that is presumed only because nothing in the module fills the channel.
	Unfed bool
	// Passes holds the parts of a delivered message that the arguments contain unchanged.
	// It is empty unless they contain the body.
	Passes MessageParts
	// Reflective reports whether the call is made by reflection. It then has no Args.
	Reflective bool
	// ReturnsChan reports whether the call returns a channel.
	ReturnsChan bool
	// ReturnsFunc reports whether the call returns a function or an HTTP handler.
	ReturnsFunc bool
	// WaitsOnTimer reports whether the node sleeps or receives from a timer.
	WaitsOnTimer bool
	// ErrField reports whether a library's write returns its error in a field of its result,
	// as in db.Create(x).Error.
	ErrField bool
	// ErrIgnored reports whether the error result is unused.
	ErrIgnored bool
	// ErrEscapes reports whether the error result may be returned, sent or stored.
	ErrEscapes bool
	// ResultsIgnored reports whether the call has several results and uses at most the
	// error. It is always set for go and defer.
	ResultsIgnored bool
	// UnderAutoAck reports whether the call runs only if a user-defined auto-ack option
	// is set.
	UnderAutoAck bool
	// Response classifies the HTTP status that the call sends.
	Response Response
	// InLoop reports whether the node is inside a loop.
	InLoop bool
	// Key is the variable that a NodeStore assigns, and Err is the assigned outcome.
	Key Key
	Err OutcomeSource
	// Results holds the operands of a NodeReturn. Err and Bool are the returned
	// outcomes.
	Results []*Value
	Bool    OutcomeSource
	// Details is nil for most nodes. Read it through the methods named like its fields.
	Details *Details
}

// CreatesError reports whether n returns or stores an error that is certainly not nil.
func (n *Node) CreatesError() bool {
	return (n.Kind == NodeReturn || n.Kind == NodeStore) && n.Err.Const == Yes && !n.Key.Bool
}

// HasEffect reports whether an effect of n satisfies the predicate.
func (n *Node) HasEffect(which func(*Effect) bool) bool {
	for i := range n.Effects {
		if which(&n.Effects[i]) {
			return true
		}
	}
	return false
}

// IsCall reports whether n is a call, a go statement or a defer statement.
func (n *Node) IsCall() bool { return n.Kind == NodeCall || n.Kind == NodeGo || n.Kind == NodeDefer }

// ErrKey returns the key of the error that the call n returns.
func (n *Node) ErrKey() Key { return Key{Kind: KeyCall, Index: n.ID} }

// BoolKey returns the key of the bool that the call n returns.
func (n *Node) BoolKey() Key { return Key{Kind: KeyCall, Index: n.ID, Bool: true} }

// All yields the nodes of f in the order of their IDs.
func (f *Func) All() iter.Seq[*Node] {
	return func(yield func(*Node) bool) {
		for _, n := range f.Nodes {
			if n != nil && !yield(n) {
				return
			}
		}
	}
}

// Calls yields the calls of f, including go and defer statements.
func (f *Func) Calls() iter.Seq[*Node] {
	return func(yield func(*Node) bool) {
		for _, n := range f.Nodes {
			if n != nil && n.IsCall() && !yield(n) {
				return
			}
		}
	}
}

// Any reports whether a node of f satisfies match.
func (f *Func) Any(match func(*Node) bool) bool {
	for _, n := range f.Nodes {
		if n != nil && match(n) {
			return true
		}
	}
	return false
}

// Node returns the node with the given ID, or nil if f has none.
func (f *Func) Node(id int) *Node {
	if id < 0 || id >= len(f.Nodes) {
		return nil
	}
	return f.Nodes[id]
}

// CallOf returns the call whose result k identifies, or nil.
func (f *Func) CallOf(k Key) *Node {
	if k.Kind != KeyCall {
		return nil
	}
	return f.Node(k.Index)
}
