package rewrite

import (
	"go/ast"
	"go/types"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

// SuccessReturn returns a statement that leaves the function without an error, with the
// results of its final return. It reports false if those use a variable other than entity,
// which may be nil.
func SuccessReturn(s *edit.Site, entity *ast.Ident) (string, bool) {
	r, last := s.Results(), edit.FinalReturn(s.Body().List)
	switch {
	case r.Len() == 1 && edit.EndsInError(r):
		return "return nil", true
	case r == nil || r.Len() == 0:
		return "return", true
	case last == nil || len(last.Results) != r.Len() || r.At(0).Name() != "" || !s.Info.Types[last.Results[r.Len()-1]].IsNil():
		return "", false
	}
	isOther := func(v *types.Var) bool { return entity == nil || v != s.Info.ObjectOf(entity) }
	return s.Source(last), !s.UsesVar(last, isOther)
}
