package earlyackfix

import (
	"fmt"
	"go/ast"
	"go/token"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// fixRead replaces ReadMessage of kafka-go by FetchMessage, and commits the message
// at the end of the iteration.
func fixRead(read, effect *fix.Site) []finding.Fix {
	const next = "call FetchMessage instead, and CommitMessages after the message is handled"
	_, sel := read.Method(read.Call)
	list, i := read.Block()
	if !read.EndsIteration() || len(read.Call.Args) != 1 || i+2 >= len(list) {
		return fix.Decline("the message is not handled in the loop that reads it", next)
	}
	msg, ctx := messageOf(read, list[i]), read.Call.Args[0]
	guard := leavesOnError(read, list[i], list[i+1])
	rest := list[i+2:]
	isStable := fix.Plain(ctx) || read.Source(ctx) == "context.Background()"
	isCheckedRead := msg != nil && guard != nil
	canCommit := isCheckedRead && fix.Plain(sel.X) && isStable // the commit evaluates the reader and ctx again
	if !canCommit || fix.IndexOf(rest, effect.Call) < 0 {
		return fix.Decline("the read is not a plain assignment followed by an error check and the handling", next)
	}
	for _, id := range []*ast.Ident{msg, fix.Root(ctx), fix.Root(sel.X)} {
		if id != nil && !read.Keeps(list[i+1:], id) {
			return fix.Decline(id.Name+" may change before the end of the iteration", next)
		}
	}
	r := newRewrite(read)
	r.Replace(sel.Sel, "FetchMessage")
	commit := fmt.Sprintf("%s.CommitMessages(%s, %s)", read.Source(sel.X), read.Source(ctx), msg.Name)
	// The code may commit by itself, which ReadMessage has made pointless.
	own := slices.IndexFunc(rest, func(stmt ast.Stmt) bool { return read.EffectsOf(stmt) == fix.Settles })
	if own > 0 {
		rest = rest[:own]
	}
	if declined := r.settleFailures(effect, rest, delivery{client: kafkaClient}); declined != nil {
		return declined
	}
	if own <= 0 {
		r.InsertAfter(list[len(list)-1], checkedCommit(read, guard, commit))
	}
	return r.offer("fetch the message, and commit it when it is handled")
}

// leavesOnError returns the error check of a read if it leaves the iteration or the loop, or
// nil.
func leavesOnError(read *fix.Site, made, check ast.Stmt) *ast.IfStmt {
	s, ok := check.(*ast.IfStmt)
	assign, isAssign := made.(*ast.AssignStmt)
	isBareIf := ok && s.Init == nil && s.Else == nil
	if !isAssign || !isBareIf || !fix.IsExit(fix.Final(s.Body.List)) {
		return nil
	}
	cond, ok := s.Cond.(*ast.BinaryExpr)
	if !ok || cond.Op != token.NEQ || read.Source(cond.X) != read.Source(assign.Lhs[len(assign.Lhs)-1]) || read.Source(cond.Y) != "nil" {
		return nil
	}
	return s
}

// checkedCommit returns the commit statement. It handles its error as the read does, if that
// only logs or returns.
func checkedCommit(read *fix.Site, guard *ast.IfStmt, commit string) string {
	if read.ReturnsError() {
		return "if err := " + commit + "; err != nil {\n\treturn err\n}"
	}
	cond, _ := guard.Cond.(*ast.BinaryExpr)
	for _, stmt := range guard.Body.List {
		if text, ok := rewordLog(read, stmt, read.Source(cond.X)); ok {
			return "if " + read.Source(cond.X) + " := " + commit + "; " + read.Source(cond.X) + " != nil {\n\t" + text + "\n}"
		}
	}
	return "_ = " + commit
}

// rewordLog returns a statement that logs one string and the error, with that string reworded
// for the commit.
func rewordLog(s *fix.Site, stmt ast.Stmt, err string) (string, bool) {
	call := fix.CallOf(stmt)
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
		return s.Rewritten(call, func(e *fix.Edits) { e.Replace(lit, strconv.Quote(now)) }), true
	}
	return "", false
}
