package ir

import (
	"math/bits"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
)

// Sources is a set of the kinds of input that a value may derive from.
type Sources uint8

// The members of Sources.
const (
	// FromMessage is the message being handled.
	FromMessage Sources = 1 << iota
	// FromNondeterministic is a value that differs between attempts, such as a random
	// ID or the current time.
	FromNondeterministic
	// FromStored is data read from a database or another store.
	FromStored
	// FromConst is a constant.
	FromConst
	// FromUnknown is configuration, a global or a value that could not be traced.
	FromUnknown
	// FromRemote is the response of another service.
	FromRemote
	// FromJobID is the ID that a queue has generated for a job. It accompanies FromMessage.
	FromJobID
)

// Has reports whether all of want are in o.
func (o Sources) Has(want Sources) bool { return o&want == want }

// IsOnlyMessage reports whether the message is the only source other than constants.
func (o Sources) IsOnlyMessage() bool { return o&^(FromConst|FromJobID) == FromMessage }

var sourceNames = [...]string{"message", "nondeterministic", "stored", "constant", "untraced", "another service"}

// String returns the members of the set, separated by commas.
func (o Sources) String() string {
	var out []string
	for i, name := range sourceNames {
		if o&(1<<i) != 0 {
			out = append(out, name)
		}
	}
	if len(out) == 0 {
		return "unknown"
	}
	return strings.Join(out, ", ")
}

// Lineage describes the data dependences of a value within its function: the
// sources known locally, and references to the parameters, captured variables and
// call results that only an interprocedural query can resolve.
//
// It is an over-approximation. A variable depends on every value stored in it, and
// the result of an unknown call depends on all arguments.
type Lineage struct {
	Sources  Sources
	Scaling  Scaling
	Locality Locality
	Refs     []LineageRef
	// Fields lists the struct fields that are assigned individually. Sources and Refs
	// apply to all fields, including these.
	Fields []FieldLineage
	// Consts holds a bounded sample of the constants that the value may be.
	Consts []string
	// MessageFields lists, with commas, the fields that FromMessage in Sources stands for. It is "" for the whole message.
	MessageFields string
}

// Locality is a set of the things to which a value is specific, so that a retry may see another one.
type Locality uint8

// The members of Locality.
const (
	OfInstance   Locality = 1 << iota // such as the name of the host
	OfConnection                      // such as the address of a client
	// OfAnyField marks the merged fields of a struct or map. What its references lead to may belong to any of them.
	OfAnyField
)

// Scaling is a set of the operations that change the unit or precision of a number or time.
type Scaling uint8

// The members of Scaling. The first four convert between a time and a count of these units.
const (
	InSeconds Scaling = 1 << iota
	InMilliseconds
	InMicroseconds
	InNanoseconds
	// ByFactor is a multiplication, division or rounding, whose factor is not recorded.
	ByFactor
)

// IsExact reports whether s determines the unit of the result.
func (s Scaling) IsExact() bool { return s != ByFactor && bits.OnesCount8(uint8(s)) <= 1 }

// RefKind is the kind of a LineageRef.
type RefKind byte

// The kinds of references.
const (
	RefParam    RefKind = 'p' // parameter Index
	RefFree     RefKind = 'f' // captured variable Index
	RefCall     RefKind = 'c' // result Result of the call node Index
	RefMutation RefKind = 'm' // the data that call node Index stores through argument Result
	RefCapture  RefKind = 'o' // the data that Func.Closures[Index] stores in captured variable Result
	RefDelta    RefKind = 's' // Func.Deltas[Index]
	RefRead     RefKind = 'r' // the data that call node Index reads from a store; implies FromStored
)

// LineageRef refers to a value, or to one of its fields, whose lineage is recorded
// elsewhere.
type LineageRef struct {
	Kind          RefKind
	Index, Result int
	Field         string
}

// FieldLineage is the lineage of one struct field.
type FieldLineage struct {
	Name string
	Of   *Lineage
	// At is the 1-based index of the assignment in Func.Assigns, or 0 if unknown.
	At int
}

// Assign is an assignment to a field.
type Assign struct {
	// Owner is the name of the struct type. Value is the source text of the assigned
	// expression if that is a variable or field, such as evt.Status.
	Owner, Field, Value string
	// Type is the name of the field's type.
	Type string
	// Initializes reports whether the struct was created by the function rather than
	// loaded or passed in.
	Initializes bool
	// Conditional reports whether the assignment runs only if the field, or its length,
	// equals a constant.
	Conditional bool
	// Const is the constant that is assigned, "" for any other value.
	Const string
	// Block is the index of the basic block.
	Block int
	Pos   Position
}

// Closure holds the lineage of the variables that a closure captures.
type Closure struct {
	Symbol   string
	Captures []*Lineage
}

// IsEmpty reports whether o records no dependence. A nil lineage is empty.
func (o *Lineage) IsEmpty() bool {
	return o == nil || o.Sources == 0 && o.Locality == 0 && len(o.Refs) == 0 && len(o.Fields) == 0
}

// Add merges x into o.
func (o *Lineage) Add(x *Lineage) {
	if x == nil {
		return
	}
	if !o.Sources.Has(FromMessage) {
		o.MessageFields = x.MessageFields
	} else if x.Sources.Has(FromMessage) && x.MessageFields != o.MessageFields {
		o.MessageFields = joinFields(o.MessageFields, x.MessageFields)
	}
	o.Sources |= x.Sources
	o.Scaling |= x.Scaling
	o.Locality |= x.Locality
	for _, r := range x.Refs {
		o.AddRef(r)
	}
	for _, c := range x.Consts {
		o.AddConst(c)
	}
	for _, f := range x.Fields {
		o.AddField(f.Name, f.Of, f.At)
	}
}

// joinFields returns the union of two values of [Lineage.MessageFields]. Many fields count as the whole message.
func joinFields(a, b string) string {
	const maxFields = 6
	if a == "" || b == "" {
		return ""
	}
	fields := slices.Compact(slices.Sorted(strings.SplitSeq(a+","+b, ",")))
	if len(fields) > maxFields {
		return ""
	}
	return strings.Join(fields, ",")
}

// MessageField returns the field that FromMessage in Sources stands for, or "" if it is not a single one.
func (o *Lineage) MessageField() string {
	if strings.Contains(o.MessageFields, ",") {
		return ""
	}
	return o.MessageFields
}

// AddConst records c as a possible constant, unless the sample is full.
func (o *Lineage) AddConst(c string) {
	if len(o.Consts) < limit.LineageConsts.Max() && !slices.Contains(o.Consts, c) {
		o.Consts = append(o.Consts, c)
	}
}

// AddRef adds a reference. Beyond the limit, references other than reads
// become FromUnknown.
func (o *Lineage) AddRef(r LineageRef) {
	switch {
	case slices.Contains(o.Refs, r):
	case len(o.Refs) >= limit.LineageRefs.Max() && r.Kind != RefRead:
		o.Sources |= FromUnknown
	default:
		o.Refs = append(o.Refs, r)
	}
}

// Saturated returns the size limits that o has reached. Dependences beyond them,
// if there were any, have been dropped.
func (o *Lineage) Saturated() []limit.Limit {
	var reached []limit.Limit
	if len(o.Refs) >= limit.LineageRefs.Max() && o.Sources.Has(FromUnknown) {
		reached = append(reached, limit.LineageRefs)
	}
	if len(o.Consts) >= limit.LineageConsts.Max() {
		reached = append(reached, limit.LineageConsts)
	}
	return reached
}

// AddField merges x into the named field. See FieldLineage.At for the meaning of
// at.
func (o *Lineage) AddField(name string, x *Lineage, at int) {
	if x == nil {
		return
	}
	x = x.Flatten()
	for i := range o.Fields {
		if o.Fields[i].Name == name && (o.Fields[i].At == 0) == (at == 0) { // assignments stay separate from writes by callees
			both := o.Fields[i].Of.Clone()
			both.Add(x)
			o.Fields[i].Of = both
			o.Fields[i].At = at
			return
		}
	}
	o.Fields = append(o.Fields, FieldLineage{name, x, at})
}

// Constants returns o.Consts, or nil if o is nil.
func (o *Lineage) Constants() []string {
	if o == nil {
		return nil
	}
	return o.Consts
}

// FieldNames returns the names of the individually assigned fields.
func (o *Lineage) FieldNames() []string {
	var out []string
	if o != nil {
		for _, f := range o.Fields {
			out = append(out, f.Name)
		}
	}
	return out
}

// IsConstant reports whether the value derives from constants only.
func (o *Lineage) IsConstant() bool {
	return o != nil && o.Sources == FromConst && len(o.Refs) == 0 && len(o.Fields) == 0
}

// DependsOnCall reports whether the value or one of its fields derives from the call
// with the given node ID.
func (o *Lineage) DependsOnCall(id int) bool {
	return o != nil && slices.ContainsFunc(o.Flatten().Refs, func(r LineageRef) bool { return r.Kind == RefCall && r.Index == id })
}

// Clone returns a copy of o that can be extended independently.
func (o *Lineage) Clone() *Lineage {
	return &Lineage{o.Sources, o.Scaling, o.Locality, slices.Clone(o.Refs), slices.Clone(o.Fields), slices.Clip(o.Consts), o.MessageFields}
}

// Flatten returns the lineage of the value as a whole, with its fields merged in.
// It is not specific to what only a field is, since its user may go on to select another one.
func (o *Lineage) Flatten() *Lineage {
	if o == nil || len(o.Fields) == 0 {
		return o
	}
	out := &Lineage{Sources: o.Sources, Scaling: o.Scaling, Locality: o.Locality, Refs: slices.Clone(o.Refs), Consts: slices.Clip(o.Consts)}
	for _, f := range o.Fields {
		out.Add(f.Content())
	}
	if out.Locality = o.Locality; len(out.Refs) > len(o.Refs) {
		out.Locality |= OfAnyField
	}
	return out
}

// Content returns what f adds to the value of its struct. The flag of sql.NullString and its like adds no constant.
func (f FieldLineage) Content() *Lineage {
	if f.Name == "Valid" && f.Of != nil && f.Of.Sources == FromConst {
		return &Lineage{Sources: FromConst}
	}
	return f.Of
}

// Field returns the lineage of the named field. If a struct is built only field by
// field, its unassigned fields are constant.
func (o *Lineage) Field(name string) *Lineage {
	if o == nil {
		return nil
	}
	out := &Lineage{Sources: o.Sources, Scaling: o.Scaling, Locality: o.Locality, Consts: slices.Clip(o.Consts)}
	if o.Sources.Has(FromMessage) {
		out.MessageFields = truncatePath(JoinNonEmpty(o.MessageField(), name, "."))
	}
	out.Refs = slices.Grow(out.Refs, len(o.Refs))
	for _, r := range o.Refs {
		r.Field = truncatePath(JoinNonEmpty(r.Field, name, "."))
		out.AddRef(r)
	}
	for _, f := range o.Fields {
		if f.Name == name {
			out.Add(f.Of)
		} else if inner, ok := strings.CutPrefix(f.Name, name+"."); ok {
			out.AddField(inner, f.Of, f.At)
		} else if strings.HasPrefix(name, f.Name+".") {
			out.Add(f.Of)
		}
	}
	if out.IsEmpty() && len(o.Fields) > 0 {
		out.Sources = FromConst
	}
	return out
}

// Delta is a value computed from the previous value of a field by adding,
// subtracting or appending. Storing it is not idempotent.
type Delta struct {
	// Field is the field that the old value is read from.
	Field string
	// Base is the lineage of the struct that holds the field, and All that of all
	// operands.
	Base, All *Lineage
	// Others is the lineage of the operands that may be stored values, such as local
	// variables. A query resolves them to deltas of the columns that they were read
	// from, which have Indirect and, if they are known, Table and Named set.
	Others   *Lineage
	Indirect bool
	Table    string
	Named    TableName
	Pos      Position
	// Offset is the integer constant that is added, or 0 if there is none.
	Offset int
	// Doubtful reports whether a second run may change nothing, as when an append follows a search of its list.
	Doubtful bool
}

func Btoi(b bool) int {
	if b {
		return 1
	}
	return 0
}

// ElementField returns the pseudo-field that selects element i of a variadic parameter.
func ElementField(i int) string { return strconv.Itoa(i) }

// ArgumentLineage returns the lineage of the argument of n that the parameter reference r
// refers to.
func (n *Node) ArgumentLineage(r LineageRef) *Lineage {
	if r.Index >= len(n.ArgLineage) {
		return nil
	}
	if r.Field == "" {
		return n.ArgLineage[r.Index]
	}
	if r.Index == len(n.ArgLineage)-1 {
		for i, element := range n.SQLArgs() {
			if r.Field == ElementField(i) {
				return element
			}
		}
	}
	return n.ArgLineage[r.Index].Field(r.Field)
}

// truncatePath bounds the length of a field path, which would otherwise grow
// without end in a recursive function.
func truncatePath(path string) string {
	for strings.Count(path, ".") >= limit.FieldDepth.Max() {
		path = path[:strings.LastIndexByte(path, '.')]
	}
	return path
}
