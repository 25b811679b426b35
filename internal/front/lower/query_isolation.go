package lower

import (
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// mayIsolate reports whether the options in c may select an isolation level above
// read committed.
func (q *queryReader) mayIsolate(c *ssa.CallCommon) bool {
	return slices.ContainsFunc(c.Args, func(arg ssa.Value) bool {
		if list, ok := ssax.VariadicArgs(arg); ok && len(list) > 0 {
			arg = list[0]
		}
		if _, zero := arg.(*ssa.Const); zero || ssax.TypeName(arg.Type()) != "TxOptions" {
			return false
		}
		options := q.tracer.Contents(defs.InAnyCall(arg))
		return options.Incomplete || slices.ContainsFunc(options.Defs, hasUnseenFields) || slices.ContainsFunc(options.Members, q.mayRaiseIsolation)
	})
}

// hasUnseenFields reports whether def, the definition of a struct, is made outside the analyzed code.
func hasUnseenFields(def defs.Value) bool {
	switch def.SSA.(type) {
	case *ssa.Alloc, *ssa.Const, *ssa.Global:
		return false
	}
	return true
}

// mayRaiseIsolation reports whether an option of database/sql or pgx may be a level above read committed.
func (q *queryReader) mayRaiseIsolation(option defs.Member) bool {
	if option.Field != "Isolation" && option.Field != "IsoLevel" {
		return false
	}
	levels := q.tracer.Trace(option.Value)
	return levels.Incomplete || slices.ContainsFunc(levels.Defs, func(def defs.Value) bool {
		level, ok := def.SSA.(*ssa.Const)
		if !ok || level.Value == nil {
			return !ok
		}
		return !slices.Contains([]string{"0", "1", "2", `""`, `"read committed"`, `"read uncommitted"`}, level.Value.ExactString())
	})
}
