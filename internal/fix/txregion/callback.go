package txregion

import (
	"errors"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
)

// This file chooses the code of a handler that becomes the callback of a transaction, which an error rolls back.

// Work describes what a handler writes for one message.
type Work struct {
	Write *edit.Site
	// Include holds the duplicate check and the record in the function of Write, if they
	// belong in the transaction. Exclude holds them if they must stay outside it.
	Include, Exclude []ast.Node
	// Releases are the statements that delete the record. A rollback may replace them.
	Releases []token.Position
}

// A Callback is an expression or consecutive statements that become a callback:
//
//	<before>Do(..., func(ctx) error { <first><nodes><last> })<after>
type Callback struct {
	edit.Span
	Nodes                      []ast.Node
	before, first, last, after string
	// blanks are the blank identifiers that the assignment around the region loses, or nil.
	blanks ast.Node
}

// Open inserts the start of the call, which ends before its last argument, and of the callback,
// whose parameter is named ctx.
func (g *Callback) Open(e *edit.Edits, s *edit.Site, call, ctx string) {
	if g.blanks != nil {
		e.Replace(g.blanks, "")
	}
	e.Before(g, s.Indented(g, g.before+call+"func("+ctx+" "+e.Import("context")+".Context) error {\n\t"+g.first))
}

// Close inserts the end of the callback and of the call.
func (g *Callback) Close(e *edit.Edits, s *edit.Site) {
	e.Behind(g, s.Indented(g, g.last+"\n})"+g.after))
}

// Callback returns the smallest region with all writes that the function makes for
// the message. If those cannot be moved, the call r.Write alone will do.
func (r Work) Callback(message *types.Var) (*Callback, error) {
	s := r.Write
	list, first, last := r.Statements(message)
	if list == nil {
		return nil, errors.New(message.Name() + " is declared in the statement of the write")
	}
	call := callRegion(s)
	isUndone := IsCompensated(s) || facts.AfterError(s).Causes(facts.WritesStore)
	if loop := s.Innermost(); loop != s.Function() && !edit.Declares(loop, message) || isUndone {
		call = nil
	}
	obstacle := r.checkEffects(s.Call)
	if call != nil {
		if obstacle = call.check(r, message); obstacle != nil {
			call = nil
		}
	}
	if call != nil && first == last {
		return call, nil
	}
	all, err := statementRegion(s, list[first:], last-first+1, message)
	if err == nil {
		err = all.check(r, message)
	} else if obstacle != nil {
		err = obstacle
	}
	if err != nil && call != nil {
		return call, nil
	}
	return all, err
}

// Statements returns the innermost block in the scope of the message that holds the
// included nodes and the writes beside them, and the range of those statements.
func (r Work) Statements(message *types.Var) (block []ast.Stmt, first, last int) {
	s := r.Write
	belongs := func(stmt ast.Stmt) bool {
		holds := func(n ast.Node) bool { return edit.Encloses(stmt, n) }
		return holds(s.Call) || slices.ContainsFunc(r.Include, holds) ||
			stmt.Pos() > message.Pos() && !slices.ContainsFunc(r.Exclude, holds) && facts.EffectsOf(s.Package, stmt).Any(facts.WritesStore|facts.Transacts)
	}
	inLoop := false
	for i := 1; s.Around[i] != s.Function() && !edit.Declares(s.Around[i-1], message); i++ {
		switch s.Around[i-1].(type) {
		case *ast.CaseClause, *ast.CommClause:
			continue // the other clauses do not run
		case *ast.ForStmt, *ast.RangeStmt:
			inLoop = true
		}
		list := edit.Statements(s.Around[i])
		from, to := slices.IndexFunc(list, belongs), len(list)-1
		for to > from && !belongs(list[to]) {
			to--
		}
		if from >= 0 && (block == nil || from < to || inLoop) {
			block, first, last, inLoop = list, from, to, false
		}
	}
	return block, first, last
}

// IsCompensated reports whether the failure of a later call causes a write. If that undoes the write of s,
// a claim that stays would keep the redelivery from repeating that write.
func IsCompensated(s *edit.Site) bool {
	return edit.Contains(&ast.BlockStmt{List: s.Behind()}, func(call *ast.CallExpr) bool {
		return edit.EndsInError(s.ResultsOf(call)) && facts.AfterError(s.Enclosing(call)).Causes(facts.WritesStore)
	})
}

// callRegion returns the call as a region, or nil unless exactly its error is used.
func callRegion(s *edit.Site) *Callback {
	r := &Callback{Span: edit.Span{From: s.Call.Pos(), To: s.Call.End()}, Nodes: []ast.Node{s.Call}, first: "return "}
	result := s.Info.TypeOf(s.Call)
	switch parent := s.Around[1].(type) {
	case *ast.GoStmt, *ast.DeferStmt, *ast.ExprStmt: // a failed commit would go unnoticed
		return nil
	case *ast.SelectorExpr: // the Error field of gorm
		r.To, result = parent.End(), s.Info.TypeOf(parent)
	case *ast.AssignStmt:
		tuple, ok := result.(*types.Tuple)
		n := len(parent.Lhs) - 1
		if s.Source(parent.Lhs[n]) == "_" {
			return nil
		}
		if ok && edit.AllBlank(parent.Lhs[:n]...) {
			r.blanks, result = edit.Span{From: parent.Pos(), To: parent.Lhs[n].Pos()}, tuple.At(n).Type()
			r.first, r.last = strings.Repeat("_, ", n)+"err := ", "\n\treturn err"
		}
	}
	if !edit.IsError(result) || slices.ContainsFunc(outputs(s, s.Call), func(v types.Object) bool { return needsLater(s, v, s.Call.End()) }) {
		return nil
	}
	return r
}

// outputs returns the variables that n declares, assigns or passes by address.
func outputs(s *edit.Site, n ast.Node) []types.Object {
	var out []types.Object
	add := func(x ast.Expr) {
		if v, ok := s.Info.ObjectOf(edit.Root(x)).(*types.Var); ok {
			out = append(out, v)
		}
	}
	for n := range ast.Preorder(n) {
		switch n := n.(type) {
		case *ast.Ident:
			if s.Info.Defs[n] != nil {
				out = append(out, s.Info.Defs[n])
			}
		case *ast.AssignStmt:
			for _, x := range n.Lhs {
				add(x)
			}
		case *ast.IncDecStmt:
			add(n.X)
		case *ast.UnaryExpr:
			if n.Op == token.AND {
				add(n.X)
			}
		}
	}
	return out
}

// needsLater reports whether code after pos uses v, other than to log it.
func needsLater(s *edit.Site, v types.Object, pos token.Pos) bool {
	used := false
	ast.Inspect(s.Body(), func(n ast.Node) bool {
		id, _ := n.(*ast.Ident)
		used = used || id != nil && id.Pos() >= pos && s.Info.Uses[id] == v
		stmt, _ := n.(ast.Stmt)
		return !s.Tells(stmt)
	})
	return used && !edit.IsError(v.Type())
}

// statementRegion returns a region with at least the first n statements of list. It
// grows until the rest of the function does not depend on it.
func statementRegion(s *edit.Site, list []ast.Stmt, n int, message *types.Var) (*Callback, error) {
	if results := s.Results(); results.Len() != 1 || !edit.IsError(results.At(0).Type()) {
		return nil, errors.New("the function's results for a duplicate are unknown")
	}
	if facts.WatchedErrors(s) != nil {
		return nil, errors.New("the function reports failures through a variable, which would miss a failed commit")
	}
	for n < len(list) && !isSeparable(s, list[:n]) {
		n++
	}
	if n == len(list)-1 && s.Source(list[n]) == "return nil" {
		n++
	}
	list = list[:n]
	r := &Callback{Span: edit.SpanOf(list), before: "return "}
	if edit.FinalReturn(list) == nil {
		if !isSeparable(s, list) {
			return nil, errors.New("the rest of the function depends on the outcome of the writes")
		}
		r.before, r.last, r.after = "if err := ", "\n\treturn nil", "; err != nil {\n\treturn err\n}"
		if err := s.Object("err", r.To); err != nil && s.UsedBehind(s.Body(), err, r.To) {
			r.before, r.after = "err = ", "\nif err != nil {\n\treturn err\n}"
			if edit.Declares(r, err) {
				r.before = "err := "
			}
		}
	}
	for _, stmt := range list {
		r.Nodes = append(r.Nodes, stmt)
		for x := range ast.Preorder(stmt) {
			switch x.(type) {
			case *ast.GoStmt, *ast.SendStmt:
				return nil, errors.New("a goroutine or a channel send would run before the commit")
			case *ast.DeferStmt:
				if !s.ReturnsError() || facts.EffectsOf(s.Package, x) != facts.Transacts {
					return nil, errors.New("a deferred call would run before the commit")
				}
			}
		}
	}
	return r, CheckDecoded(s, message, list)
}

// isSeparable reports whether the statements end the function, or else return only
// errors and compute nothing that is used after them.
func isSeparable(s *edit.Site, list []ast.Stmt) bool {
	if edit.FinalReturn(list) != nil {
		return true
	}
	span := edit.SpanOf(list)
	check, _ := list[len(list)-1].(*ast.IfStmt)
	isNeeded := func(v types.Object) bool {
		isNil := v.Name() == "err" && check != nil && s.Source(check.Cond) == "err != nil" && edit.FinalReturn(check.Body.List) != nil
		return !isNil && s.UsedBehind(s.Body(), v, span.To)
	}
	return !slices.ContainsFunc(list, func(stmt ast.Stmt) bool {
		return facts.SuccessfulReturns(s, stmt) > 0 || slices.ContainsFunc(outputs(s, stmt), isNeeded)
	})
}

// check declines unless the region holds the right nodes and can run in a transaction.
func (g *Callback) check(r Work, message *types.Var) error {
	inside := func(n ast.Node) bool { return edit.Encloses(g, n) }
	switch s := r.Write; {
	case slices.ContainsFunc(r.Exclude, inside), slices.ContainsFunc(r.Include, func(n ast.Node) bool { return !inside(n) }):
		return errors.New("the writes cannot be separated from the code around them")
	case facts.MayBeInTx(s) && !facts.EffectsOf(s.Package, edit.Span{From: g.From, To: s.Call.Pos()}).Any(facts.Transacts):
		return errors.New("the fix cannot record the message in the transaction that may already be open at " + s.CalleeName(s.Call))
	}
	if err := r.checkEffects(g); err != nil {
		return err
	}
	for _, n := range g.Nodes {
		if v := sharedValue(r.Write, n, g.To, message); v != nil {
			return errors.New(v.Name() + " is passed on after the write, and for a duplicate it would not match the stored row")
		}
		if err := r.checkErrors(n); err != nil {
			return err
		}
	}
	return nil
}

// sharedValue returns a variable that the function computes, n uses, and later effects may
// use too, or nil. It may hold a generated key, or get one from the write.
func sharedValue(s *edit.Site, n ast.Node, end token.Pos, message *types.Var) *types.Var {
	rest := slices.DeleteFunc(s.Behind(), func(stmt ast.Stmt) bool { return stmt.Pos() < end })
	if s.Results().Len() < 2 && !slices.ContainsFunc(rest, func(stmt ast.Stmt) bool {
		return facts.EffectsOf(s.Package, stmt).Any(facts.WritesStore | facts.Publishes | facts.CallsOut)
	}) {
		return nil
	}
	for _, v := range s.Vars(n.Pos()) {
		values := origin.Assignments(s.Module, v)
		switch {
		case len(values) == 0, values[0].Out, values[0].Expr == nil, edit.Plain(values[0].Expr): // the function does not compute it
		case v == message, edit.IsContext(v.Type()): // neither holds a generated key
		case s.UsedBehind(n, v, n.Pos()) && needsLater(s, v, end):
			return v
		}
	}
	return nil
}

func (r Work) checkEffects(n ast.Node) error {
	switch effects := facts.EffectsOf(r.Write.Package, n); {
	case effects.Any(facts.Settles):
		return errors.New("the message would be settled before the commit")
	case effects.Any(facts.Publishes):
		return errors.New("the statements that the fix would wrap include a publish, which would run before the commit")
	}
	return nil
}

// CheckDecoded declines if the statements declare, assign or decode the message.
func CheckDecoded(s *edit.Site, message *types.Var, list []ast.Stmt) error {
	for _, stmt := range list {
		decodes := (edit.Mentions(stmt, "Unmarshal") || edit.Mentions(stmt, "Decode")) && message.Kind() != types.ParamVar && s.UsedBehind(stmt, message, stmt.Pos())
		if decodes || slices.Contains(outputs(s, stmt), types.Object(message)) {
			return errors.New(message.Name() + " is assigned after the transaction is first used")
		}
	}
	return nil
}
