package main

import (
	"go/ast"
	"go/types"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// breakTransaction takes a write out of the transaction of an outbox or inbox.
func (f *function) breakTransaction() {
	if f.atomicFor == "" {
		return
	}
	for _, s := range f.steps() {
		matters := s.does(changes|storesEvent) || s.does(claims) && f.atomicFor == duplicates
		if !matters || f.isUnpaired(s) {
			continue
		}
		fam := f.atomicFor
		if s.does(storesEvent) && !s.does(changes) {
			fam = producer
		}
		for _, e := range f.poolEdits(s) {
			f.propose(fam, "pool-for-tx", s, e)
			f.movePastCommit(fam, s, e)
		}
		for _, e := range f.contextEdits(s) {
			f.propose(fam, "outer-context", s, e)
			f.movePastCommit(fam, s, e)
		}
		if f.separatesProtection(s) {
			f.splitExplicit(fam, s)
			f.splitBody(fam, s)
		}
		// In PostgreSQL a failed statement aborts the transaction anyway.
		if s.does(storesEvent) && s.check != nil && s.returnedError() != nil && !f.usesPostgres() {
			f.propose(producer, "outbox-error-dropped", s, f.span(s.check.Body).replace("{\n"+s.logError()+"}"))
		}
	}
}

// isUnpaired reports whether f writes its outbox row or claim only on paths without s.
func (f *function) isUnpaired(s step) bool {
	onPath := f.effectsBefore(s) | f.effectsOf(s.CallExpr) | f.effectsAfter(s)
	return f.effects.has(storesEvent|claims) && !onPath.has(storesEvent|claims)
}

var postgresDriver = regexp.MustCompile(`jackc/pgx|lib/pq|pgdriver|go-pg`)

func (p *program) usesPostgres() bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(p.loaded.Imports)), postgresDriver.MatchString)
}

// holdsTx reports whether obj is a variable for the transaction, or for something bound to it.
func (f *function) holdsTx(obj types.Object) bool {
	v, ok := obj.(*types.Var)
	switch {
	case !ok || v.IsField() || isError(v.Type()):
		return false
	case isTx(v.Type()), v.Name() == "tx":
		return true
	case f.isTxBody() && contains(f.literal.Type, v.Pos()):
		// Beside a handle, a context is only a context.
		return !isContext(v.Type()) || f.signature.Params().Len() == 1
	case len(f.values[v]) != 1:
		return false
	}
	c := f.callOf(f.values[v][0])
	if c == nil || f.effectsOf(c.CallExpr).has(reads|writes) {
		return false
	}
	return c.effects().has(begins) || slices.ContainsFunc(c.Args, func(arg ast.Expr) bool { return isTx(f.typeOf(arg)) })
}

// poolEdits returns alternative edits that make s use the pool.
func (f *function) poolEdits(s step) (edits []edit) {
	for _, c := range find[*ast.CallExpr](s.CallExpr) {
		// repo.WithTx(tx) becomes repo.
		sel, ok := c.Fun.(*ast.SelectorExpr)
		if ok && c != s.CallExpr && len(c.Args) == 1 && isTx(f.typeOf(c.Args[0])) {
			edits = append(edits, f.between(sel.X.End(), c.End()).remove())
		}
	}
	for _, id := range find[*ast.Ident](s.CallExpr) {
		t := f.typeOf(id)
		if !f.holdsTx(f.objects[id]) || isContext(t) {
			continue
		}
		fits := func(u types.Type) bool { return !isTx(u) && types.Identical(t, u) || poolType.MatchString(typeName(u)) }
		for _, pool := range f.valuesInScope(id, fits) {
			edits = append(edits, f.span(id).replace(pool))
		}
	}
	return edits
}

// contextEdits returns alternative edits that give s a context without the transaction.
func (f *function) contextEdits(s step) (edits []edit) {
	for _, id := range find[*ast.Ident](s.CallExpr) {
		if isContext(f.typeOf(id)) && f.holdsTx(f.objects[id]) {
			for _, outer := range append(f.valuesInScope(id, isContext), "context.Background()") {
				edits = append(edits, f.span(id).replace(outer))
			}
		}
	}
	return edits
}

// valuesInScope spells the variables visible at id, and their fields, that fit and hold no transaction.
func (f *function) valuesInScope(id *ast.Ident, fits func(types.Type) bool) (found []string) {
	const maxFields = 2
	var visit func(expr string, t types.Type)
	visit = func(expr string, t types.Type) {
		if fits(t) {
			found = append(found, expr)
		} else if s, ok := deref(t).Underlying().(*types.Struct); ok && strings.Count(expr, ".") < maxFields {
			for field := range s.Fields() {
				if field.Exported() || field.Pkg() == f.pkg.Types {
					visit(expr+"."+field.Name(), field.Type())
				}
			}
		}
	}
	inner := f.pkg.Types.Scope().Innermost(id.Pos())
	for scope := inner; scope != nil; scope = scope.Parent() {
		for _, name := range scope.Names() {
			_, obj := inner.LookupParent(name, id.Pos())
			if v, ok := obj.(*types.Var); ok && !f.holdsTx(v) && !contains(f.body, v.Pos()) {
				visit(name, v.Type())
			}
		}
	}
	return found
}

// movePastCommit moves s behind the commit, with an edit that detaches it from the transaction.
func (f *function) movePastCommit(fam family, s step, detach edit) {
	owner, ends := f, filter(f.steps(), func(c step) bool { return c.does(commits) && c.Pos() > s.End() })
	if f.isTxBody() {
		owner, ends = f.outer, filter(f.outer.steps(), func(c step) bool { return c.call == f.passedTo })
	}
	if len(ends) == 0 || s.hasResult() || !slices.Contains(f.body.List, s.stmt) {
		return
	}
	commit, call := ends[len(ends)-1], f.span(s)
	moved := f.textAt(span{call.File, call.Start, detach.Start}) + detach.Text + f.textAt(span{call.File, detach.End, call.End})
	moved = owner.orReturn(moved)
	if results, ok := f.typeOf(s.CallExpr).(*types.Tuple); ok && results.Len() == 2 {
		moved = strings.Replace(moved, "err :=", "_, err :=", 1)
	}
	edits := []edit{s.remove(), commit.extent().append("\n" + moved)}
	if is[*ast.ReturnStmt](commit.stmt) {
		start := f.between(commit.stmt.Pos(), commit.Pos())
		head, tail, _ := strings.Cut(owner.orReturn("@"), "@")
		edits = []edit{s.remove(), start.replace(head), commit.extent().append(tail + moved + f.textAt(start) + "nil")}
	} else if commit.check == nil {
		return
	}
	f.propose(fam, "moved-past-commit", s, edits...)
}

// separatesProtection reports whether a commit above s parts the change from its outbox row or claim.
func (f *function) separatesProtection(s step) bool {
	record := storesEvent
	if f.atomicFor == duplicates {
		record = claims
	}
	before := f.effectsBefore(s.stmt)
	if s.does(changes) {
		hasOwnEvent := record == storesEvent && (s.does(record) || f.effectsAfter(s).has(record))
		return before.has(record) && !hasOwnEvent
	}
	return before.has(changes) && s.does(record)
}

// splitExplicit commits above s and begins another transaction.
func (f *function) splitExplicit(fam family, s step) {
	begin, ok := f.begin()
	ends := filter(f.steps(), func(c step) bool { return c.direct == commits && c.Pos() > s.End() })
	if !ok || len(ends) == 0 || begin.Pos() > s.Pos() {
		return
	}
	text := f.orReturn(f.text(ends[0])) + strings.Replace(f.textAt(begin.extent()), ":=", "=", 1) + "\n"
	// Repeat the deferred rollback, and bind the handles to the new transaction.
	for _, stmt := range filter(f.body.List, func(stmt ast.Stmt) bool { return begin.End() < stmt.Pos() && stmt.End() < s.Pos() }) {
		switch stmt := stmt.(type) {
		case *ast.DeferStmt:
			if f.calls[stmt.Call].name() == "Rollback" {
				text += f.text(stmt) + "\n"
			}
		case *ast.AssignStmt:
			if f.holdsTx(f.objects[lastName(stmt.Lhs[0])]) {
				text += strings.Replace(f.text(stmt), ":=", "=", 1) + "\n"
			}
		}
	}
	f.propose(fam, "tx-split", s, s.extent().prepend(text))
}

// splitBody runs the statements above s in a transaction of their own.
func (f *function) splitBody(fam family, s step) {
	if !f.isTxBody() || !slices.Contains(f.body.List, s.stmt) {
		return
	}
	for _, run := range f.outer.steps() {
		if run.call == f.passedTo {
			first := f.textAt(f.between(run.Pos(), s.stmt.Pos())) + "return nil\n" + f.textAt(f.between(f.body.Rbrace, run.End()))
			f.propose(fam, "tx-split", s, run.extent().prepend(f.outer.orReturn(first)), f.between(f.body.List[0].Pos(), s.stmt.Pos()).remove())
		}
	}
}
