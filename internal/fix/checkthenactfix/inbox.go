package checkthenactfix

import (
	"cmp"
	"go/ast"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/claim"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// fixWithInbox runs the check, the effect and the record in one transaction that first
// claims the message in the inbox. The existing check stays, because only it knows the
// messages that were handled before the fix. A cache stays outside the transaction.
// If the module's own record and transaction helper suffice, it adds no claim.
func fixWithInbox(p *edit.Package, f *finding.Finding) []finding.Fix {
	d := f.Check
	switch {
	case d.UnseenEffect:
		return fix.Decline("the work is in a handler that the analysis did not follow", "record the message in the transaction of that work")
	case !d.StoredEffect:
		return fix.Decline("the effect is outside the database, so no transaction can cover it", "give the effect an idempotency key that comes from the message")
	case d.Record == finding.Status && !d.MarksFirst: // the finding shows only the test and the work
		return fix.Decline("the code does not show which write makes the test fail for a duplicate", "replace the test by a conditional UPDATE, or an INSERT under a unique key, in the transaction of the work")
	case d.Record == finding.Status:
		return fix.Decline("the record is a status that other code may read or change", "change the status with a conditional UPDATE, and let an intermediate status expire")
	case d.Record == finding.CacheEntry && d.MarksFirst:
		return fix.Decline("the mark is outside the database, so a rollback would not remove it", "set it after the effect, and run -fix again")
	}
	write, steps := callsBesideCheck(p, f)
	r := claim.Request{Write: write}
	switch {
	case write == nil:
		return fix.Decline("the function of the check does not reach the effect and the record through one call each", "")
	case d.Record == finding.Outcome && facts.EffectsOf(write.Package, edit.Span{From: steps[0].Pos(), To: write.Call.End()}).Any(facts.CallsOut):
		return fix.Decline("the status also keeps a call to another service from repeating, which a rollback would allow", "give that call an idempotency key, and let the status expire")
	case d.Record == finding.CacheEntry:
		r.Exclude = steps
		return claim.Fix(r)
	}
	r.Include, r.Key = steps, permanentKey(r.Write, d, steps)
	var assumptions []string
	if r.Key == nil {
		assumptions = append(assumptions, "two different messages never pass the check for the same row at once")
	}
	if d.MarksFirst {
		for _, w := range facts.Of(p).Writes(d.Table) {
			if w.Verb == sqltext.VerbDelete {
				r.Releases = append(r.Releases, w.Pos)
			}
		}
		more, declined := checkRetries(r.Write)
		if declined != nil {
			return declined
		}
		assumptions = append(assumptions, more...)
	}
	if r.Key != nil && !d.MarksFirst && rejectsDuplicates(p, d.Table, len(r.Key)) {
		if fixes := claim.InOwnTransaction(r); fixes != nil {
			return fixes
		}
	}
	return edit.Assuming(claim.Fix(r), assumptions...)
}

// rejectsDuplicates reports whether each insert into a table fails if its n arguments were stored
// before. Of two concurrent deliveries that pass the check, the second then rolls back.
func rejectsDuplicates(p *edit.Package, name string, n int) bool {
	table, inserts := facts.Of(p).Table(name), facts.Of(p).Writes(name)
	if table == nil || len(table.Predicates) > 0 {
		return false
	}
	for _, insert := range inserts {
		var columns []string
		for _, c := range insert.Set {
			if c.From == sqltext.FromParam {
				columns = append(columns, c.Name)
			}
		}
		slices.Sort(columns)
		isKey := func(key []string) bool { return slices.Equal(slices.Sorted(slices.Values(key)), columns) }
		isPlain := insert.Conflict == sqltext.ConflictNone && len(insert.Compared) == 0
		if !isPlain || len(columns) != n || !slices.ContainsFunc(table.Keys, isKey) {
			return false
		}
	}
	return len(inserts) > 0
}

// callsBesideCheck returns the call in the check's function that leads to the effect, or
// nil. The steps are the check and the code there that leads to the record.
func callsBesideCheck(p *edit.Package, f *finding.Finding) (write *edit.Site, steps []ast.Node) {
	var fn ast.Node
	flow := slices.Clone(f.Flow)
	if len(flow) > 1 && !slices.ContainsFunc(flow, func(step finding.Step) bool { return step.Pos == f.Check.Effect }) {
		flow = slices.Insert(flow, 1, finding.Step{Pos: f.Check.Effect}) // the finding cites a write in place of its commit
	}
	for _, step := range flow {
		at := cmp.Or(p.CallAt(step.Pos), p.At(step.Pos))
		if fn == nil && at != nil {
			fn = at.Function()
		}
		switch at = callIn(fn, at, map[*ast.CallExpr]bool{}); {
		case at == nil:
			return nil, nil
		case step.Pos == f.Check.Effect && len(steps) > 0 && at.Call != nil:
			write = at
		default:
			steps = append(steps, at.Around[0])
		}
	}
	return write, steps
}

// callIn returns s if it is in fn, or else the only call in fn that leads to it, or nil.
func callIn(fn ast.Node, s *edit.Site, seen map[*ast.CallExpr]bool) *edit.Site {
	switch {
	case s == nil || s.Function() == fn:
		return s
	case s.Call == nil || seen[s.Call]:
		return nil
	}
	seen[s.Call] = true
	var found *edit.Site
	callers, _ := facts.HandlerCalls(s)
	for _, caller := range callers {
		call := callIn(fn, caller, seen)
		if call != nil && found != nil && call.Call != found.Call {
			return nil
		}
		found = cmp.Or(found, call)
	}
	return found
}

// permanentKey returns the arguments of the check if the code already skips every later
// message that has the same ones: success always inserts the record, and nothing
// changes or deletes it. Otherwise it returns nil.
func permanentKey(s *edit.Site, d *finding.DuplicateCheck, steps []ast.Node) []ast.Expr {
	check, record := steps[0], steps[len(steps)-1]
	changesRecords := func(w facts.Write) bool { return w.Verb != sqltext.VerbInsert || len(w.ConflictSet) > 0 }
	switch {
	case d.Table == "":
		return nil
	case check == record && !d.MarksFirst, record == ast.Node(s.Call): // no step of its own records the message
		return nil
	case !alwaysRecords(s, check, record), slices.ContainsFunc(facts.Of(s.Package).Writes(d.Table), changesRecords):
		return nil
	}
	var key []ast.Expr
	for call := range edit.All[*ast.CallExpr](check) {
		for _, arg := range call.Args {
			address, _ := arg.(*ast.UnaryExpr)
			isScanTarget := address != nil && address.Op == token.AND && s.CalleeName(call) == "Scan"
			if tv := s.Info.Types[arg]; tv.Value == nil && !edit.IsContext(tv.Type) && !isScanTarget {
				key = append(key, arg)
			}
		}
	}
	return key
}

// alwaysRecords reports whether the check and the record are unconditional, and only
// failures and one branch for duplicates return between them.
func alwaysRecords(s *edit.Site, check, record ast.Node) bool {
	exits := 0
	for _, stmt := range s.Body().List {
		if edit.Contains(stmt, func(b *ast.BlockStmt) bool { return edit.Encloses(b, check) || edit.Encloses(b, record) }) {
			return false
		}
		if stmt.End() > check.Pos() && stmt.End() < record.Pos() {
			exits += facts.SuccessfulReturns(s, stmt)
		}
	}
	return exits <= 1
}
