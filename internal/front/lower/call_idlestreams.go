package lower

import (
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file finds the Redis streams for which a call is switched off. One consumer type often serves
// several streams, and makes a call only if an option is set:
//
//	if r.reclaimAfter > 0 { rdb.XAutoClaim(ctx, &redis.XAutoClaimArgs{Stream: r.stream}) }
//
//	&reader{stream: "orders", reclaimAfter: time.Minute}
//	&reader{stream: "refunds"}
//
// Here the call is never made for "refunds", which is called an idle stream of the call.

// idleStreams returns the idle streams of call. It finds the consumer whose field supplies the stream,
// then the options of that type which the dominating branches require, then the literals that omit one.
func (b *funcBuilder) idleStreams(call ssa.CallInstruction) (idle []ir.Text) {
	args := flatArgs(call.Common())
	if len(args) == 0 {
		return nil
	}
	for _, m := range b.tracer.Contents(defs.Local(args[0])).Members {
		stream, consumer := ssax.LoadedField(m.Value.SSA)
		if m.Field != "Stream" || consumer == nil {
			continue
		}
		for block := call.Block(); block != nil; block = block.Idom() {
			option, owner := requiredField(block)
			if owner != nil && types.Identical(owner.Type(), consumer.Type()) {
				idle = append(idle, b.streamsWithout(consumer, stream, option)...)
			}
		}
	}
	return idle
}

// requiredField returns the field that must not be zero for block to be entered, and the struct that
// holds the field. It returns "" and nil if there is none.
//
//	if r.enabled { block }
//	if r.interval <= 0 { return }; block
func requiredField(block *ssa.BasicBlock) (field string, owner ssa.Value) {
	if len(block.Preds) != 1 {
		return "", nil
	}
	pred := block.Preds[0]
	tested := ssax.Cond(pred)
	if tested == nil {
		return "", nil
	}
	holdsForZero := false
	if test, ok := tested.(*ssa.BinOp); ok {
		if bound, ok := test.Y.(*ssa.Const); ok && ssax.IsZero(bound) {
			tested = test.X
			holdsForZero = test.Op == token.EQL || test.Op == token.LEQ || test.Op == token.GEQ
		}
	}
	if isTrueBranch := block == pred.Succs[0]; holdsForZero == isTrueBranch {
		return "", nil // a zero value leads to block
	}
	return ssax.LoadedField(tested)
}

// streamsWithout returns the values of the field stream in those literals of consumer that lack the field option.
// It leaves out a stream that a literal with the option may serve too.
func (b *funcBuilder) streamsWithout(consumer ssa.Value, stream, option string) (texts []ir.Text) {
	contents := b.tracer.Contents(defs.InAnyCall(consumer))
	if !isInSight(contents) {
		return nil
	}
	literalOf := func(m defs.Member) (literal ssa.Value) {
		if s, ok := storeOf(m).(*ssa.Store); ok {
			_, literal = ssax.SelectedField(s.Addr)
		}
		return literal
	}
	hasField := func(literal ssa.Value, field string) bool {
		return slices.ContainsFunc(contents.Members, func(m defs.Member) bool {
			return m.Field == field && literalOf(m) == literal
		})
	}
	var served []ir.Text
	for _, m := range contents.Members {
		switch {
		case m.Field == option && !hasField(literalOf(m), stream):
			// The option is assigned apart from a stream, perhaps as a default, so any consumer may have it.
			return nil
		case m.Field == stream && !hasField(literalOf(m), option):
			texts = append(texts, b.texts(m.Value)...)
		case m.Field == stream:
			served = append(served, b.texts(m.Value)...)
		}
	}
	return slices.DeleteFunc(texts, func(t ir.Text) bool { return slices.ContainsFunc(served, t.MayEqual) })
}
