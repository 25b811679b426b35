package lower

import (
	"go/token"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file finds the IDs by which a broker drops the copies of a message. An option, a header or a field sets one:
//
//	js.Publish(ctx, subject, body, jetstream.WithMsgID(id))
//	m.Header.Set("Nats-Msg-Id", id)
//	sqs.SendMessageInput{MessageDeduplicationId: &id}
//
// From there it travels in holders, which are the values of the types in [catalog.MessageIDHolders].

// recordMessageIDs sets Func.MessageIDs.
func (b *funcBuilder) recordMessageIDs() {
	var results []ssa.Value
	for instr := range ssax.AllInstrs(b.fn) {
		switch i := instr.(type) {
		case *ssa.Return:
			results = append(results, i.Results...)
		case ssa.CallInstruction:
			if node, isLowered := b.ids[i]; isLowered && slices.ContainsFunc(i.Common().Args, b.holdsID) {
				b.recordMessageID(node, i, i.Common().Args)
			}
		}
	}
	if slices.ContainsFunc(results, b.holdsID) {
		b.recordMessageID(ir.OfResults, nil, results)
	}
}

func (b *funcBuilder) holdsID(v ssa.Value) bool { return b.types.holdsMessageID(v.Type()) }

// recordMessageID describes the holders among the operands of user, which is nil for the results of the function.
func (b *funcBuilder) recordMessageID(node int, user ssa.CallInstruction, operands []ssa.Value) {
	s := &idSearch{funcBuilder: b, user: user, found: ir.MessageID{Node: node}}
	for _, v := range operands {
		s.visit(v)
	}
	b.out.MessageIDs = append(b.out.MessageIDs, s.found)
}

// An idSearch visits the holders that some operands are made from, or share their memory with.
type idSearch struct {
	*funcBuilder
	user  ssa.CallInstruction
	found ir.MessageID
	seen  []ssa.Value
}

func (s *idSearch) visit(v ssa.Value) {
	if !s.holdsID(v) || slices.Contains(s.seen, v) {
		return
	}
	s.seen = append(s.seen, v)
	s.visitSources(v)
	if uses := v.Referrers(); uses != nil {
		for _, use := range *uses {
			s.visitUse(v, use)
		}
	}
}

// visitPart continues at the value that a holder is taken from, which must be a holder too.
func (s *idSearch) visitPart(whole ssa.Value) {
	s.found.IsOpen = s.found.IsOpen || !s.holdsID(whole)
	s.visit(whole)
}

// visitSources visits what v is made from.
func (s *idSearch) visitSources(v ssa.Value) {
	switch v := v.(type) {
	case *ssa.Const, *ssa.Alloc, *ssa.MakeMap, *ssa.MakeSlice: // it starts empty
	case *ssa.Parameter:
		s.found.FromCaller = true
	case *ssa.Call:
		s.visitMaker(v)
	case *ssa.Extract:
		if call, isCall := v.Tuple.(*ssa.Call); isCall {
			s.visitMaker(call)
		} else {
			s.found.IsOpen = true
		}
	case *ssa.MakeInterface: // an option with a type of its own, as nats.AckWait has, is no ID
		s.found.IsOpen = s.found.IsOpen || !catalog.MessageIDPackages.Has(ssax.TypeSymbol(v.X.Type()).Package)
	case *ssa.UnOp:
		s.found.IsOpen = s.found.IsOpen || v.Op == token.ARROW
		s.visitPart(v.X)
	case *ssa.FieldAddr, *ssa.Field, *ssa.IndexAddr, *ssa.Slice:
		s.visitPart(ssax.FirstOperand(v))
	default:
		copied := defs.CopiedFrom(v)
		s.found.IsOpen = s.found.IsOpen || len(copied) == 0
		for _, from := range copied {
			s.visitPart(from)
		}
	}
}

// visitMaker visits a call that returns a holder.
func (s *idSearch) visitMaker(call *ssa.Call) {
	callee := calleeSymbol(&call.Call)
	recv, args := ssax.ReceiverAndArgs(&call.Call)
	option, _ := catalog.FindRetryOption(callee.Package, callee.Name)
	isConstructor := isLibraryCall(&call.Call) && recv == nil && catalog.MessageIDPackages.Has(callee.Package)
	switch {
	case isIDSetter(callee) && len(args) == 1:
		s.add(args[0])
	case option.Purpose == catalog.MessageKey, catalog.SequenceChecks.Has(callee.Package + "." + callee.Name): // the broker refuses a copy in another way
		s.found.IsOpen = true
	case isConstructor, ssax.BuiltinName(&call.Call) == "append":
		for _, arg := range args {
			s.visit(arg)
		}
	case hasBody(call):
		s.found.Helpers = append(s.found.Helpers, s.nodeID(call))
	default:
		s.found.IsOpen = true
	}
}

// visitUse visits what an instruction may put in the holder v.
func (s *idSearch) visitUse(v ssa.Value, use ssa.Instruction) {
	switch use := use.(type) {
	case *ssa.Return, *ssa.BinOp, *ssa.Lookup, *ssa.Range, *ssa.Field, *ssa.Phi: // these only read it
	case *ssa.UnOp, *ssa.IndexAddr, *ssa.Slice:
		s.visit(use.(ssa.Value))
	case *ssa.FieldAddr:
		if !isIDSetter(fieldSymbol(use.X, use.Field)) {
			s.visit(use)
			return
		}
		ids := ssax.StoredValues(use)
		s.found.IsOpen = s.found.IsOpen || len(ids) < len(*use.Referrers())
		for _, id := range ids {
			s.add(id)
		}
	case *ssa.Store:
		if use.Addr == v {
			s.visit(use.Val)
		} else {
			s.visitPart(use.Addr)
		}
	case *ssa.MapUpdate:
		s.setHeader(use.Key, use.Value)
	case ssa.CallInstruction:
		s.visitCall(v, use)
	default:
		s.found.IsOpen = true
	}
}

// visitCall visits a call that is given the holder v.
func (s *idSearch) visitCall(v ssa.Value, call ssa.CallInstruction) {
	c := call.Common()
	callee, builtin := calleeSymbol(c), ssax.BuiltinName(c)
	recv, args := ssax.ReceiverAndArgs(c)
	switch isOwnMethod := recv == v; {
	case call == s.user, builtin == "append", builtin == "len":
	case isOwnMethod && isIDSetter(callee) && len(args) == 1:
		s.add(args[0])
	case isOwnMethod && ssax.IsMap(v.Type()) && len(args) == 2: // header.Set(key, value)
		s.setHeader(args[0], args[1])
	case isOwnMethod && len(args) == 0: // a getter
	case !isOwnMethod && catalog.MessageIDPackages.Has(callee.Package): // a constructor, or another publish
	default:
		s.found.IsOpen = true
	}
}

func (s *idSearch) setHeader(key, value ssa.Value) {
	switch name, isConstant := ssax.StringConst(key); {
	case !isConstant, catalog.SequenceChecks.Has(name):
		s.found.IsOpen = true
	case catalog.MessageIDSetters.Has(name):
		s.add(value)
	}
}

func (s *idSearch) add(id ssa.Value) {
	tracer := s.defs.NewTracer(func() {}) // no verdict depends on the answer, so a limit is not recorded
	traceFully := func(v defs.Value) defs.Result {
		if traced := tracer.Trace(v); !traced.Incomplete && !traced.Unbound {
			return traced
		}
		return defs.Result{}
	}
	s.found.Values = append(s.found.Values, ir.IDValue{
		Of: s.deps.lineage(id), IsGenerated: isGenerated(defs.Local(id), traceFully, map[defs.Value]bool{}),
	})
}

func isIDSetter(s catalog.Symbol) bool {
	return s.Package != "" && catalog.MessageIDSetters.Has(s.Package+"."+s.Name)
}
