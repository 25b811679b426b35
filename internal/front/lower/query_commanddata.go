package lower

import (
	"cmp"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file describes what a Redis command stores, as if it were the upsert of a row: the key and any
// member select the row, and the fields of a hash are its columns.

// The names under which the parts of a key appear in a filter.
const (
	idPart    = "_id"
	otherPart = "_part"
)

// scoreField is the column that holds the score of a member of a sorted set.
const scoreField = "Score"

// commandData returns the operands of a command that has at least one.
func (q *queryReader) commandData(sent command) ir.Operands {
	v := ir.Operands{Whole: &ir.Lineage{}, Upserts: sent.op() == catalog.Upsert}
	layout := catalog.CommandNamed(sent.name).Layout
	if v.FromArgs = !v.Upserts || layout == "" || layout == catalog.SetMembers; v.FromArgs {
		for _, operand := range sent.operands {
			v.Whole.Add(q.deps.lineage(operand).Flatten())
		}
	}
	if !v.Upserts {
		return v
	}
	v.OnConflict = strings.HasSuffix(strings.ToUpper(sent.name), "NX") ||
		slices.ContainsFunc(sent.words(), catalog.IsIfAbsentOption)
	key, rest := defs.Local(sent.operands[0]), sent.operands[1:]
	if layout != catalog.KeyPairs {
		v.Clauses = q.keyParts(key)
	}
	switch layout {
	case catalog.OneValue:
		if len(rest) > 0 {
			field, _ := ssax.LoadedField(ssax.Unbox(rest[0]))
			q.addValue(v.Whole, cmp.Or(field, q.valueName(key)), defs.Local(rest[0]))
		}
	case catalog.KeyPairs:
		q.addPairs(&v, sent.operands)
	case catalog.FieldPairs:
		q.addPairs(&v, rest)
	case catalog.SetMembers:
		for _, member := range rest {
			v.Clauses = append(v.Clauses, q.memberParts(defs.Local(member))...)
			if ssax.HasMember(member.Type(), scoreField) {
				v.Whole.AddField(scoreField, q.deps.lineage(member).Field(scoreField), 0)
			}
		}
	default: // any operand may be a part of the key
		v.Clauses = append(v.Clauses, keyFilter(otherPart, v.Whole))
	}
	return v
}

// addPairs adds names with their values, which are listed or are in one slice, map or struct.
func (q *queryReader) addPairs(v *ir.Operands, operands []ssa.Value) {
	var pairs []defs.Member
	if len(operands) == 1 {
		only := operands[0]
		operands, _ = sliceLiteral(ssax.Unbox(only))
		if pairs = q.mapEntries(defs.Local(only)); len(pairs)+len(operands) == 0 {
			v.Whole.Add(q.deps.lineage(only))
		}
	}
	for i := 0; i+1 < len(operands); i += 2 {
		pairs = append(pairs, defs.Member{Key: defs.Local(operands[i]), Value: defs.Local(operands[i+1])})
	}
	for _, p := range pairs {
		name, isConst := q.constant(p.Key)
		if name = strings.TrimLeft(name, "$."); !isConst { // the path of a JSON command starts with these
			name, _ = ssax.LoadedField(ssax.Unbox(p.Value.SSA))
			name, v.Clauses = cmp.Or(name, q.valueName(p.Key)), append(v.Clauses, q.keyParts(p.Key)...)
		}
		q.addValue(v.Whole, name, p.Value)
	}
}

// addValue adds a value to row under a name. A struct, encoded or not, has its own fields instead.
func (q *queryReader) addValue(row *ir.Lineage, name string, v defs.Value) {
	value := ssax.Unbox(v.SSA)
	if converted, ok := value.(*ssa.Convert); ok {
		value = converted.X
	}
	if name == "" || isBytes(value.Type()) || q.types.isRecord(value.Type()) {
		row.Add(q.lineage(v))
	} else {
		row.AddField(name, q.lineage(v), 0)
	}
}

// memberParts is like keyParts for the member of a set, which may come with a score.
func (q *queryReader) memberParts(v defs.Value) []ir.Clause {
	if ssax.StructOf(ssax.Unbox(v.SSA).Type()) != nil {
		for _, m := range q.members(v) {
			if catalog.MemberFields.Has(m.Field) {
				return q.keyParts(m.Value)
			}
		}
	}
	return q.keyParts(v)
}

// keyParts returns a condition for each value that a key is formatted or concatenated from.
func (q *queryReader) keyParts(key defs.Value) (parts []ir.Clause) {
	if isConstant(key.SSA) {
		return nil
	}
	name, owner := ssax.LoadedField(ssax.Unbox(key.SSA))
	if r := q.tracer.Trace(key); name == "" && len(r.Defs) == 1 && !r.Incomplete && q.depth < limit.SQLNesting.Max() {
		q.depth++
		defer func() { q.depth-- }()
		switch def := r.Defs[0]; x := def.SSA.(type) {
		case *ssa.Parameter:
			name = x.Name()
		case *ssa.BinOp:
			return append(q.keyParts(def.With(x.X)), q.keyParts(def.With(x.Y))...)
		case *ssa.Call:
			if !def.Shared && isLibraryCall(&x.Call) {
				parts = q.calledParts(def, &x.Call)
			}
		}
	}
	switch {
	case parts != nil:
		return parts
	case heuristic.MessageIDColumn.Matches(name),
		owner != nil && heuristic.MessageIDColumn.Matches(ssax.TypeName(owner.Type())+name): // the ID of an Event
		return []ir.Clause{keyFilter(ir.MessageKeyPart, q.lineage(key))}
	case heuristic.IdentifierColumn.Matches(strings.ToLower(name)):
		return []ir.Clause{keyFilter(idPart, q.lineage(key))}
	}
	return []ir.Clause{keyFilter(otherPart, q.lineage(key))}
}

// calledParts is like keyParts for the result of a library call, but may return nil.
func (q *queryReader) calledParts(at defs.Value, c *ssa.CallCommon) (parts []ir.Clause) {
	fn := ssax.CalledFunc(c)
	recv, _ := ssax.ReceiverAndArgs(c)
	isRandom := ssax.IsNondeterministic(fn) && fn.Pkg().Path() != "time"
	isSerial := q.entries.callsRedis(c) && q.entries.commandOf(c).op() == catalog.Increment
	switch {
	case isRandom, isSerial:
		return []ir.Clause{keyFilter(idPart, &ir.Lineage{Sources: ir.FromNondeterministic})}
	case ssax.CalleeName(c) == "UnixNano" && recv != nil:
		return []ir.Clause{keyFilter(idPart, q.lineage(at.With(recv)))}
	case q.entries.of(c) != nil:
		return nil
	case recv != nil:
		parts = q.keyParts(at.With(recv))
	}
	for _, arg := range flatArgs(c) {
		parts = append(parts, q.keyParts(at.With(arg))...)
	}
	return parts
}

// hasNewID reports whether the function generates a part of a key.
func (q *queryReader) hasNewID(key defs.Value) bool {
	return slices.ContainsFunc(q.keyParts(key), func(part ir.Clause) bool {
		return part.Keys[0] != otherPart && part.Filter != nil && part.Filter.Sources == ir.FromNondeterministic
	})
}
