package facts

import (
	"go/ast"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

// A Handling is what the code does with the error of a call: it tests it, returns it or discards it.
type Handling struct {
	Call *ast.CallExpr
	// Stmt makes the call. It is If if the call is in its header.
	Stmt ast.Stmt
	// Made assigns the results, and Err then denotes the error. Both are nil if there is no variable.
	Made *ast.AssignStmt
	Err  ast.Expr

	// If tests the error, or is nil. OnError and OnSuccess are its branches, either of which may be nil.
	If                 *ast.IfStmt
	OnError, OnSuccess *ast.BlockStmt
	// Narrowed reports whether OnError runs only for some errors, as with err != nil && retry.
	Narrowed bool
	// Widened reports whether OnError also runs without an error, as with err != nil || row == nil.
	Widened bool
	// Return returns the error untested, or is nil.
	Return *ast.ReturnStmt
	// Distant reports whether the call ends a branch, and If or Return follows all branches.
	Distant bool
	// Between holds the code that runs after the call and before If, such as cancel() or a test
	// for one kind of error.
	Between []ast.Stmt
}

// Discards reports whether the code ignores the error.
func (h *Handling) Discards() bool { return h.If == nil && h.Return == nil }

// Stmts returns the statement of the call and, if it is another, the one that uses the error.
// They are in different blocks if h is Distant, and need not be adjacent otherwise.
func (h *Handling) Stmts() []ast.Stmt {
	switch {
	case h.If != nil && h.Stmt != h.If:
		return []ast.Stmt{h.Stmt, h.If}
	case h.Return != nil && h.Stmt != h.Return:
		return []ast.Stmt{h.Stmt, h.Return}
	}
	return []ast.Stmt{h.Stmt}
}

// End returns the return, continue or break that ends OnError, or nil.
func (h *Handling) End() ast.Stmt {
	if h.OnError == nil || !edit.IsExit(edit.Final(h.OnError.List)) {
		return nil
	}
	return edit.Final(h.OnError.List)
}

// Returns reports whether OnError ends with a return.
func (h *Handling) Returns() bool { return edit.Is[*ast.ReturnStmt](h.End()) }

// isPlainCheck reports whether h, which may be nil, is `if err != nil` right after the call, with a
// branch that has no control flow before its end. A fix can move or copy such a check.
func (h *Handling) isPlainCheck() bool {
	switch {
	case h == nil || h.If == nil || h.OnError != h.If.Body:
		return false
	case h.Narrowed, h.Distant, !edit.Is[*ast.Ident](h.Err):
		return false
	}
	branches := func(stmt ast.Stmt) bool { return stmt != h.End() && !edit.IsSimpleStmt(stmt) }
	return len(h.OnError.List) > 0 && !slices.ContainsFunc(h.OnError.List, branches)
}

// PlainCheck returns the handling of the call if it is a plain error check without an else branch, or nil.
func PlainCheck(s *edit.Site) *Handling {
	if h := HandlingOf(s); h.isPlainCheck() && h.If.Else == nil {
		return h
	}
	return nil
}

// CheckOrTell is like PlainCheck, but allows an else branch that logs the success.
func CheckOrTell(s *edit.Site) *Handling {
	if h := HandlingOf(s); h.isPlainCheck() && h.End() == nil && s.OnlyTells(h.If.Else) {
		return h
	}
	return PlainCheck(s)
}

// CheckAt returns the plain check that list[i] makes of a call in it or in list[i-1], or nil.
func CheckAt(f *edit.File, list []ast.Stmt, i int) *Handling {
	for _, stmt := range list[max(i-1, 0) : i+1] {
		for call := range edit.Own[*ast.CallExpr](stmt) {
			if h := PlainCheck(f.Enclosing(call)); h != nil && h.If == list[i] {
				return h
			}
		}
	}
	return nil
}

// HandlingOf describes how the error of the call is used, or returns nil if that is more involved.
// The error may also be the field Error of the result, as with gorm. A call without an error
// counts as discarding it.
func HandlingOf(s *edit.Site) *Handling {
	if h := WideHandling(s); h != nil && !h.Widened && h.Between == nil {
		return h
	}
	return nil
}

// WideHandling is like [HandlingOf], for a fix that allows for [Handling.Widened] and [Handling.Between].
func WideHandling(s *edit.Site) *Handling {
	list, i := s.Block()
	if list == nil {
		return nil
	}
	h := &Handling{Call: s.Call, Stmt: list[i]}
	parent := s.Around[1]
	if field, ok := parent.(*ast.SelectorExpr); ok && edit.IsError(s.Info.TypeOf(field)) {
		parent = s.Around[2]
	}
	switch parent := parent.(type) {
	case *ast.ExprStmt:
		if parent == h.Stmt {
			return h
		}
	case *ast.ReturnStmt:
		if h.Return = parent; edit.Encloses(edit.Final(parent.Results), s.Call) {
			return h
		}
	case *ast.AssignStmt:
		if h.Made = parent; len(parent.Rhs) == 1 && findUse(s, h) {
			return h
		}
	}
	return nil
}

// findUse completes h with the statement that uses the error that h.Made assigns.
func findUse(s *edit.Site, h *Handling) bool {
	last := edit.Final(h.Made.Lhs)
	if edit.AllBlank(last) {
		return h.Made == h.Stmt
	}
	name := s.Source(last)
	if !edit.IsError(s.Info.TypeOf(last)) {
		name += ".Error"
	}
	next := h.Stmt
	if h.Made == h.Stmt {
		next, h.Distant = following(s)
	}
	switch next := next.(type) {
	case *ast.ReturnStmt:
		h.Return, h.Err = next, edit.Final(next.Results)
		return h.Err != nil && s.Source(h.Err) == name
	case *ast.IfStmt:
		if test := *h; (next.Init == nil || next.Init == h.Made) && readTest(s, &test, next, name) {
			*h = test
			return true
		}
	}
	return !h.Distant && findLaterTest(s, h, name)
}

// findLaterTest completes h with a test of the error that other code precedes in the same block.
func findLaterTest(s *edit.Site, h *Handling, name string) bool {
	list, i := s.Block()
	if h.Made == h.Stmt {
		i++
	}
	err := edit.Root(edit.Final(h.Made.Lhs))
	for _, stmt := range list[i:] {
		test, isTest := stmt.(*ast.IfStmt)
		if !isTest && (!edit.IsSimpleStmt(stmt) && !edit.Is[*ast.DeferStmt](stmt) || EffectsOf(s.Package, stmt) != 0 || !s.Keeps([]ast.Stmt{stmt}, err)) {
			return false
		}
		for ; test != nil; test, _ = test.Else.(*ast.IfStmt) {
			if err == nil || test.Init != nil && test.Init != h.Made || !edit.Mentions(test.Cond, err.Name) {
				return false
			}
			if later := *h; readTest(s, &later, test, name) {
				*h = later
				return h.OnError == test.Body
			}
			if edit.Is[*ast.BlockStmt](test.Else) || !s.Keeps(test.Body.List, err) {
				return false
			}
			h.Between = append(h.Between, test)
		}
		if stmt == h.Stmt { // the variable ends with its if statement
			return false
		}
		if !isTest {
			h.Between = append(h.Between, stmt)
		}
	}
	return false
}

// following returns the statement that runs after that of the call, or nil. It is distant if it
// follows the if or switch in which the call ends a branch.
func following(s *edit.Site) (next ast.Stmt, distant bool) {
	behind := s.Behind()
	if len(behind) == 0 {
		return nil, false
	}
	list, i := s.Block()
	return behind[0], i == len(list)-1
}

// readTest completes h with an if statement, and reports whether that compares name with nil.
func readTest(s *edit.Site, h *Handling, test *ast.IfStmt, name string) bool {
	cond, ok := test.Cond.(*ast.BinaryExpr)
	for ok && cond.Op == token.LOR {
		h.Widened = true
		cond, ok = cond.X.(*ast.BinaryExpr)
	}
	for ok && cond.Op == token.LAND {
		h.Narrowed = true
		cond, ok = cond.X.(*ast.BinaryExpr)
	}
	otherwise, isBlock := test.Else.(*ast.BlockStmt)
	if !ok || s.Source(cond.X) != name || !s.Info.Types[cond.Y].IsNil() {
		return false
	}
	h.If, h.Err = test, cond.X
	if cond.Op == token.NEQ {
		h.OnError, h.OnSuccess = test.Body, otherwise
		return !h.Widened || !h.Narrowed
	}
	h.OnError, h.OnSuccess = otherwise, test.Body
	h.Narrowed, h.Widened = h.Widened, h.Narrowed // the condition is that of the success
	return !h.Narrowed && (isBlock || test.Else == nil)
}

// IsGormResult reports whether the call has its error in the field Error of its result.
func IsGormResult(s *edit.Site) bool {
	return edit.TypeName(s.Info.TypeOf(s.Call)) == "gorm.io/gorm.DB"
}

// OuterCalls returns the sites of the calls in root that have one of the effects and are not part
// of another such call. It does not enter function literals.
func OuterCalls(f *edit.File, root ast.Node, effects Effects) (sites []*edit.Site) {
	ast.Inspect(root, func(n ast.Node) bool {
		call, isCall := n.(*ast.CallExpr)
		if isCall && EffectsOf(f.Package, call).Any(effects) {
			sites = append(sites, f.Enclosing(call))
		}
		return !isCall && !edit.Is[*ast.FuncLit](n)
	})
	return sites
}
