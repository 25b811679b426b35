package lower

import (
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file reads a SET of Redis that depends on the stored value:
//
//	rdb.SetIFEQ(ctx, key, value, match, 0)
//	rdb.SetArgs(ctx, key, value, redis.SetArgs{Mode: "IFEQ", MatchValue: match})
//	conn.Do("SET", key, value, "IFEQ", match)

func isComparingWord(word string) bool { return catalog.CommandNamed(word).Compares }

// compares reports whether c is such a SET.
func (ix *funcIndex) compares(c command) bool {
	return isComparingWord(c.name) || c.op() == catalog.Upsert && slices.ContainsFunc(append(c.words(), ix.setModes(c)...), isComparingWord)
}

// setOptions returns the values that the named field of the SetArgs in c is given.
func (ix *funcIndex) setOptions(c command, field string) (values []defs.Value) {
	for _, operand := range c.operands {
		if ssax.TypeName(operand.Type()) != "SetArgs" {
			continue
		}
		for _, m := range ix.tracer.Contents(defs.InAnyCall(operand)).Members {
			if m.Field == field {
				values = append(values, m.Value)
			}
		}
	}
	return values
}

// setModes returns the constants that the option Mode of c may be.
func (ix *funcIndex) setModes(c command) (modes []string) {
	for _, v := range ix.setOptions(c, "Mode") {
		for _, def := range ix.tracer.Trace(v).Defs {
			if mode, ok := ssax.StringConst(def.SSA); ok {
				modes = append(modes, mode)
			}
		}
	}
	return modes
}

// comparison returns the name or option that makes c compare, and the value that it compares with.
// The value is nil unless both are known.
func (ix *funcIndex) comparison(c command) (word string, match ssa.Value) {
	const afterValue = 2
	if len(c.operands) <= afterValue {
		return "", nil
	}
	modes, matches := ix.setModes(c), ix.setOptions(c, "MatchValue")
	switch option, _ := ssax.StringConst(ssax.Unbox(c.operands[afterValue])); {
	case isComparingWord(c.name):
		return c.name, c.operands[afterValue]
	case isComparingWord(option) && len(c.operands) > afterValue+1:
		return option, c.operands[afterValue+1]
	case len(modes) == 1 && len(matches) == 1:
		return modes[0], matches[0].SSA
	}
	return "", nil
}

// admitsLateValue reports whether the comparison of c is known to let a late message overwrite newer state.
func (ix *funcIndex) admitsLateValue(c command) bool {
	switch word, match := ix.comparison(c); {
	case match == nil:
	case strings.Contains(strings.ToUpper(word), "IFNE"): // it only skips a value that is already stored
		return isSameExpr(match, c.operands[1])
	case strings.Contains(strings.ToUpper(word), "IFEQ"): // it only stops a concurrent writer
		return isUntestedValueOf(ssax.Unbox(match), c.operands[0])
	}
	return false
}

// isUntestedValueOf reports whether v is what GET has returned for key, and has no second use.
func isUntestedValueOf(v, key ssa.Value) bool {
	if v.Referrers() == nil || len(*v.Referrers()) != 1 {
		return false
	}
	if result, ok := v.(*ssa.Extract); ok {
		v = result.Tuple
	}
	accessor, ok := v.(*ssa.Call) // such as Result
	if !ok {
		return false
	}
	reply, _ := ssax.ReceiverAndArgs(&accessor.Call)
	get, ok := reply.(*ssa.Call)
	if !ok || methodName(&get.Call) != "Get" || len(*get.Referrers()) != 1 {
		return false
	}
	args := flatArgs(&get.Call)
	return len(args) == 1 && isSameExpr(args[0], key)
}

// isSameExpr reports whether a and b are spelled alike, from the same variables, fields and constants.
func isSameExpr(a, b ssa.Value) bool {
	a, b = ssax.Unbox(a), ssax.Unbox(b)
	fieldOfA, x := ssax.LoadedField(a)
	fieldOfB, y := ssax.LoadedField(b)
	sumOfA, isSumA := a.(*ssa.BinOp)
	sumOfB, isSumB := b.(*ssa.BinOp)
	switch {
	case isConstant(a) && !types.Identical(a.Type(), b.Type()):
		return false
	case sameValue(a, b):
		return true
	case fieldOfA != "":
		return fieldOfA == fieldOfB && x == y
	case isSumA && isSumB:
		return sumOfA.Op == sumOfB.Op && isSameExpr(sumOfA.X, sumOfB.X) && isSameExpr(sumOfA.Y, sumOfB.Y)
	}
	return false
}
