package sqltext

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
)

// value classifies the origin of a value. own is the column that it is assigned to, or "".
func (r *reader) value(s span, own string) Column {
	s = r.trim(s)
	if c, ok := r.atom(s, 1); ok {
		return c
	}
	if r.is(s.lo, "VALUES", "(") && r.next(s.lo+1) == s.hi {
		p, _ := r.path(s.lo + 2)
		return Column{From: FromExcluded, Ref: p.name}
	}
	if c, ok := r.fallback(s); ok {
		return c
	}
	if rest, ok := r.delta(s, own); ok {
		l := r.leaves(rest)
		c := l.source()
		successor := l.only() == "1" && r.find(s, "-", "*", "/") == s.hi
		return Column{
			From: FromDelta, Param: c.Param, ParamName: c.ParamName, Literal: l.only(),
			Successor: successor, Subtracts: r.subtracts(s), Scales: r.find(s, "+", "-") == s.hi,
		}
	}
	l := r.leaves(s)
	c := l.source()
	if own != "" && r.addsToColumn(s, own, limit.SQLNesting.Max()) {
		return Column{From: FromDelta, Param: c.Param, ParamName: c.ParamName, Subtracts: r.subtracts(s)}
	}
	if c.From == FromExpr && c.Ref == "" {
		c.Ref = r.outerOperation(s)
		if own != "" && r.coalesces(s) && r.own(s, own) {
			c.Ref = FillsNull
		}
	}
	assignsExpr := c.From == FromExpr && own != ""
	if assignsExpr && (r.appends(s, own) || c.SelectsOperand() && r.operandBuildsOn(s, own)) {
		c.Ref = Appends
	}
	readsNoRow := len(l.cols) == 0 && !l.query && !l.gap
	c.Settles = c.From == FromExpr && (readsNoRow || r.mergesObjects(s))
	c.AddsParams = own != "" && readsNoRow && len(l.params) > 0 && r.find(span{s.lo + 1, s.hi}, "+", "-") < s.hi
	if c.AddsParams && r.find(s, "+", "-", "*", "/") == s.hi-2 && r.is(s.hi-2, "+") && r.at(s.hi-1).text == "1" {
		c.Offset = 1
	}
	return c
}

// subtracts computes Column.Subtracts.
func (r *reader) subtracts(s span) (minus bool) {
	for _, tok := range r.toks[s.lo:s.hi] {
		if tok.up == "+" {
			return false
		}
		minus = minus || tok.up == "-"
	}
	return minus
}

// mergesObjects reports whether s applies || to a JSON object, as its default shows in
// COALESCE(attributes, '{}'::jsonb) || $1, and to a value that reads no column.
func (r *reader) mergesObjects(s span) bool {
	op := r.find(s, "||")
	if op == s.hi {
		return false
	}
	if added := r.leaves(span{op + 1, s.hi}); len(added.cols) > 0 || added.query || added.gap {
		return false
	}
	for i := s.lo; i < op; i++ {
		if r.at(i).text == "{}" && r.is(i+1, "::", "JSONB") {
			return true
		}
	}
	return false
}

// IsRandom reports whether c calls a function that generates a UUID, a random number or a sequence value.
func (c Column) IsRandom() bool {
	return c.From == FromExpr && isRandomFunc(c.Ref)
}

func isRandomFunc(name string) bool {
	return strings.Contains(name, "uuid") || name == "random" || name == "nextval"
}

// generates reports whether the text calls a function that gives a new value each time.
func (t *text) generates() bool {
	for i, tok := range t.toks {
		selectsTime := isClockFunc(tok.up) && t.at(t.parent[i]+1).up == "SELECT"
		if t.at(i+1).up == "(" && (selectsTime || isRandomFunc(strings.ToLower(tok.up))) {
			return true
		}
	}
	return false
}

// FillsNull is the Ref of COALESCE(column, x), which sets the column only while it is null.
const FillsNull = "fill"

// Appends is the Ref of column || x and CONCAT(column, x), which keep the old text. It is also that
// of a function such as COALESCE with an operand that builds on the old value.
const Appends = "append"

// SelectsOperand reports whether c is an expression whose result is one of its operands,
// so that assigning it again changes nothing.
func (c Column) SelectsOperand() bool {
	switch c.Ref {
	case "coalesce", FillsNull, "greatest", "least":
		return c.From == FromExpr
	}
	return false
}

// fallback reads a COALESCE as its first operand if that is a placeholder followed by no
// column, or the proposed value of an upsert.
func (r *reader) fallback(s span) (Column, bool) {
	if !r.coalesces(s) {
		return Column{}, false
	}
	args := r.commas(r.group(s.lo + 1))
	if len(args) < 2 {
		return Column{}, false
	}
	c := r.plainValue(args[0], 1)
	if c.From == FromExcluded {
		return c, true
	}
	if c.From != FromParam {
		return Column{}, false
	}
	l := r.leaves(span{args[1].lo, args[len(args)-1].hi})
	return c, len(l.cols) == 0 && !l.query && l.impure == ""
}

func (t *text) coalesces(s span) bool {
	return t.isCall(s) && oneOf(t.at(s.lo).up, "COALESCE", "IFNULL", "ISNULL", "NVL")
}

// outerOperation returns the function or keyword that computes an expression.
func (r *reader) outerOperation(s span) string {
	switch first := r.at(s.lo); {
	case first.up == "CASE":
		return "case"
	case r.isCall(s) && first.kind == isWord, first.up == "NOT" || first.up == "DEFAULT":
		return strings.ToLower(first.up)
	}
	return ""
}

// atom reads a value of one token, a number with its sign, or a column; see reference for steps.
func (r *reader) atom(s span, steps int) (Column, bool) {
	tok := r.at(s.lo)
	if s.hi-s.lo == 2 && (tok.up == "-" || tok.up == "+") && r.at(s.lo+1).kind == isNumber {
		return Column{From: FromLiteral, Literal: strings.TrimPrefix(tok.up, "+") + r.at(s.lo+1).text}, true
	}
	switch {
	case s.empty():
		return Column{From: FromUnknown}, true
	case s.hi-s.lo > 1:
	case tok.kind == isParam:
		return Column{From: FromParam, Param: tok.ord, ParamName: tok.text}, true
	case hasGap(tok.text):
		return Column{From: FromUnknown}, true
	case tok.kind == isString, tok.kind == isNumber:
		return Column{From: FromLiteral, Literal: tok.text}, true
	case tok.up == "TRUE", tok.up == "FALSE":
		return Column{From: FromLiteral, Literal: strings.ToLower(tok.up)}, true
	case tok.up == "NULL":
		return Column{From: FromNull}, true
	case isClockWord(tok.up):
		return Column{From: FromNow}, true
	case tok.up == "DEFAULT":
		return Column{From: FromExpr, Ref: "default"}, true
	}
	if p, end := r.path(s.lo); end == s.hi {
		return r.reference(p, steps), true
	}
	return Column{}, false
}

// reference reads a column as a value. It follows columns of derived tables for at most
// the given number of steps.
func (r *reader) reference(p path, steps int) Column {
	if p.name == "" {
		return Column{From: FromUnknown}
	}
	if r.excluded(p.qualifier) {
		return Column{From: FromExcluded, Ref: p.name}
	}
	if s, ok := r.lookup(p); ok && steps > 0 {
		c := r.plainValue(s, steps-1)
		if c.From == FromParam || c.From == FromLiteral || c.From == FromNow || c.From == FromNull {
			return c
		}
	}
	return Column{From: FromColumnRef, Ref: p.full()}
}

// plainValue reads a value of a derived table.
func (r *reader) plainValue(s span, steps int) Column {
	s = r.trim(s)
	if c, ok := r.atom(s, steps); ok {
		return c
	}
	return r.leaves(s).source()
}

func (r *reader) excluded(qualifier string) bool {
	return qualifier == "excluded" || qualifier != "" && qualifier == r.proposed
}

// trim removes the parts that do not change a value: parentheses, casts, the type before a
// literal, and a gap after a complete value.
func (r *reader) trim(s span) span {
	for {
		before := s
		s = r.bare(s)
		if n := s.hi - s.lo; n > 1 && r.at(s.hi-1).kind == isWord && strings.ContainsRune(r.at(s.hi-1).text, openGap) &&
			r.at(s.hi-2).kind != isOp && r.at(s.hi-2).up != "." {
			s.hi--
		}
		if r.at(s.lo).kind == isWord && r.at(s.lo+1).kind == isString && s.hi-s.lo == 2 {
			s.lo++
		}
		if end := r.primary(s.lo); end < s.hi && r.at(end).up == "::" && r.castEnd(end) >= s.hi {
			s.hi = end
		}
		if r.castCall(s) {
			g := r.group(s.lo + 1)
			s = span{g.lo, r.find(g, "AS")}
		}
		if s == before {
			return s
		}
	}
}

// castCall reports whether a span is CAST(x AS type).
func (r *reader) castCall(s span) bool {
	return r.isCall(s) && oneOf(r.at(s.lo).up, "CAST", "TRY_CAST", "SAFE_CAST")
}

// primary returns the end of the name, call, group or single token at i.
func (t *text) primary(i int) int {
	tok := t.at(i)
	if tok.kind == isEnd {
		return i
	}
	if !tok.name() {
		return t.next(i)
	}
	_, end := t.path(i)
	for t.at(end).up == "(" || t.at(end).up == "[" {
		end = t.next(end)
	}
	return end
}

// castEnd returns the end of the casts that begin at i.
func (t *text) castEnd(i int) int {
	for t.at(i).up == "::" {
		_, i = t.path(i + 1)
		for t.at(i).up == "PRECISION" || t.at(i).up == "VARYING" {
			i++
		}
		for t.at(i).up == "(" || t.at(i).up == "[" {
			i = t.next(i)
		}
		if t.is(i+1, "TIME", "ZONE") {
			i += 3
		}
	}
	return i
}

// delta reports whether s adds something to the column own, and returns that operand.
func (r *reader) delta(s span, own string) (rest span, ok bool) {
	if own == "" {
		return s, false
	}
	op := r.find(s, "+", "-", "*", "/")
	if op == s.hi || op == s.lo {
		return s, false
	}
	if r.own(span{s.lo, op}, own) || r.boundsOwn(span{s.lo, op}, own) {
		rest = span{op + 1, s.hi}
		return rest, !r.key(rest)
	}
	for last := op; ; { // x + col
		after := r.find(span{last + 1, s.hi}, "+", "-", "*", "/")
		if after == s.hi {
			return span{s.lo, last}, r.own(span{last + 1, s.hi}, own)
		}
		last = after
	}
}

// key reports whether s is a non-numeric string, as in document - 'key'.
func (t *text) key(s span) bool {
	tok := t.at(s.lo)
	return s.hi-s.lo == 1 && tok.kind == isString && strings.Trim(tok.text, "0123456789.-") != ""
}

// own reports whether an operand is the column itself, or zero where it is null.
func (r *reader) own(s span, own string) bool {
	p, ok := r.copiedColumn(s)
	return ok && (p.name == own || strings.HasPrefix(p.name, own+".")) && !r.isForeign(p.qualifier)
}

// boundsOwn reports whether an operand is the column with a lower bound, as in GREATEST(paid_until, now()).
func (r *reader) boundsOwn(s span, own string) bool {
	isOwn := func(arg span) bool { return r.own(arg, own) }
	return r.is(s.lo, "GREATEST") && r.isCall(s) && slices.ContainsFunc(r.commas(r.group(s.lo+1)), isOwn)
}

// copiedColumn returns the column whose value s has, apart from casts and a default for null.
func (r *reader) copiedColumn(s span) (path, bool) {
	s = r.trim(s)
	if r.coalesces(s) {
		g := r.group(s.lo + 1)
		s = r.trim(span{g.lo, r.find(g, ",")})
	}
	p, end := r.path(s.lo)
	return p, end == s.hi
}
