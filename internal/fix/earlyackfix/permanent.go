package earlyackfix

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file tells the errors that are worth a retry from those that would occur again.

// outcomes describes the errors that a call may return although its stores work.
type outcomes struct {
	// sentinels are the error variables that its code returns, and missingRow that of a library
	// for a query without a result, or nil.
	sentinels  []*types.Var
	missingRow *types.Var
	// failures are the error variables that stand for a failed write, and so are not expected.
	failures []*types.Var
	// invents reports whether it also makes errors that no caller can test for.
	invents bool
	// decodes reports whether it parses input, and streams whether it does so from a reader.
	decodes, streams bool
	// flattened holds the returns that turn the error of a store into text, or replace it.
	flattened []flattening
}

// missingRowErrors names the error for a query without a result, by the package of the query.
var missingRowErrors = map[string]string{
	"database/sql":                         "database/sql.ErrNoRows",
	"github.com/jmoiron/sqlx":              "database/sql.ErrNoRows",
	"github.com/uptrace/bun":               "database/sql.ErrNoRows",
	"github.com/jackc/pgx/v4":              "github.com/jackc/pgx/v4.ErrNoRows",
	"github.com/jackc/pgx/v5":              "github.com/jackc/pgx/v5.ErrNoRows",
	"gorm.io/gorm":                         "gorm.io/gorm.ErrRecordNotFound",
	"go.mongodb.org/mongo-driver/mongo":    "go.mongodb.org/mongo-driver/mongo.ErrNoDocuments",
	"go.mongodb.org/mongo-driver/v2/mongo": "go.mongodb.org/mongo-driver/v2/mongo.ErrNoDocuments",
}

func outcomesOf(s *edit.Site) (o outcomes) {
	for i, fn := range facts.Below(s.File, s.Call) {
		if i > 0 && !edit.EndsInError(fn.Enclosing(fn.Node).Results()) && !facts.EffectsOf(fn.Package, fn.Node).Any(work) {
			continue
		}
		for call := range edit.All[*ast.CallExpr](fn.Node) {
			o.addCall(fn, call)
		}
		for ret := range edit.All[*ast.ReturnStmt](fn.Node) {
			if len(ret.Results) > 0 && edit.EndsInError(fn.Enclosing(ret).Results()) {
				o.addResult(fn, ret)
			}
		}
	}
	o.sentinels = slices.DeleteFunc(o.sentinels, func(v *types.Var) bool { return slices.Contains(o.failures, v) })
	return o
}

// addCall notes the errors of a library call that depend on its input.
func (o *outcomes) addCall(fn *edit.Func, call *ast.CallExpr) {
	callee, _ := typeutil.Callee(fn.Info, call).(*types.Func)
	if callee == nil || callee.Pkg() == nil || fn.Module.Declares(callee) {
		return
	}
	symbol, isStore := missingRowErrors[callee.Pkg().Path()]
	readsOneRow := slices.Contains([]string{"Get", "GetContext", "First", "Take", "Last", "FindOne"}, callee.Name()) ||
		isStore && scansOneRow(callee)
	switch name := heuristic.Unqualified(symbol); {
	case isStore && readsOneRow && !replacesError(fn, name):
		o.missingRow, _ = fn.Lookup(strings.TrimSuffix(symbol, "."+name), name).(*types.Var)
	case !isStore && facts.Describe(fn.Package, call).Effects.Any(facts.ReadsStore) && !strings.HasSuffix(callee.Pkg().Path(), "/pgxpool"):
		o.invents = true // the library's error for a missing row is not known
	case !isStore && edit.EndsInError(callee.Signature().Results()) && heuristic.ParseCall.Matches(callee.Name()):
		o.decodes = true
		o.streams = o.streams || callee.Name() == "Decode" && !fn.UsesVar(call, isResponse)
	}
}

// isResponse reports whether v is an HTTP response, which ends early only if the connection is lost.
func isResponse(v *types.Var) bool { return edit.TypeName(v.Type()) == "net/http.Response" }

// scansOneRow reports whether a function of a database library scans a result that may have no row.
func scansOneRow(fn *types.Func) bool {
	recv := fn.Signature().Recv()
	if recv == nil || !strings.HasSuffix(fn.Name(), "Scan") {
		return false
	}
	name := heuristic.Unqualified(edit.TypeName(recv.Type()))
	return name == "Row" || name == "SelectQuery"
}

// replacesError reports whether fn tests for the error with the given name, and does not return it then.
func replacesError(fn *edit.Func, name string) bool {
	isLocalError := func(v *types.Var) bool { return edit.IsError(v.Type()) && edit.Declares(fn.Node, v) }
	passesOn := func(test *ast.IfStmt) bool {
		ret := edit.FinalReturn(test.Body.List)
		excludes := strings.Contains(fn.Source(test.Cond), "!") // the branch is for the other errors
		return edit.Mentions(test.Cond, name) && !excludes && ret != nil && fn.UsesVar(ret, isLocalError)
	}
	return edit.Mentions(fn.Node, name) && !edit.Contains(fn.Node, passesOn)
}

// addResult notes the error that a return statement makes.
func (o *outcomes) addResult(fn *edit.Func, ret *ast.ReturnStmt) {
	result, wraps := edit.Final(ret.Results), false
	h := failedWork(fn, ret)
	standsForFailure := h != nil && h.End() == ret && !fn.Info.Types[result].IsNil() // whatever the error was
	errorType := types.Universe.Lookup("error").Type().Underlying().(*types.Interface)
	for _, v := range fn.VarsIn(result) {
		if !types.Implements(v.Type(), errorType) {
			continue
		}
		wraps = true
		switch isGlobal := v.Pkg() != nil && v.Parent() == v.Pkg().Scope(); {
		case !isGlobal:
		case standsForFailure && facts.EffectsOf(fn.Package, h.Call).Any(work&^facts.ReadsStore):
			o.failures = append(o.failures, v)
		case !slices.Contains(o.sentinels, v):
			o.sentinels = append(o.sentinels, v)
		}
	}
	call, isCall := result.(*ast.CallExpr)
	switch {
	case fn.Info.Types[result].IsNil(), facts.EffectsOf(fn.Package, result).Any(work):
	case standsForFailure && !fn.UsesVar(result, func(v *types.Var) bool { return v == fn.Var(edit.Root(h.Err)) || edit.Declares(h.OnError, v) }):
		o.flattened, o.invents = append(o.flattened, flattening{fn, h, ret}), true
	case wraps:
		if h != nil && textVerb(fn, h, result) != nil {
			o.flattened = append(o.flattened, flattening{fn, h, ret})
		}
	case !isCall: // a literal of an error type
		o.invents = true
	default:
		// A constructor of the module returns the error's type, or is itself among the functions.
		isTyped := fn.ResultsOf(call).Len() == 1 && !edit.IsError(fn.Info.TypeOf(call))
		o.invents = o.invents || isTyped || call.Args != nil && heuristic.ErrorMaker.Matches(fn.CalleeName(call))
	}
}

// failedWork returns the handling of the call to a store or a broker whose error branch contains ret, or nil.
func failedWork(fn *edit.Func, ret *ast.ReturnStmt) *facts.Handling {
	for _, s := range facts.OuterCalls(fn.File, fn.Enclosing(ret).Body(), work) {
		if h := facts.WideHandling(s); h != nil && h.OnError != nil && edit.Encloses(h.OnError, ret) {
			return h
		}
	}
	return nil
}

// maxExpected is the number of expected errors that a fix lists in a condition.
const maxExpected = 2

// worthRetry returns the condition under which the error err of s is retried, or "" if it always is.
//
// An endless retry of a message that can never succeed would hold up the others. So if such errors
// are known to exist, only those of a database or a network are retried. If the retries are
// limited, it is enough to leave out the errors that the callee declares, such as a missing row.
func (r *patch) worthRetry(e *edit.Edits, s *edit.Site, h *facts.Handling, err string, how retries) (string, []finding.Fix) {
	name, o, effects := s.CalleeName(s.Call), outcomesOf(s), effectsOf(s)
	if r.keepsReaction(s, h) {
		return r.ifTemporary(s, o, err)
	}
	expected, isLookup := o.sentinels, effects&work == facts.ReadsStore
	if how == endless {
		mayBePermanent := o.invents || o.decodes || o.missingRow != nil || len(expected) > 0 || effects.Any(facts.Inserts)
		mayViolateConstraint := effects.Any(facts.Changes|facts.Claims) && o.flattened == nil
		if mayBePermanent || mayViolateConstraint {
			return r.ifTemporary(s, o, err)
		}
	}
	if s.ResultsOf(s.Call).Len() == 0 {
		return "", nil // the fix adds its error, and has chosen the failures already
	}
	if isLookup && o.missingRow != nil {
		expected = append(expected, o.missingRow)
	}
	isHidden := func(v *types.Var) bool { return !v.Exported() && v.Pkg() != s.Types }
	canList := len(expected) <= maxExpected && !slices.ContainsFunc(expected, isHidden)
	hidesMissingRow := o.flattened != nil && o.missingRow != nil
	switch {
	case isLookup && (o.invents || hidesMissingRow || !canList):
		return r.ifTemporary(s, o, err) // no error stands for a missing row
	case len(expected) == 0 || !canList:
		r.assume("every error of " + name + " is worth a retry; none reports an expected outcome")
		return "", nil
	}
	r.assume("the other errors of " + name + " are worth a retry")
	tests := slicex.Map(expected, func(v *types.Var) string {
		return "!" + e.Import("errors") + ".Is(" + err + ", " + e.Qualified(v) + ")"
	})
	return strings.Join(tests, " && "), nil
}

// keepsReaction reports whether the code has chosen what becomes of a message for which s fails. The
// fix then makes an exception only for an outage.
func (r *patch) keepsReaction(s *edit.Site, h *facts.Handling) bool {
	inBranch := func(match func(*edit.Site, ast.Stmt) bool) bool {
		return h.OnError != nil && slices.ContainsFunc(h.OnError.List, func(stmt ast.Stmt) bool { return match(s, stmt) })
	}
	switch {
	case discussesRetries(s, h):
		r.assume("the comment on retries is about messages that cannot succeed, not about an outage")
	case inBranch(rejects), inBranch(onlyWrites):
	case inItemLoops(s) && r.deliveryAt(s) == nil: // one bad item does not hold up the others
	case inTransactionCallback(s): // the other writes are still committed
	case slices.ContainsFunc(h.Between, func(stmt ast.Stmt) bool { return edit.Is[*ast.IfStmt](stmt) }) && isCumulative(s):
		// A retry in place comes before the tests for expected errors.
	default:
		return false
	}
	return true
}

// ifTemporary returns a call of isTemporary, and adds that function to the package of s.
func (r *patch) ifTemporary(s *edit.Site, o outcomes, err string) (string, []finding.Fix) {
	name := s.CalleeName(s.Call)
	if o.streams {
		return "", fix.Decline(name+" decodes from a reader, so a short message cannot be told from a lost connection", "decode the message before the call")
	}
	if !r.unflatten(o.flattened) {
		return "", fix.Decline(name+" does not wrap the error of its store, so an outage cannot be told from an invalid message or a missing row", "wrap that error with %w")
	}
	if !r.addIsTemporary(s.File) {
		return "", fix.Decline("the package already has a file temporary.go", "")
	}
	r.assume("only an error of a database or a network is worth a retry, and " + name + " wraps such errors")
	return "isTemporary(" + err + ")", nil
}

// addIsTemporary gives the package of f the function isTemporary, and reports whether it could.
func (r *patch) addIsTemporary(f *edit.File) bool {
	if f.Types.Scope().Lookup("isTemporary") != nil {
		return true
	}
	file := f.Create("temporary.go", "package "+f.Types.Name()+"\n"+temporarySource)
	if file != nil {
		r.change.In(file)
	}
	return file != nil
}

const temporarySource = `
import (
	"context"
	"database/sql/driver"
	"errors"
	"io"
	"net"
	"strings"
)

// isTemporary reports whether err comes from a database or a network that may recover, so that
// another attempt at the same message can succeed.
func isTemporary(err error) bool {
	var db interface{ SQLState() string }
	if errors.As(err, &db) {
		// Classes 22 and 23 are invalid data and violated constraints.
		return !strings.HasPrefix(db.SQLState(), "22") && !strings.HasPrefix(db.SQLState(), "23")
	}
	for _, cause := range []error{driver.ErrBadConn, io.ErrUnexpectedEOF, context.DeadlineExceeded, context.Canceled} {
		if errors.Is(err, cause) {
			return true
		}
	}
	var network *net.OpError
	var client interface{ Temporary() bool }
	return errors.As(err, &network) || errors.As(err, &client) && client.Temporary()
}
`
