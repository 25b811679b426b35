package checkthenactfix

import (
	"cmp"
	"errors"
	"go/ast"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/claim"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/txregion"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// acrossLayers repairs a handler whose statements are in other functions. The check, the work and the
// record move into the module's transaction helper, or else into Do of an inbox that the user has generated.
// Only for a handler that keeps its records in a cache does the fix generate one.
func acrossLayers(p *edit.Package, f *finding.Finding) ([]finding.Fix, error) {
	d := f.Check
	switch {
	case d == nil:
		return nil, errNoForm
	case d.Record == finding.BrokenClaim, d.Record == finding.StoredMessage:
		return nil, errors.New("the fix does not change the way in which this code records its messages")
	case d.Record == finding.Status && !d.MarksFirst: // the finding shows only the test and the work
		return nil, errors.New("the fix cannot tell which write records that the message was handled")
	case d.Record == finding.Status:
		return nil, errors.New("the fix cannot show that the tested status only marks a handled message")
	case d.Record == finding.CacheEntry && d.MarksFirst:
		return nil, errors.New("the message is marked as handled outside the database, so a rollback would not remove that mark")
	}
	write, steps := callsBesideCheck(p, f)
	r := claim.Request{Work: txregion.Work{Write: write}}
	switch {
	case write == nil:
		return nil, errors.New("the fix did not find a call for each of the deduplication check, the work and the record")
	case d.Record == finding.Outcome && facts.EffectsOf(p, edit.Span{From: steps[0].Pos(), To: write.Call.End()}).Any(facts.CallsOut):
		return nil, errors.New("the status may also keep a call to another service from repeating, which a rollback would allow")
	case d.Record == finding.CacheEntry:
		// The cache's key is no key for the claim: the ID of an entry in Redis, for example, is unique only within its stream.
		r.Exclude = steps
		return claim.Fix(r), nil
	}
	r.Include, r.Key = steps, permanentKey(r.Write, f, steps)
	var assumptions []string
	if d.MarksFirst {
		for _, w := range facts.Of(p).CertainWrites(facts.CheckedTable(p, f)) {
			if w.Op == catalog.Delete {
				r.Releases = append(r.Releases, w.Pos)
			}
		}
		var err error
		assumptions, err = checkRetries(write)
		if err = cmp.Or(err, checkReferences(write.Enclosing(edit.Final(steps)))); err != nil {
			return nil, err
		}
	}
	if fixes := inOwnHelper(p, f, r); fixes != nil {
		return edit.Assuming(fixes, assumptions...), nil
	}
	switch {
	case r.Key == nil && f.Category == category.CheckOutsideTx:
		return nil, errors.New("no single statement is known to change the tested row, and an inbox would not stop two different messages that pass the test at once")
	case !claim.HasDo(p) && isDeferred(p.CallAt(f.Pos)):
		return nil, errors.New("a deferred call records the message, and the fix does not move such a call")
	case !claim.HasDo(p) && !d.MarksFirst && facts.MarkOf(p, f) == nil:
		return nil, errors.New("the fix cannot tell which statement stores the row that the deduplication check looks for")
	case len(p.Inbox) == 0:
		return fix.Require(noJoin, finding.Prerequisite{Scaffold: finding.Inbox}), nil
	case !claim.HasDo(p):
		return nil, errors.New(noJoin)
	case r.Key == nil:
		assumptions = append(assumptions, "two different messages never pass the check for the same row at once")
	}
	return edit.Assuming(claim.Fix(r), assumptions...), nil
}

// isDeferred reports whether s, which may be nil, is in a defer statement.
func isDeferred(s *edit.Site) bool {
	return s != nil && slices.ContainsFunc(s.Around, edit.Is[*ast.DeferStmt])
}

const noJoin = "the fix cannot pass one transaction to both the work and the record"

// inOwnHelper returns the fix that uses the module's transaction helper, or nil.
func inOwnHelper(p *edit.Package, f *finding.Finding, r claim.Request) []finding.Fix {
	m, err := newMarker(p, f)
	if f.Check.MarksFirst && len(r.Include) == 1 { // the check is a claim, which admits one delivery already
		m, err = &marker{change: p.Change()}, nil
	}
	if err == nil && m.counts {
		err = m.countRows()
	}
	if err != nil {
		return nil
	}
	assumptions, err := claim.InOwnTransaction(m.change, r)
	if err != nil {
		return nil
	}
	return fix.Offered(edit.Assuming(m.fixes(), assumptions...))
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
func permanentKey(s *edit.Site, f *finding.Finding, steps []ast.Node) []ast.Expr {
	d, check, record := f.Check, steps[0], steps[len(steps)-1]
	changesRecords := func(w facts.Write) bool { return !w.OnlyInserts() }
	switch {
	case d.Table == "":
		return nil
	case check == record && !d.MarksFirst, record == ast.Node(s.Call): // no step of its own records the message
		return nil
	case !alwaysRecords(s, check, record), slices.ContainsFunc(facts.Of(s.Package).PossibleWrites(facts.CheckedTable(s.Package, f)), changesRecords):
		return nil
	}
	var key []ast.Expr
	for call := range edit.All[*ast.CallExpr](check) {
		for _, arg := range call.Args {
			address, _ := arg.(*ast.UnaryExpr)
			isScanTarget := address != nil && address.Op == token.AND && s.CalleeName(call) == "Scan"
			if tv := s.Info.Types[arg]; tv.Value == nil && !edit.IsContext(tv.Type) && !facts.IsHandle(s.Package, tv.Type) && !isScanTarget {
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
