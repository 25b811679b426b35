package assignstatefix

import (
	"cmp"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A state is a value of a column.
type state struct {
	value string
	// constant is the Go constant with that value, or nil.
	constant *types.Const
}

// finalStates returns the declared final states that a write must not replace, with
// their constants if all are among listed. A write of a single constant may repeat it.
func finalStates(o *finding.Overwrite, final []string, listed []*types.Const) []state {
	var known, out []state
	if includesAll(listed, final) {
		known = statesOf(listed)
	}
	for _, value := range final {
		if !o.Open && slices.Equal(o.Values, []string{value}) {
			continue
		}
		s := state{value: value}
		if i := slices.IndexFunc(known, func(k state) bool { return k.value == value }); i >= 0 {
			s = known[i]
		}
		out = append(out, s)
	}
	return out
}

// statesOf returns the distinct states that the constants denote.
func statesOf(listed []*types.Const) []state {
	var out []state
	for _, c := range listed {
		s := state{value: c.Val().ExactString(), constant: c}
		if c.Val().Kind() == constant.String {
			s.value = constant.StringVal(c.Val())
		}
		if !slices.ContainsFunc(out, func(x state) bool { return x.value == s.value }) {
			out = append(out, s)
		}
	}
	return out
}

// enumConstants returns the constants of a named string or integer type in source order. A
// type with fewer than three is not taken to be an enumeration.
func enumConstants(fset *token.FileSet, t types.Type) []*types.Const {
	named, ok := types.Unalias(t).(*types.Named)
	if !ok || named.Obj().Pkg() == nil {
		return nil
	}
	if b, ok := named.Underlying().(*types.Basic); !ok || b.Info()&(types.IsString|types.IsInteger) == 0 {
		return nil
	}
	var out []*types.Const
	scope := named.Obj().Pkg().Scope()
	for _, name := range scope.Names() {
		if c, ok := scope.Lookup(name).(*types.Const); ok && types.Identical(c.Type(), named) {
			out = append(out, c)
		}
	}
	if len(out) < 3 {
		return nil
	}
	slices.SortFunc(out, func(a, b *types.Const) int {
		x, y := fset.Position(a.Pos()), fset.Position(b.Pos())
		return cmp.Or(cmp.Compare(x.Filename, y.Filename), cmp.Compare(x.Offset, y.Offset))
	})
	return out
}

// constantsNear returns the constants of the module that go with the first one in n which names a
// state of o. They have its type and the start of its name, as StatusPaid has for StatusFailed.
func constantsNear(s *edit.Site, n ast.Node, o *finding.Overwrite) (list []*types.Const) {
	for id := range edit.All[*ast.Ident](n) {
		c, ok := s.Info.Uses[id].(*types.Const)
		if !ok || !s.Module.Declares(c) || !slices.Contains(o.Known, stringOf(c.Val())) {
			continue
		}
		prefix, ok := strings.CutSuffix(heuristic.Normalize(c.Name()), heuristic.Normalize(stringOf(c.Val())))
		for _, name := range c.Pkg().Scope().Names() {
			other, isConst := c.Pkg().Scope().Lookup(name).(*types.Const)
			if !ok || !isConst || !types.Identical(other.Type(), c.Type()) {
				continue
			}
			if heuristic.Normalize(name) == prefix+heuristic.Normalize(stringOf(other.Val())) && other.Exported() == c.Exported() {
				list = append(list, other)
			}
		}
		return list
	}
	return nil
}

// stringOf returns a constant, which may be nil, if it is a string. Otherwise it returns "".
func stringOf(value constant.Value) string {
	if value == nil || value.Kind() != constant.String {
		return ""
	}
	return constant.StringVal(value)
}
