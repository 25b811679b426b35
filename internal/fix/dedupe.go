package fix

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// ConsumerQueries is the part of [Program] that only the fixes for handlers use.
type ConsumerQueries interface {
	// Table returns a table of the migrations, or nil if it is not fully known.
	Table(name string) *sqltext.Table
	// ProducerWithoutID returns a place that builds a message of the given type, if the module
	// never sets the ID of one.
	ProducerWithoutID(catalog.MessageType) (token.Position, bool)
	// LacksDeadLetters reports whether the module declares the queue of the messages that reach
	// the first call in a source range, and gives it no place for those that fail.
	LacksDeadLetters(from, to token.Position) bool
	// HandlerCalls returns the calls through which handlers enter the function of the
	// first call in a source range, and whether none of them can run another function.
	HandlerCalls(from, to token.Position) (calls []token.Position, exclusive bool)
}

// HandlerCalls is like [ConsumerQueries.HandlerCalls] for the site's function. The calls
// are not exclusive if one of them cannot be edited.
func (s *Site) HandlerCalls() (calls []*Site, exclusive bool) {
	positions, exclusive := s.Program.HandlerCalls(s.Fset.Position(s.Call.Pos()), s.Fset.Position(s.Call.End()))
	for _, pos := range positions {
		if call := s.CallAt(pos); call != nil {
			calls = append(calls, call)
		}
	}
	return calls, exclusive && len(calls) == len(positions)
}

// CallAt returns the call at a position in any editable package, or nil. For a chain of
// method calls it returns the last one.
func (p *Package) CallAt(pos token.Position) *Site {
	at := p.Anywhere(pos)
	if at == nil || at.Call != nil {
		return at
	}
	var found *Site
	for i := 1; i+1 < len(at.Around); i += 2 {
		call, ok := at.Around[i+1].(*ast.CallExpr)
		if !ok || call.Fun != at.Around[i] {
			break
		}
		found = &Site{File: at.File, Call: call, Around: at.Around[i+1:]}
	}
	return found
}

// SuccessfulReturns counts the returns in stmt whose error may be nil.
func (s *Site) SuccessfulReturns(stmt ast.Stmt) int {
	count, failures := 0, map[ast.Stmt]bool{}
	for check := range Own[*ast.IfStmt](stmt) {
		if name, ok := strings.CutSuffix(s.Source(check.Cond), " != nil"); ok {
			for _, inner := range check.Body.List {
				failures[inner] = s.Source(inner) == "return "+name
			}
		}
	}
	for ret := range Own[*ast.ReturnStmt](stmt) {
		text := s.Source(ret)
		if !failures[ret] && !strings.HasPrefix(text, "return fmt.Errorf(") && !strings.HasPrefix(text, "return errors.New(") {
			count++
		}
	}
	return count
}

// SkipDuplicate is like [Site.ReturnEarly] for a duplicate check whose key is taken
// from a value of type message, which may be nil.
func (s *Site) SkipDuplicate(rest []ast.Stmt, message types.Type) (*EarlyReturn, []finding.Fix) {
	if declined := s.RunsOnce(message); declined != nil {
		return nil, declined
	}
	ret, declined := s.ReturnEarly(rest, nil)
	if declined != nil {
		return nil, declined
	}
	for _, call := range ret.Skipped {
		if s.EffectsOf(call).Any(Publishes | CallsOut) {
			ret.Assumptions = append(ret.Assumptions, s.CalleeName(call)+" need not be repeated once the transaction has committed")
		}
	}
	return ret, nil
}

// RunsOnce declines unless the site's function runs once for each message of the given
// type. To a duplicate check in that function, a second run looks like a duplicate.
func (s *Site) RunsOnce(message types.Type) (declined []finding.Fix) {
	callers := s.Callers()
	switch {
	case len(callers.Handlers) > 1:
		return Decline("the function is reached on several paths, which would share one duplicate check and skip each other's work",
			"begin the transaction in each handler and check there, with a consumer name for each")
	case callers.Others && len(callers.Handlers) > 0:
		return Decline("code that handles no message calls the function too", "begin the transaction in the handler and check for duplicates there")
	}
	for _, pos := range callers.InLoops {
		call := s.Anywhere(pos)
		if call != nil && call.isRetried() {
			if call = call.Enclosing(call.Innermost()); call.Innermost() == call.Function() {
				continue
			}
		}
		if call == nil || call.Function() != s.Function() && !call.loopsOverMessages(message) && !call.loopsOverHandlers() {
			return Decline("the write runs in a loop for one message, so a duplicate check would skip every iteration but the first",
				"use one transaction around the loop and check for duplicates at its start")
		}
	}
	return nil
}

// isRetried reports whether the innermost loop repeats the call with the same arguments,
// and ends as soon as it succeeds.
func (s *Site) isRetried() bool {
	loop := s.Innermost()
	assign, ok := s.Around[1].(*ast.AssignStmt)
	list, i := s.Block()
	if !ok || list == nil || s.Call == nil {
		return false
	}
	isInLoopBody := loop != s.Function() && s.Enclosing(list[i]).Around[2] == loop
	if !isInLoopBody {
		return false
	}
	for id, v := range s.VarsIn(s.Call) {
		if !v.IsField() && !IsContext(v.Type()) &&
			(s.Object(id.Name, loop.Pos()) != v || !s.Keeps([]ast.Stmt{loop.(ast.Stmt)}, id)) {
			return false
		}
	}
	if list[i] == assign && i+1 < len(list) {
		i++
	}
	leaves := func(list []ast.Stmt) bool {
		ends := FinalReturn(list) != nil || len(list) > 0 && s.Source(Final(list)) == "break"
		return ends && !slices.ContainsFunc(list, hasContinue)
	}
	err := assign.Lhs[len(assign.Lhs)-1]
	check, ok := list[i].(*ast.IfStmt)
	mayTestCall := ok && (check.Init == nil || check.Init == assign)
	if !mayTestCall || check.Else != nil || !IsError(s.Info.TypeOf(err)) {
		return false
	}
	cond := s.Source(check.Cond)
	return cond == s.Source(err)+" == nil" && leaves(check.Body.List) || cond == s.Source(err)+" != nil" && leaves(list[i+1:])
}

func hasContinue(stmt ast.Stmt) bool {
	return Contains(stmt, func(branch *ast.BranchStmt) bool { return branch.Tok == token.CONTINUE })
}

// loopsOverMessages reports whether each iteration of the innermost loop has its own
// message: a library's delivery, or a range variable of the given type.
func (s *Site) loopsOverMessages(message types.Type) bool {
	loop := s.Innermost()
	ranging, _ := loop.(*ast.RangeStmt)
	return slices.ContainsFunc(s.Vars(s.Around[0].Pos()), func(v *types.Var) bool {
		name := NameOf(v.Type())
		if v.Pos() < loop.Pos() || loop == s.Function() || name == nil || name.Pkg() == nil {
			return false
		}
		entry, _ := s.Program.Catalog().Type(name.Pkg().Path(), name.Name())
		isRangeVar := ranging != nil && v.Pos() < ranging.Body.Pos()
		return entry.Class == catalog.Message || isRangeVar && message != nil && name == NameOf(message)
	})
}

// loopsOverHandlers reports whether the call is of the innermost loop's range variable,
// so that each iteration calls another function.
func (s *Site) loopsOverHandlers() bool {
	loop, ok := s.Innermost().(*ast.RangeStmt)
	return ok && loop.Value != nil && s.Call != nil && s.Source(s.Call.Fun) == s.Source(loop.Value)
}

// InMessageLoop reports whether the innermost loop around the call has a library's message for
// each iteration.
func (s *Site) InMessageLoop() bool { return s.loopsOverMessages(nil) }
