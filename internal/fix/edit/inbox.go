package edit

import (
	"go/types"
	"slices"
	"strings"
)

// IsInbox reports whether fn has the signature of an inbox's Once, which records a message
// in a transaction and reports whether it is new.
//
//	func Once(ctx context.Context, tx *sql.Tx, consumer, messageID string) (first bool, err error)
func IsInbox(fn *types.Func) bool {
	sig := fn.Signature()
	params, results := sig.Params(), sig.Results()
	isPlainFunc := sig.Recv() == nil && sig.TypeParams().Len() == 0
	if !isPlainFunc || !fn.Exported() || params.Len() != 4 || results.Len() != 2 {
		return false
	}
	text := func(i int) bool { return types.Identical(params.At(i).Type(), types.Typ[types.String]) }
	return IsContext(params.At(0).Type()) && text(2) && text(3) &&
		types.Identical(results.At(0).Type(), types.Typ[types.Bool]) && IsError(results.At(1).Type())
}

// Inboxes returns the functions named Once that satisfy [IsInbox], sorted by name.
func Inboxes(pkgs []*types.Package) []*types.Func {
	var out []*types.Func
	for _, p := range pkgs {
		if fn, ok := p.Scope().Lookup("Once").(*types.Func); ok && IsInbox(fn) {
			out = append(out, fn)
		}
	}
	slices.SortFunc(out, func(a, b *types.Func) int { return strings.Compare(a.FullName(), b.FullName()) })
	return out
}
