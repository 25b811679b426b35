package lower

import (
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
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
		options := q.deps.lineage(arg)
		if options == nil {
			return allocOf(arg) == nil // an empty literal selects the default
		}
		return !isReadCommitted(options.Field("Isolation")) || !isReadCommitted(options.Field("IsoLevel"))
	})
}

// isReadCommitted reports whether level is unset or a constant of database/sql or
// pgx up to read committed.
func isReadCommitted(level *ir.Lineage) bool {
	return level == nil || level.Sources&^ir.FromConst == 0 && len(level.Refs) == 0 && !slices.ContainsFunc(level.Consts, func(c string) bool {
		return !slices.Contains([]string{"", "0", "1", "2", "read committed", "read uncommitted"}, c)
	})
}
