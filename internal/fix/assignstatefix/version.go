package assignstatefix

import (
	"go/ast"
	"go/types"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

const versionMessage = "skip the write if the message is older than the row"

// guardVersion makes a statement skip rows with a newer version. If the statement does
// not store the version yet, it is taken from the message.
func guardVersion(site *edit.Site, o *finding.Overwrite, declared string, counted bool) []finding.Fix {
	if sql := literalSetting(site, o.Column); sql != nil && !counted &&
		!slices.ContainsFunc(sql.assignments(), func(c sqltext.Column) bool { return catalog.SameName(c.Name, declared) }) {
		return addVersion(sql, o, declared)
	}
	if update := gormUpdateOf(site); update != nil && !counted && !slices.ContainsFunc(update.columns, func(c string) bool { return catalog.SameName(c, declared) }) {
		return update.addVersion(o, declared)
	}
	version, declined := checkVersion(site.Package, o, declared)
	if declined != nil {
		return declined
	}
	sql, update := literalSetting(site, version), gormUpdateOf(site)
	switch {
	case sql == nil && update == nil:
		return declineStatement()
	case counted:
		return declineCounted()
	case sql == nil:
		return edit.Assuming(update.skipNewer(version), supersedes(o))
	}
	own := sql.parsed()
	if declined := sql.skipNewer(version); declined != nil {
		return declined
	}
	fixes := sql.offer(versionMessage)
	for _, w := range facts.Of(site.Package).Writes(o.Table) {
		if other := updatedColumns(w.Statement); slices.Contains(other, version) && !slices.Equal(other, updatedColumns(own)) {
			fixes = edit.Assuming(fixes, supersedes(o))
		}
	}
	if !isOrderedArgument(site, own, version) {
		fixes = edit.Assuming(fixes, "the message's "+version+" is never NULL and is compared as a number or a time")
	}
	return fixes
}

func supersedes(o *finding.Overwrite) string {
	return "a newer message makes this one obsolete even if it sets other columns of " + o.Table
}

// skipNewer adds the comparison of a column that the statement sets. An equal value is
// written, because two events may have the same time.
func (s *sqlLiteral) skipNewer(version string) (declined []finding.Fix) {
	if slices.ContainsFunc(s.assignments(), func(c sqltext.Column) bool { return c.From == sqltext.FromDelta }) {
		return fix.Decline("the statement also makes a relative update, which a late message must still apply", "split it into two statements")
	}
	return s.compare(version, func(stored, value string) string { return orNull(stored, " <= "+value) })
}

// addVersion stores and compares the message's version, and adds the column to the
// schema if it is missing.
func addVersion(sql *sqlLiteral, o *finding.Overwrite, name string) []finding.Fix {
	site := sql.site
	value, declined := messageVersion(site)
	if declined == nil {
		declined = checkWriters(site.Package, o, name)
	}
	if declined != nil {
		return declined
	}
	table, exists := facts.Of(site.Package).Table(o.Table), false
	if table != nil {
		i := slices.IndexFunc(table.Columns, func(c string) bool { return catalog.SameName(c, name) })
		if exists = i >= 0; exists {
			name = table.Columns[i]
		}
	}
	placeholder := sql.nextPlaceholder()
	text, before, ok := sqltext.Assign(sql.text, name, placeholder)
	target := sqltext.Target(sql.text)
	if !ok || placeholder == "" || target == "" {
		return declineStatement()
	}
	if placeholder != "?" {
		before = len(sql.args)
	}
	sql.text, sql.args = text, slices.Insert(sql.args, min(before, len(sql.args)), argument{text: value.Text})
	if declined := sql.skipNewer(name); declined != nil {
		return declined
	}
	fixes := edit.Assuming(sql.offer(versionMessage), supersedes(o))
	if exists {
		return edit.Assuming(fixes, name+" holds only values of "+value.Text)
	}
	return addingColumn(fixes, finding.NewColumn{Table: target, Name: name, MayExist: table == nil && placeholder != "?"}, value, placeholder != "?")
}

// addingColumn makes fixes add the column that stores a version.
func addingColumn(fixes []finding.Fix, column finding.NewColumn, value facts.Operand, isPostgres bool) []finding.Fix {
	switch {
	case !edit.IsTime(value.Type):
		column.Type = "bigint"
	case isPostgres:
		column.Type = "timestamptz"
	default:
		column.Type = "datetime(6)"
	}
	if len(fix.Offered(fixes)) > 0 {
		fixes[0].Column = &column
	}
	return edit.Assuming(fixes, "the column exists before this code runs, and no SELECT * fails on it: "+column.Add())
}

// messageVersion returns the declared version, or else the event time, of the message
// that is in scope.
func messageVersion(s *edit.Site) (facts.Operand, []finding.Fix) {
	value, ok := messageField(s, func(m catalog.MessageType) string { return m.Version })
	if !ok {
		value, ok = messageField(s, func(m catalog.MessageType) string { return m.Time })
	}
	if !ok || !isInteger(value.Type) && !edit.IsTime(value.Type) {
		return value, facts.RequireField(s, "the write stores no version, and no single message with a declared integer version or time is in scope",
			facts.MessageCandidate(s, facts.MessageVersion), facts.MessageVersion)
	}
	return value, nil
}

// messageField returns the field that path selects if exactly one variable has it.
func messageField(s *edit.Site, path func(catalog.MessageType) string) (field facts.Operand, ok bool) {
	count := 0
	for _, v := range s.Vars(s.Around[0].Pos()) {
		entry, _ := facts.MessageType(s.Package, v.Type())
		if x, ok := facts.Select(s.Package, v, path(entry)); ok {
			field, count = x, count+1
		}
	}
	return field, count == 1
}

// fixArrival stores the declared time of the event instead of the current time, and
// compares it with the stored one unless the statement does so already.
func fixArrival(site *edit.Site, o *finding.Overwrite) []finding.Fix {
	const next = "store the event's own time from the message"
	at, ok := messageField(site, func(m catalog.MessageType) string { return m.Time })
	if !ok || !edit.IsTime(at.Type) {
		return facts.RequireField(site, "no single message with a declared time.Time of its event is in scope", facts.MessageCandidate(site, facts.MessageTime), facts.MessageTime)
	}
	sql := literalSetting(site, o.Column)
	switch {
	case o.Shared:
		return declineShared()
	case sql == nil:
		return declineStatement()
	case usesRowCount(site.Package, o.Calls) || usesResult(site):
		return declineCounted()
	case !sql.replaceClock(o.Column, at.Text):
		return fix.Decline(o.Column+" is not set from a time.Now() or now() of its own in this call", next)
	}
	if !slices.ContainsFunc(sql.parsed().Compared, func(c sqltext.Column) bool { return c.Name == o.Column }) {
		if declined := sql.skipNewer(o.Column); declined != nil {
			return declined
		}
	}
	return edit.Assuming(sql.offer("store the time of the event"),
		at.Text+" is always set, and the arrival times already in "+o.Column+" are older than any event still to be handled")
}

// replaceClock replaces the current time by value where the statement stores it in the
// column or compares it with the column.
func (s *sqlLiteral) replaceClock(column, value string) bool {
	var own, others []int
	for _, c := range slices.Concat(s.assignments(), s.parsed().Compared) {
		switch {
		case c.Name != column:
			others = append(others, c.Param)
		case c.From == sqltext.FromParam:
			own = append(own, c.Param)
		}
	}
	for _, n := range own {
		if n < 1 || n > len(s.args) || slices.Contains(others, n) {
			return false
		}
		arg := &s.args[n-1]
		now := clockCall(s.site, arg.expr)
		if now == nil {
			return false
		}
		arg.text = s.site.Rewritten(arg.expr, func(e *edit.Edits) { e.Replace(now, value) })
	}
	placeholder := s.nextPlaceholder()
	if text := sqltext.ReplaceClock(s.text, column, placeholder); placeholder != "" && placeholder != "?" && text != s.text {
		s.text, s.args = text, append(s.args, argument{text: value})
	} else if len(own) == 0 {
		return false
	}
	return !slices.ContainsFunc(s.assignments(), func(c sqltext.Column) bool { return c.Name == column && c.From == sqltext.FromNow })
}

// clockCall returns the call of time.Now in x, or nil.
func clockCall(s *edit.Site, x ast.Expr) *ast.CallExpr {
	for call := range edit.All[*ast.CallExpr](x) {
		if fn, ok := typeutil.Callee(s.Info, call).(*types.Func); ok && fn.FullName() == "time.Now" {
			return call
		}
	}
	return nil
}
