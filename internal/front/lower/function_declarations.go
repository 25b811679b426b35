package lower

import (
	"cmp"
	"slices"
	"strconv"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file ranks the options that decide whether a message outlives a failure. A literal or a
// constructor has a default, which an option in the same function may override:
//
//	jetstream.StreamConfig{Name: "ORDERS"}                                      // strong by default
//	cfg := sarama.NewConfig(); cfg.Consumer.Offsets.Initial = sarama.OffsetOldest // weak, and then strong
//
// An option for a value from another function is loose: it stands by itself.

// A rankedUse is an instruction that matches a [catalog.RankedOption].
type rankedUse struct {
	ir.Declaration
	block *ssa.BasicBlock
	// owner is the value that has the default, or whose field or key is set. It is nil for any other option.
	owner ssa.Value
}

// recordDeclarations sets Func.Declarations.
func (b *funcBuilder) recordDeclarations() {
	var defaults, options []rankedUse
	for instr := range ssax.AllInstrs(b.fn) {
		for _, use := range b.rankedUses(instr) {
			if use.IsDefault {
				defaults = append(defaults, use)
			} else {
				options = append(options, use)
			}
		}
	}
	for _, option := range options {
		i, hasCandidate := overridden(defaults, option)
		if i >= 0 {
			defaults[i].override(option)
			continue
		}
		if hasCandidate { // it may be for any of the calls, or for none
			option.Strength = catalog.UnknownStrength
		}
		option.IsLoose = true
		b.out.Declarations = append(b.out.Declarations, option.Declaration)
	}
	for _, use := range defaults {
		if slices.ContainsFunc(defaults, use.isReplacedBy) {
			use.Strength = catalog.UnknownStrength
		}
		b.out.Declarations = append(b.out.Declarations, use.Declaration)
	}
}

// isReplacedBy reports whether the value that has the default u is passed to a call with an option of its own:
//
//	client.Enqueue(asynq.NewTask(kind, body, asynq.MaxRetry(0)), asynq.MaxRetry(8))
func (u rankedUse) isReplacedBy(later rankedUse) bool {
	call, ok := later.owner.(*ssa.Call)
	return ok && !later.IsDefault && later.Guarantee == u.Guarantee && slices.Contains(call.Call.Args, u.owner)
}

// overridden returns the index of the default that option replaces, or -1 if that is not known.
// hasCandidate reports whether there is any that it may replace.
func overridden(defaults []rankedUse, option rankedUse) (index int, hasCandidate bool) {
	for i, d := range defaults {
		switch _, isCall := d.owner.(*ssa.Call); {
		case d.Guarantee != option.Guarantee, d.Library != option.Library:
		case option.owner == d.owner, startsAsCopyOf(option.owner, d.owner):
			return i, true
		case option.owner != nil, !isCall:
		case encloses(d.Pos, option.Pos): // a call follows its arguments, so the first one is the innermost
			return i, true
		default:
			hasCandidate = true
		}
	}
	return -1, hasCandidate
}

func encloses(outer, inner ir.Position) bool {
	return cmp.Or(outer.Line-inner.Line, outer.Col-inner.Col) <= 0 && cmp.Or(inner.Line-outer.EndLine, inner.Col-outer.EndCol) <= 0
}

// override applies option to the default d. The result is unknown unless it is the only option, and always applies.
func (d *rankedUse) override(option rankedUse) {
	if !d.IsDefault || !option.alwaysAppliesTo(d) {
		option.Strength = catalog.UnknownStrength
	}
	d.Strength, d.IsDefault = option.Strength, false
	if option.owner != nil {
		d.Pos = option.Pos
	}
}

// alwaysAppliesTo reports whether the option u runs before each use of the value that has the default d.
func (u rankedUse) alwaysAppliesTo(d *rankedUse) bool {
	if u.owner == nil || u.block == d.block {
		return u.block.Dominates(d.block)
	}
	return !slices.ContainsFunc(*u.owner.Referrers(), func(use ssa.Instruction) bool {
		_, selectsField := use.(*ssa.FieldAddr)
		return !selectsField && !assignsWhole(use, u.owner) && !u.block.Dominates(use.Block())
	})
}

// startsAsCopyOf reports whether the only assignment to a variable as a whole is that of a literal:
//
//	m := amqp.Publishing{Body: body}
func startsAsCopyOf(variable, literal ssa.Value) bool {
	if _, isLocal := variable.(*ssa.Alloc); !isLocal {
		return false
	}
	stores := slices.DeleteFunc(slices.Clone(*variable.Referrers()), func(use ssa.Instruction) bool { return !assignsWhole(use, variable) })
	if len(stores) != 1 {
		return false
	}
	load, ok := stores[0].(*ssa.Store).Val.(*ssa.UnOp)
	return ok && load.X == literal
}

func assignsWhole(instr ssa.Instruction, variable ssa.Value) bool {
	store, ok := instr.(*ssa.Store)
	return ok && store.Addr == variable
}

// rankedUses returns the defaults and options that instr states.
func (b *funcBuilder) rankedUses(instr ssa.Instruction) (uses []rankedUse) {
	add := func(o *catalog.RankedOption, owner ssa.Value, name string, values ...ssa.Value) {
		d := ir.Declaration{Guarantee: o.Guarantee, Name: name, Strength: o.Is, IsDefault: o.IsDefault, Pos: b.settingRange(instr.Pos())}
		if len(o.Packages) > 0 {
			d.Library = o.Packages[0]
		}
		if len(o.PassedTo) > 0 && !isPassedTo(owner, o.PassedTo) {
			d.Strength = catalog.UnknownStrength
		}
		if len(values) > 0 {
			d.Strength = catalog.Strong
		}
		for _, v := range values {
			d.Strength = max(d.Strength, o.StrengthOf(b.constantInAnyCall(v)))
		}
		if b.isDisregarded(o, instr, owner) {
			d.Strength = catalog.UnknownStrength
		}
		uses = append(uses, rankedUse{d, instr.Block(), owner})
	}
	switch i := instr.(type) {
	case *ssa.Alloc:
		for _, o := range catalog.FindRankedOptions(ssax.TypeSymbol(i.Type())) {
			if len(o.Literals) > 0 && startsEmpty(i) {
				add(o, i, b.fieldConstant(i, o.Name))
			}
		}
	case *ssa.MakeMap:
		for _, o := range catalog.FindRankedOptions(ssax.TypeSymbol(i.Type())) {
			if len(o.Literals) > 0 && !mayGainUnknownKey(i) {
				add(o, i, "")
			}
		}
	case *ssa.Store:
		if field, ok := i.Addr.(*ssa.FieldAddr); ok {
			owner, symbol := optionField(field)
			for _, o := range catalog.FindRankedOptions(symbol) {
				add(o, owner, b.nameOfStruct(owner, o.Name), i.Val)
			}
		}
	case *ssa.MapUpdate:
		for _, o := range catalog.FindRankedOptions(keySymbol(i.Key)) {
			add(o, i.Map, "", i.Value)
		}
	case *ssa.Call:
		for _, o := range catalog.FindRankedOptions(calleeSymbol(&i.Call)) {
			var owner ssa.Value
			var values []ssa.Value
			var name string
			if o.IsDefault {
				owner = i
			}
			for _, index := range o.Args {
				values = append(values, argAt(&i.Call, index))
			}
			if index, err := strconv.Atoi(o.Name); err == nil {
				name = b.nameIn(argAt(&i.Call, index))
			}
			add(o, owner, name, values...)
		}
	}
	return uses
}

// isDisregarded reports whether another argument or field keeps the option that instr states from having an effect.
func (b *funcBuilder) isDisregarded(o *catalog.RankedOption, instr ssa.Instruction, owner ssa.Value) bool {
	if call, ok := instr.(*ssa.Call); ok {
		value, _ := b.constantInAnyCall(argAt(&call.Call, o.UnlessArg))
		return value == "true"
	}
	return o.NeedsField != "" && reachesLibraryWithout(owner, o.NeedsField)
}

// reachesLibraryWithout reports whether a struct goes straight to a library, with the named field unset.
func reachesLibraryWithout(v ssa.Value, field string) bool {
	variable, ok := v.(*ssa.Alloc)
	if !ok {
		return false
	}
	isOtherUse := func(use ssa.Instruction) bool {
		call, ok := use.(*ssa.Call)
		return !ok || calleeSymbol(&call.Call).Package != ssax.TypeSymbol(variable.Type()).Package
	}
	return !slices.ContainsFunc(*variable.Referrers(), func(use ssa.Instruction) bool {
		switch use := use.(type) {
		case *ssa.FieldAddr:
			return fieldSymbol(use.X, use.Field).Name == field
		case *ssa.UnOp: // a copy
			return slices.ContainsFunc(*use.Referrers(), isOtherUse)
		}
		return true
	})
}

// isPassedTo reports whether v, which may be nil, is an argument of a function with one of the given names.
// It may get there in a variable.
func isPassedTo(v ssa.Value, names []string) bool {
	return v != nil && slices.ContainsFunc(*v.Referrers(), func(use ssa.Instruction) bool {
		switch use := use.(type) {
		case *ssa.Call:
			return slices.Contains(names, calleeSymbol(&use.Call).Name)
		case *ssa.Store:
			_, isMap := use.Val.(*ssa.MakeMap)
			variable, isLocal := use.Addr.(*ssa.Alloc)
			return isMap && use.Val == v && isLocal && isPassedTo(variable, names)
		}
		return false
	})
}

// mayGainUnknownKey reports whether a map, or the variable that holds it, is given a key that is not constant.
func mayGainUnknownKey(m ssa.Value) bool {
	return slices.ContainsFunc(*m.Referrers(), func(use ssa.Instruction) bool {
		switch use := use.(type) {
		case *ssa.MapUpdate:
			return !isConstant(use.Key)
		case *ssa.Store:
			variable, isLocal := use.Addr.(*ssa.Alloc)
			return use.Val == m && isLocal && ssax.HasUse(variable, func(load *ssa.UnOp) bool {
				return ssax.HasUse(load, func(set *ssa.MapUpdate) bool { return !isConstant(set.Key) })
			})
		}
		return false
	})
}

// constantInAnyCall returns the only value that v, which may be nil, has for any caller.
func (b *funcBuilder) constantInAnyCall(v ssa.Value) (string, bool) {
	if v == nil { // another version of the library has fewer parameters
		return "", false
	}
	return b.constant(defs.InAnyCall(ssax.Unbox(v)))
}

// nameIn returns the constant v, or the only one in a list of variadic arguments. It returns "" if there is none.
func (b *funcBuilder) nameIn(v ssa.Value) string {
	if list, isList := v.(*ssa.Slice); isList {
		if names, _ := ssax.VariadicArgs(list); len(names) == 1 {
			v = names[0]
		}
	}
	if name, ok := b.constantInAnyCall(v); ok {
		return name
	}
	return ""
}

// startsEmpty reports whether the fields of a struct variable are zero unless the code assigns them.
// A copy of another value is not, nor is one that a decoder may fill.
func startsEmpty(variable *ssa.Alloc) bool {
	return defs.IsStruct(variable) && !slices.ContainsFunc(*variable.Referrers(), func(use ssa.Instruction) bool {
		_, isBoxed := use.(*ssa.MakeInterface)
		return isBoxed || assignsWhole(use, variable)
	})
}

// optionField returns the innermost value of a named type that has the field, and the path from that type.
func optionField(field *ssa.FieldAddr) (owner ssa.Value, symbol catalog.Symbol) {
	symbol = fieldSymbol(field.X, field.Field)
	if name := ssax.TypeSymbol(field.X.Type()).Name; name != "" {
		symbol.Type = name
	} else if outer, ok := field.X.(*ssa.FieldAddr); ok {
		owner, path := optionField(outer)
		symbol.Type = path.Type + "." + path.Name
		return owner, symbol
	}
	return field.X, symbol
}

// nameOfStruct returns the constant that names what the struct owner describes, or "". name is [catalog.RankedOption.Name].
//
//	kafka.TopicConfig{Topic: "orders", NumPartitions: 1}
//	admin.CreateTopic("orders", &sarama.TopicDetail{NumPartitions: 1}, false)
func (b *funcBuilder) nameOfStruct(owner ssa.Value, name string) string {
	index, err := strconv.Atoi(name)
	if err != nil || owner.Referrers() == nil {
		return b.fieldConstant(owner, name)
	}
	var names []string
	for call := range ssax.Uses[*ssa.Call](owner) {
		if calleeSymbol(&call.Call).Package == ssax.TypeSymbol(owner.Type()).Package {
			names = append(names, b.nameIn(argAt(&call.Call, index)))
		}
	}
	if len(names) != 1 {
		return ""
	}
	return names[0]
}

// fieldConstant returns the constant that the function stores in the named field of owner, or "".
func (b *funcBuilder) fieldConstant(owner ssa.Value, name string) string {
	if name == "" || owner.Referrers() == nil {
		return ""
	}
	for _, use := range *owner.Referrers() {
		if field, ok := use.(*ssa.FieldAddr); ok && fieldSymbol(field.X, field.Field).Name == name {
			for _, use := range *field.Referrers() {
				if store, ok := use.(*ssa.Store); ok && store.Addr == field {
					return b.nameIn(store.Val)
				}
			}
		}
	}
	return ""
}
