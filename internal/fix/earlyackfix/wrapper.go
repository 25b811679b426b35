package earlyackfix

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file changes the module's own methods around ReadMessage.

// wrappedRead returns the only ReadMessage in the method that s calls, or nil.
func wrappedRead(s *edit.Site) *edit.Site {
	fn := typeutil.StaticCallee(s.Info, s.Call)
	if fn == nil || fn.Signature().Recv() == nil || !s.Module.Declares(fn) {
		return nil
	}
	wrapper := s.Module.FuncAt(s.Fset.Position(fn.Pos()))
	if wrapper == nil || wrapper.ReadOnly != nil {
		return nil
	}
	var reads []*edit.Site
	for call := range edit.Own[*ast.CallExpr](wrapper.Node) {
		if read := wrapper.Enclosing(call); isRead(read) {
			reads = append(reads, read)
		}
	}
	if len(reads) != 1 || reads[0].Innermost() != wrapper.Node {
		return nil
	}
	return reads[0]
}

// fetchInWrapper makes the method that s calls fetch its message, and gives its type a method
// CommitMessages. It returns the name of that message after s.
func (r *patch) fetchInWrapper(s *edit.Site, h *facts.Handling) (string, []finding.Fix) {
	read, name := wrappedRead(s), s.CalleeName(s.Call)
	decl, e := read.Function().(*ast.FuncDecl), r.change.In(read.File)
	_, sel := read.Method(read.Call)
	_, hasCommit := facts.Select(s.Package, read.Signature().Recv(), "CommitMessages")
	switch calls, all := callsOf(read); {
	case !all || len(calls) != 1:
		return "", fix.Decline("other code may call "+name+" too, and would no longer commit", useFetch)
	case hasCommit, !edit.Plain(sel.X) || read.Var(edit.Root(sel.X)) != read.Signature().Recv():
		return "", fix.Decline("the type of "+name+" cannot be given a method that commits", useFetch)
	case facts.EffectsOf(read.Package, decl).Any(work):
		return "", fix.Decline(name+" does more than read the message", useFetch)
	case facts.WideHandling(read) == nil || facts.WideHandling(read).Return == nil && leavesLoop(s.Enclosing(h.End())):
		return "", fix.Decline("a message that "+name+" rejects would stop the consumer after each restart", useFetch)
	}
	message := e.Type(read.ResultsOf(read.Call).At(0).Type())
	e.Replace(sel.Sel, "FetchMessage")
	e.Behind(decl, fmt.Sprintf("\n\n// CommitMessages marks messages from %s as handled.\nfunc %s CommitMessages(ctx %s.Context, msgs ...%s) error %s",
		decl.Name.Name, read.Source(decl.Recv), e.Import("context"), message, edit.Braced("return "+read.Source(sel.X)+".CommitMessages(ctx, msgs...)")))
	if returnsMessage(read) {
		return s.Source(h.Made.Lhs[0]), nil
	}
	return r.addMessageResult(s, h, read, message)
}

// returnsMessage reports whether the function of read has the results of ReadMessage, and passes them on.
func returnsMessage(read *edit.Site) bool {
	h := facts.WideHandling(read)
	if h.Made == nil || !types.Identical(read.Results(), read.ResultsOf(read.Call)) {
		return h.Made == nil
	}
	last := edit.FinalReturn(read.Body().List)
	return last != nil && len(last.Results) == 2 && read.Source(last.Results[0]) == read.Source(h.Made.Lhs[0])
}

// addMessageResult makes the function of read, which decodes the message, return that message too.
// It returns the variable that receives it at the call s.
func (r *patch) addMessageResult(s *edit.Site, h *facts.Handling, read *edit.Site, message string) (string, []finding.Fix) {
	declined := fix.Decline(s.CalleeName(s.Call)+" cannot be made to return the message that it reads", useFetch)
	e, results := r.change.In(read.File), read.Function().(*ast.FuncDecl).Type.Results.List
	msg := facts.WideHandling(read).Made.Lhs[0]
	if len(results) < 2 || results[0].Names != nil || h.Made.Tok.String() != ":=" {
		return "", declined
	}
	e.Before(edit.Final(results), message+", ")
	for ret := range edit.Own[*ast.ReturnStmt](read.Body()) {
		if len(ret.Results) != len(results) || !read.Sees(msg, ret.Pos()) {
			return "", declined
		}
		e.Before(edit.Final(ret.Results), read.Source(msg)+", ")
	}
	name := s.FreeName("msg")
	r.Before(edit.Final(h.Made.Lhs), name+", ")
	return name, nil
}

// callsOf returns the calls of the function of s, and reports whether nothing else can call it.
func callsOf(s *edit.Site) (calls []*edit.Site, all bool) {
	decl, ok := s.Function().(*ast.FuncDecl)
	if !ok {
		return nil, false
	}
	fn := s.Info.Defs[decl.Name].(*types.Func)
	for _, origin := range facts.CallsOf(s.Module, fn) {
		if call := s.CallAt(s.Fset.Position(origin.Expr.Pos())); call != nil {
			calls = append(calls, call.Enclosing(origin.Expr))
		}
	}
	isVisible := s.Module.Complete || !fn.Exported()
	return calls, isVisible && len(calls) == facts.Uses(s.Module, fn) && !mayBeCalledDynamically(s.Module, fn)
}

// mayBeCalledDynamically reports whether the module uses a method of an interface that fn implements.
func mayBeCalledDynamically(m *edit.Module, fn *types.Func) bool {
	return fn.Signature().Recv() != nil && slices.ContainsFunc(m.Packages, func(p *edit.Package) bool {
		for _, sel := range p.Info.Selections {
			if types.IsInterface(sel.Recv()) && sel.Obj().Name() == fn.Name() && types.Identical(sel.Obj().Type(), fn.Type()) {
				return true
			}
		}
		return false
	})
}
