package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
)

var (
	versionName = regexp.MustCompile(`(?i)version|revision|seq|timestamp|last_?(updated|modified)|(updated|occurred|event|modified|observed)_?(at|time)`)
	seenName    = regexp.MustCompile(`(?i)^(is)?(exists|already\w*|processed|seen|dup\w*)$`)
	stateTest   = regexp.MustCompile(`\.\w*(Status|State)(\(\))? [!=]= [^n]|Transition\w*\(|Is(Terminal|Final)\w*\(`)
	reversed    = map[string]string{
		"<": ">", "<=": ">=", ">": "<", ">=": "<=", "Before": "After", "After": "Before",
		`"$lt"`: `"$gt"`, `"$lte"`: `"$gte"`,
	}
)

// breakChecks removes or reverses a test in Go that keeps a duplicate or late message from a write.
func (f *function) breakChecks() {
	if !f.consumes {
		return
	}
	dedupes := f.duplicateChecks()
	for _, check := range dedupes {
		// A later claim in the same transaction would still reject the duplicate.
		claimsLater := f.effectsWhere(func(c *call) bool { return !c.effects().has(changes) && f.precedes(check, c) }).has(claims)
		if f.atomicFor != duplicates || !claimsLater {
			f.propose(duplicates, "claim-result-dropped", check, f.removeCheck(check))
		}
		f.propose(duplicates, "claim-check-reversed", check, f.span(check.Cond).replace(f.negate(check.Cond)))
	}
	for _, check := range f.earlyExits() {
		if slices.Contains(dedupes, check) || !f.effectsAfter(check).has(updates) || !f.origins(check.Cond).has(reads) {
			continue
		}
		if op, ok := f.versionComparison(check.Cond); ok {
			f.propose(ordering, "version-check-removed", check, f.removeCheck(check))
			f.propose(ordering, "version-check-reversed", check, op.replace(reversed[f.textAt(op)]))
		} else if stateTest.MatchString(f.text(check.Cond)) {
			f.propose(ordering, "state-check-removed", check, f.removeCheck(check))
		}
	}
	for _, check := range find[*ast.IfStmt](f.body) { // if the message is newer, write
		if op, ok := f.versionComparison(check.Cond); ok && f.effectsOf(check.Body).has(updates) && f.origins(check.Cond).has(reads) {
			f.propose(ordering, "version-check-removed", check, f.span(check).replace(f.text(check.Body)))
			f.propose(ordering, "version-check-reversed", check, op.replace(reversed[f.textAt(op)]))
		}
	}
	f.ignoreRowCount()
}

// earlyExits returns the if statements that skip the rest of f for a reason other than an error.
func (f *function) earlyExits() []*ast.IfStmt {
	return filter(find[*ast.IfStmt](f.body), func(stmt *ast.IfStmt) bool {
		testsError := slices.ContainsFunc(find[ast.Expr](stmt.Cond), func(e ast.Expr) bool { return isError(f.typeOf(e)) })
		return !testsError && stmt.Else == nil && exit(stmt.Body) != nil && !f.effectsOf(stmt.Body).has(changes)
	})
}

// duplicateChecks returns the early exits that test the result of a claim or lookup before a write.
func (f *function) duplicateChecks() (checks []*ast.IfStmt) {
	for _, check := range f.earlyExits() {
		origins := f.origins(check.Cond)
		findsRow := origins.has(reads) && seenName.MatchString(f.text(check.Cond))
		asksInbox := origins.has(claims|looksUp) && !origins.has(updates)
		if (findsRow || asksInbox) && f.effectsAfter(check).has(changes|storesEvent) {
			checks = append(checks, check)
		}
	}
	return checks
}

// origins returns the effects of the nearest calls from which the local values in e derive.
func (f *function) origins(e ast.Expr) effects {
	found := f.effectsOf(e)
	if found != 0 {
		return found
	}
	for _, id := range find[*ast.Ident](e) {
		if value := f.definition(id); value != nil && contains(f.body, value.Pos()) && value.End() <= e.Pos() {
			found |= f.origins(value)
		}
		for _, c := range f.ownCalls {
			if c.End() <= e.Pos() && c.scansInto(f.objects[id]) {
				found |= f.effectsOf(c.CallExpr)
			}
		}
	}
	return found
}

func (c *call) scansInto(v types.Object) bool {
	return slices.ContainsFunc(c.Args, func(arg ast.Expr) bool {
		addr, ok := arg.(*ast.UnaryExpr)
		return ok && addr.Op == token.AND && v != nil && c.in.objects[lastName(addr.X)] == v
	})
}

// removeCheck deletes an if statement, but keeps the calls in its header.
func (f *function) removeCheck(check *ast.IfStmt) edit {
	if c := f.callOf(check.Init); c != nil {
		return f.span(check).replace(f.text(c))
	}
	if f.effectsOf(check.Cond) != 0 {
		return f.span(check).replace("_ = " + f.text(check.Cond))
	}
	return f.span(check).remove()
}

func (f *function) negate(cond ast.Expr) string {
	if not, ok := cond.(*ast.UnaryExpr); ok && not.Op == token.NOT {
		return f.text(not.X)
	}
	if is[*ast.Ident](cond) {
		return "!" + f.text(cond)
	}
	return "!(" + f.text(cond) + ")"
}

// versionComparison returns the operator or method in cond that orders two versions or times.
func (f *function) versionComparison(cond ast.Expr) (span, bool) {
	isVersion := func(e ast.Expr) bool { return f.pkg.Info.Types[e].Value == nil && versionName.MatchString(f.text(e)) }
	for _, e := range find[*ast.BinaryExpr](cond) {
		if op := e.Op.String(); reversed[op] != "" && isVersion(e.X) && isVersion(e.Y) {
			return f.between(e.OpPos, e.OpPos).slice(0, len(op)), true
		}
	}
	for _, c := range find[*ast.CallExpr](cond) {
		if name := lastName(c.Fun); reversed[name.String()] != "" && len(c.Args) == 1 && isVersion(c.Fun) && isVersion(c.Args[0]) {
			return f.span(name), true
		}
	}
	return span{}, false
}

// ifOneRow gives the value of each usual test of a row count when the row was inserted.
var ifOneRow = map[string]string{"> 0": "true", "== 1": "true", "!= 0": "true", "== 0": "false"}

// ignoreRowCount makes a function that returns the outcome of a claim always report a first delivery.
func (f *function) ignoreRowCount() {
	if !slices.ContainsFunc(f.callers, func(g *function) bool { return g.duplicateChecks() != nil }) {
		return
	}
	for _, ret := range find[*ast.ReturnStmt](f.body) {
		for _, test := range find[*ast.BinaryExpr](ret) {
			if value := ifOneRow[test.Op.String()+" "+f.text(test.Y)]; value != "" && f.origins(test).has(claims) {
				f.propose(duplicates, "row-count-dropped", test, f.span(test).replace(value))
			}
		}
	}
}
