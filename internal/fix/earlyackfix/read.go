package earlyackfix

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file repairs kafka-go's ReadMessage, which commits a message as it returns it.

const useFetch = "call FetchMessage instead, and CommitMessages after the message is handled"

func isRead(s *edit.Site) bool {
	return s.Is(s.Call, "github.com/segmentio/kafka-go", "Reader", "ReadMessage")
}

// fixRead fetches the message without committing it, and commits it at the end of the iteration.
// The call at read is ReadMessage or a method that wraps it.
func fixRead(read *edit.Site) []finding.Fix {
	_, sel := read.Method(read.Call)
	list, i := read.Block()
	if !read.EndsIteration() {
		return fix.Decline("the message is not handled in the loop that reads it", useFetch)
	}
	h := facts.WideHandling(read)
	isChecked := h != nil && h.End() != nil && h.Stmt == h.Made && !h.Narrowed && h.If.Else == nil && slices.Contains(list, ast.Stmt(h.If))
	if !isChecked || !edit.Is[*ast.Ident](h.Made.Lhs[0]) || edit.AllBlank(h.Made.Lhs[0]) || !edit.Plain(sel.X) {
		return fix.Decline("the read is not a plain assignment followed by an error check and the handling", useFetch)
	}
	for _, id := range []*ast.Ident{edit.Root(h.Made.Lhs[0]), edit.Root(sel.X)} {
		if isReassigned(read, list[i+1:], id.Name) {
			return fix.Decline(id.Name+" may change before the end of the iteration", useFetch)
		}
	}
	r := newRewrite(read)
	msg := read.Source(h.Made.Lhs[0])
	if isRead(read) {
		r.Replace(sel.Sel, "FetchMessage")
	} else {
		var declined []finding.Fix
		if msg, declined = r.fetchInWrapper(read, h); declined != nil {
			return declined
		}
	}
	commit := fmt.Sprintf("%s.CommitMessages(%s, %s)", read.Source(sel.X), r.commitContext(read, list[i+1:]), msg)
	rest := list[slices.Index(list, ast.Stmt(h.If))+1:]
	// The code may commit by itself, which ReadMessage has made pointless.
	own := slices.IndexFunc(rest, func(stmt ast.Stmt) bool { return facts.EffectsOf(read.Package, stmt) == facts.Settles })
	if own > 0 {
		rest = rest[:own]
	}
	if declined := r.settleFailures(read.File, rest, delivery{client: kafkaClient, skip: "_ = " + commit, drop: "_ = " + commit}); declined != nil {
		return declined
	}
	if own <= 0 {
		r.settleAtEnd(read.File, list, checkedCommit(read, h, commit))
	}
	return r.offer("fetch the message, and commit it when it is handled")
}

// isReassigned reports whether the statements assign to a name or declare it again.
func isReassigned(s *edit.Site, list []ast.Stmt, name string) bool {
	return edit.Contains(&ast.BlockStmt{List: list}, func(id *ast.Ident) bool {
		if id.Name != name {
			return false
		}
		assign, ok := s.Enclosing(id).Around[1].(*ast.AssignStmt)
		v, isDeclared := s.Info.Defs[id].(*types.Var)
		return ok && slices.Contains(assign.Lhs, ast.Expr(id)) || isDeclared && v.Kind() == types.LocalVar
	})
}

// commitContext returns a context that is still good after the statements that follow a read.
func (r *patch) commitContext(read *edit.Site, rest []ast.Stmt) string {
	for _, arg := range read.Call.Args {
		if edit.IsContext(read.Info.TypeOf(arg)) && edit.Plain(arg) && !usesDeadline(read, arg) && !isReassigned(read, rest, edit.Root(arg).Name) {
			return read.Source(arg)
		}
	}
	return r.Import("context") + ".Background()"
}

// checkedCommit returns the commit statement. It handles its error as the read does, if that
// only logs or returns.
func checkedCommit(read *edit.Site, h *facts.Handling, commit string) string {
	if read.ReturnsError() {
		return "if err := " + commit + "; err != nil {\n\treturn err\n}"
	}
	err := read.Source(h.Err)
	for _, stmt := range h.OnError.List {
		if text, ok := rewordLog(read, stmt, err); ok {
			return "if " + err + " := " + commit + "; " + err + " != nil {\n\t" + text + "\n}"
		}
	}
	return "_ = " + commit
}

// rewordLog returns a statement that logs one string and the error, with that string reworded
// for the commit.
func rewordLog(s *edit.Site, stmt ast.Stmt, err string) (string, bool) {
	call := edit.CallOf(stmt)
	if call == nil || !s.Tells(stmt) || len(call.Args) == 0 || strings.Contains(s.Source(call), "\n") {
		return "", false
	}
	for i, arg := range call.Args {
		lit, ok := arg.(*ast.BasicLit)
		if !ok || lit.Kind != token.STRING || i > 1 {
			continue
		}
		text, unquoted := strconv.Unquote(lit.Value)
		verbs := strings.Count(text, "%")
		last := s.Source(call.Args[len(call.Args)-1])
		formatsOnlyError := verbs == 1 && last == err && i+2 == len(call.Args)
		formatsOthers := verbs > 0 && !formatsOnlyError
		if unquoted != nil || formatsOthers || !strings.Contains(s.Source(call), err) {
			return "", false
		}
		now := "commit"
		if verbs == 1 {
			now += ": " + text[strings.Index(text, "%"):][:2] + strings.Repeat("\n", strings.Count(text, "\n"))
		}
		return s.Rewritten(call, func(e *edit.Edits) { e.Replace(lit, strconv.Quote(now)) }), true
	}
	return "", false
}
