package claim

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// An errorCheck examines the error handling of a callback of Do and of its callees. Do
// changes two things for them: the statements of a duplicate fail, and a returned error
// rolls all writes back.
type errorCheck struct {
	releases []token.Position
	seen     map[ast.Node]bool
}

func (c *errorCheck) check(f *edit.File, n ast.Node) []finding.Fix {
	branches := errorBranches(f, n)
	for _, branch := range branches {
		if declined := c.checkKeptWrites(f, branch); declined != nil {
			return declined
		}
	}
	for call := range edit.All[*ast.CallExpr](n) {
		name, effects := f.CalleeName(call), facts.EffectsOf(f.Package, call)
		if (effects.Any(facts.CallsOut|facts.Publishes) || endsProcess(name)) && slices.ContainsFunc(branches, func(b *ast.BlockStmt) bool { return edit.Encloses(b, call) }) {
			return fix.Decline(name+" runs after an error, and would also run for a duplicate", "return the error, and handle it in the caller")
		}
		if effects == 0 && !slices.ContainsFunc(call.Args, f.MentionsError) {
			continue
		}
		for _, callee := range facts.Callees(f.Package, call) {
			if !c.seen[callee.Node] {
				c.seen[callee.Node] = true
				if declined := c.check(callee.File, callee.Node); declined != nil {
					return declined
				}
			}
		}
	}
	return nil
}

func endsProcess(callee string) bool {
	name := strings.ToLower(callee[strings.LastIndexByte(callee, '.')+1:])
	return strings.HasPrefix(name, "fatal") || strings.HasPrefix(name, "panic") || callee == "os.Exit"
}

// errorBranches returns the bodies of the if statements in n that test an error.
func errorBranches(f *edit.File, n ast.Node) []*ast.BlockStmt {
	var out []*ast.BlockStmt
	for check := range edit.All[*ast.IfStmt](n) {
		if f.MentionsError(check.Cond) {
			out = append(out, check.Body)
		}
	}
	return out
}

// checkKeptWrites declines if an error branch shows that writes are meant to outlast the
// error: it stores the failure, or saves the error and goes on with the other items.
func (c *errorCheck) checkKeptWrites(f *edit.File, branch *ast.BlockStmt) []finding.Fix {
	ret := edit.FinalReturn(branch.List)
	fails := ret != nil && len(ret.Results) > 0 && !f.Info.Types[edit.Final(ret.Results)].IsNil()
	at := f.Enclosing(branch)
	inBatch := ret == nil && at.Innermost() != at.Function() && facts.EffectsOf(f.Package, at.Innermost()).Any(facts.WritesStore)
	for _, stmt := range branch.List {
		assign, _ := stmt.(*ast.AssignStmt)
		_, returns := stmt.(*ast.ReturnStmt)
		_, counts := stmt.(*ast.IncDecStmt)
		switch {
		case fails && !returns && facts.EffectsOf(f.Package, stmt).Any(facts.WritesStore) && !c.isRelease(f, stmt):
			return fix.Decline("an error path writes, and that write would be rolled back", "make that write in the caller, or remove it if a rollback replaces it")
		case inBatch && (counts || assign != nil && assign.Tok != token.DEFINE):
			return fix.Decline("a loop goes on after an item fails, and that error would roll back the other items", "claim each item in its own transaction, with an ID that includes the item")
		}
	}
	return nil
}

// isRelease reports whether stmt or a function that it calls deletes the code's own claim.
func (c *errorCheck) isRelease(f *edit.File, stmt ast.Stmt) bool {
	return slices.ContainsFunc(c.releases, func(pos token.Position) bool {
		release := f.CallAt(pos)
		holdsRelease := func(fn *edit.Func) bool { return fn.Node == release.Function() }
		return release != nil && edit.Contains(stmt, func(call *ast.CallExpr) bool {
			return call == release.Call || slices.ContainsFunc(facts.Callees(f.Package, call), holdsRelease)
		})
	})
}
