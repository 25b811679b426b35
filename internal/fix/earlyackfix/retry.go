package earlyackfix

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// maxLoops is the number of retry loops that one fix may add.
const maxLoops = 2

// retryInPlace repeats the call at s until it succeeds or the context ends. Kafka cannot deliver
// one message again, and the commit of a later message would cover it.
//
//	for err := handle(m); err != nil; err = handle(m) {
//		log.Print(err)
//		select {
//		case <-ctx.Done():
//			return ctx.Err()
//		case <-time.After(time.Second):
//		}
//	}
//
// If some errors would occur again, only the others are retried, and the existing check follows the loop.
func (r *patch) retryInPlace(s *edit.Site, h *facts.Handling) []finding.Fix {
	r.loops++
	if declined := r.checkRetry(s, h); declined != nil {
		return declined
	}
	e := r.change.In(s.File)
	wait, declined := waitOrStop(e, s)
	if declined != nil {
		return declined
	}
	err, targets, value := "err", strings.Repeat("_, ", max(s.ResultsOf(s.Call).Len()-1, 0))+"err", s.Source(s.Call)
	switch {
	case h.Err != nil:
		err, targets, value = s.Source(h.Err), s.Source(edit.SpanOf(h.Made.Lhs)), s.Source(h.Made.Rhs[0])
	case facts.IsGormResult(s):
		value += ".Error"
	}
	value = strings.ReplaceAll(value, "\n"+s.Line(h.Stmt.Pos()), "\n")
	cond, declined := r.worthRetry(e, s, h, err, endless)
	if declined != nil {
		return declined
	}
	r.assume("the partition may wait for as long as " + s.CalleeName(s.Call) + " fails")
	retriesAll, done := cond == "" && !h.Narrowed, "!"+cond
	switch {
	case retriesAll:
		done = err + " == nil"
	case cond == "":
		done = "!(" + s.Source(h.If.Cond) + ")"
	}
	logs, stop := logsOf(s, h), "if "+done+" "+edit.Braced("break")
	setup, cancel := r.moveDeadline(e, s)
	attempt := func(assign string) []string { return slices.Concat(setup, []string{targets + assign + value}, cancel) }
	loop := func(header string, body ...string) string {
		return s.Indented(h.Stmt, "for "+header+edit.Braced(append(body, wait)...))
	}

	// A check in one statement with the call can go if the loop leaves it nothing to do.
	isInline := h.Discards() || h.Stmt == h.If && h.OnSuccess == nil && h.If.Else == nil
	declare := " := "
	if !h.Discards() {
		declare = " " + h.Made.Tok.String() + " "
	}
	switch onlyLogs := h.Discards() || h.OnError != nil && len(logs) == len(h.OnError.List); {
	case isInline && retriesAll && setup == nil && !strings.Contains(value, "\n"):
		e.Replace(h.Stmt, loop(targets+declare+value+"; "+err+" != nil; "+targets+" = "+value+" ", logs...))
	case isInline && (retriesAll || onlyLogs && logs == nil):
		e.Replace(h.Stmt, loop("", slices.Concat(attempt(declare), []string{stop}, logs)...))
	case isInline && onlyLogs && !h.Narrowed:
		first := append(attempt(declare), "if "+err+" == nil "+edit.Braced("break"))
		e.Replace(h.Stmt, loop("", slices.Concat(first, logs, []string{stop})...))
	default:
		variables, ok := declarations(e, s, h)
		if !ok {
			return fix.Decline("the variables of the error check are used elsewhere too", "")
		}
		text := s.Indented(h.Stmt, variables) + loop("", slices.Concat(attempt(" = "), []string{stop}, logs)...)
		if h.Stmt == h.If {
			e.Between(h.If.Pos(), h.If.Cond.Pos(), text+s.Indented(h.If, "\nif "))
			return nil
		}
		e.Replace(h.Stmt, text)
		if !retriesAll || h.Distant || h.Between != nil || h.OnSuccess != nil || h.If.Else != nil {
			return nil
		}
		e.Remove(h.If)
	}
	if h.End() != nil {
		r.replaced[h.End()] = true
	}
	return nil
}

// checkRetry declines if repeating the call at s cannot succeed, or cannot be abandoned.
func (r *patch) checkRetry(s *edit.Site, h *facts.Handling) []finding.Fix {
	const extract = "move the work for one message into a function that returns an error, and run -fix again"
	name := s.CalleeName(s.Call)
	switch {
	case r.loops > maxLoops:
		return fix.Decline("the loop has many steps that can fail, and each would need a retry of its own", extract)
	case h.Widened:
		return fix.Decline("the error of "+name+" is tested together with another condition", "test it by itself, and run -fix again")
	case keepsResult(h):
		return fix.Decline("the code goes on with the result of "+name+" whether or not it fails", "")
	case inTransaction(s), facts.Describe(s.Package, s.Call).Kind == catalog.Commit, s.UsesVar(s.Call, isTransaction):
		return fix.Decline("a failure of "+name+" ends its transaction, so a retry would have to begin another", extract)
	case h.Between != nil && h.Stmt != h.Made:
		return fix.Decline("the error of "+name+" is tested in several branches of its own statement", "")
	case usesDeadline(s, s.Call) && deadlineOf(s) == nil:
		return fix.Decline("the context of "+name+" expires, after which every retry would fail", extract)
	case stopsAfterLatePoll(s):
		return fix.Decline("a retry that outlasts max.poll.interval.ms makes the next ReadMessage fail, which ends this consumer", "read on after an error that is not fatal, and run -fix again")
	case deferredAck(s) != nil:
		return fix.Decline("the deferred ack would also run when the consumer stops during a retry", "ack the message after the work, and run -fix again")
	}
	return nil
}

// stopsAfterLatePoll reports whether the function of s returns if ReadMessage of the Confluent client
// fails with an error that is not fatal. That client leaves its group while nobody polls it, and
// reports so with such an error.
func stopsAfterLatePoll(s *edit.Site) bool {
	for call := range edit.Own[*ast.CallExpr](s.Body()) {
		fn, _ := s.Method(call)
		if fn == nil || fn.Name() != "ReadMessage" || !strings.Contains(fn.Pkg().Path(), "confluent-kafka-go") {
			continue
		}
		h := facts.WideHandling(s.Enclosing(call))
		if h == nil || h.OnError == nil {
			continue
		}
		for _, stmt := range h.OnError.List {
			test, isTest := stmt.(*ast.IfStmt)
			isOtherCause := isTest && (edit.Mentions(test.Cond, "IsFatal") || edit.Mentions(test.Cond, "Err")) // as in ctx.Err()
			if !isOtherCause && edit.Contains(stmt, func(*ast.ReturnStmt) bool { return true }) {
				return true
			}
		}
	}
	return false
}

func isTransaction(v *types.Var) bool {
	return ssax.HasMember(v.Type(), "Rollback") && !strings.HasPrefix(edit.TypeName(v.Type()), "gorm.io/")
}

// logsOf returns the statements with which an error branch logs the failure.
func logsOf(s *edit.Site, h *facts.Handling) (logs []string) {
	if h.OnError == nil {
		return nil
	}
	for _, stmt := range h.OnError.List {
		isLater := s.UsesVar(stmt, func(v *types.Var) bool { return v.Pos() > s.Call.End() && edit.Declares(s.Function(), v) })
		if s.Tells(stmt) && !isLater {
			logs = append(logs, s.Unindented(stmt))
		}
	}
	return logs
}

// declarations returns the lines that declare the variables of h, so that a loop can assign to them.
// It reports false if later code would then see other values.
func declarations(e *edit.Edits, s *edit.Site, h *facts.Handling) (text string, ok bool) {
	for _, x := range h.Made.Lhs {
		id, _ := x.(*ast.Ident)
		if id == nil || id.Name == "_" || s.Info.Defs[id] == nil {
			continue
		}
		if outer := s.Object(id.Name, h.Stmt.Pos()); outer != nil && h.Stmt == h.If {
			isLive := s.UsedBehind(s.Body(), outer, h.If.End()) && !s.IsOverwritten(outer, h.If.End())
			if isLive {
				return "", false
			}
			if outer.Parent() == s.Info.Scopes[h.If].Parent() {
				continue
			}
		}
		text += "var " + id.Name + " " + e.Type(s.Info.Defs[id].Type()) + "\n"
	}
	return text, true
}

// waitOrStop returns the statement that pauses between two attempts, and leaves the function of s
// when the consumer stops.
func waitOrStop(e *edit.Edits, s *edit.Site) (string, []finding.Fix) {
	second := e.Import("time") + ".Second"
	ctx := consumerContext(s)
	if ctx == "" {
		if stop := stopClause(s); stop != nil {
			return "select {\n" + s.Unindented(stop) + "\ncase <-" + e.Import("time") + ".After(" + second + "):\n}", nil
		}
		if edit.Contains(s.Body(), func(*ast.SelectStmt) bool { return true }) {
			return "", fix.Decline("there is no context that would end a retry when the consumer stops", "")
		}
		return e.Import("time") + ".Sleep(" + second + ")", nil // nothing stops this consumer
	}
	stop := ""
	for clause := range edit.Own[*ast.CommClause](s.Body()) {
		if ret := edit.FinalReturn(clause.Body); ret != nil && clause.Comm != nil && s.Source(clause.Comm) == "<-"+ctx+".Done()" {
			stop = s.Source(ret)
		}
	}
	switch {
	case stop != "":
	case s.Results().Len() == 0:
		stop = "return"
	case s.ReturnsError() && !token.IsIdentifier(ctx):
		stop = "return nil" // a session ends at each rebalance, which is no error
	case s.ReturnsError():
		stop = "return " + ctx + ".Err()"
	default:
		return "", fix.Decline("the function's results for a stopped consumer are unknown", "")
	}
	return "select {\ncase <-" + ctx + ".Done():\n\t" + stop + "\ncase <-" + e.Import("time") + ".After(" + second + "):\n}", nil
}

// stopClause returns the case with which a select around s ends the consumer, or nil.
func stopClause(s *edit.Site) *ast.CommClause {
	for clause := range edit.Own[*ast.CommClause](s.Body()) {
		isSibling := edit.Encloses(s.Enclosing(clause).Around[1], s.Call) && !edit.Encloses(clause, s.Call)
		if !isSibling || clause.Comm == nil || edit.Is[*ast.SendStmt](clause.Comm) || edit.FinalReturn(clause.Body) == nil {
			continue
		}
		isTimer := edit.Contains(clause.Comm, func(x *ast.UnaryExpr) bool { return edit.IsTime(s.Info.TypeOf(x)) })
		if !isTimer && facts.EffectsOf(s.Package, clause) == 0 {
			return clause
		}
	}
	return nil
}

// consumerContext returns the context that ends when the consumer stops, or "". One that is
// declared for a single message may have a deadline, and does not count.
func consumerContext(s *edit.Site) string {
	vars, found := s.Vars(s.Call.Pos()), ""
	for _, v := range vars {
		ctx, hasContext := facts.Select(s.Package, v, "Context")
		switch isPerMessage := edit.Declares(s.Innermost(), v) && v.Kind() != types.ParamVar; {
		case isPerMessage:
		case hasContext && edit.IsContext(ctx.Type) && ssax.HasMember(v.Type(), "MarkMessage"):
			return ctx.Text
		case edit.IsContext(v.Type()) && found == "":
			found = v.Name()
		}
	}
	for _, v := range vars {
		for _, field := range edit.FieldsOf(v.Type()) {
			if found == "" && v.Kind() == types.RecvVar && edit.IsContext(field.Type()) {
				found = v.Name() + "." + field.Name()
			}
		}
	}
	isContext := func(v *types.Var) bool { return edit.IsContext(v.Type()) }
	if i := slices.IndexFunc(vars, isContext); found == "" && i >= 0 && facts.OriginOfVar(s.Module, vars[i]).Expr != nil && !edit.Mentions(facts.OriginOfVar(s.Module, vars[i]).Expr, "WithTimeout") {
		return vars[i].Name()
	}
	return found
}
