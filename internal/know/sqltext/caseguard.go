package sqltext

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
)

// A CaseGuard is a condition in which a value selects the stored states that match:
//
//	status IS NULL OR status = $2 OR CASE $2 WHEN 'open' THEN status <> 'paid' ELSE TRUE END
//
// The operands before CASE are optional.
type CaseGuard struct {
	// Selector is the value after CASE, with the name of the tested column.
	Selector Column
	Arms     []CaseArm
	Else     CaseArm
}

// A CaseArm is one branch of a CaseGuard. The zero value admits no state, as a missing ELSE does.
type CaseArm struct {
	When string
	// States are the only ones that match or, if Excludes is set, the only ones that do not.
	States   []string
	Excludes bool
}

// Admits reports whether a row in the stored state matches if the selector has another state as its value.
func (g CaseGuard) Admits(stored, value string) bool {
	arm := g.Else
	if i := slices.IndexFunc(g.Arms, func(a CaseArm) bool { return a.When == value }); i >= 0 {
		arm = g.Arms[i]
	}
	return slices.Contains(arm.States, stored) != arm.Excludes
}

// caseGuards returns the guards that a row must pass to match the condition s.
func (r *reader) caseGuards(s span, depth int) (out []CaseGuard) {
	s = r.bare(s)
	switch {
	case s.empty(), depth > limit.ConditionNesting.Max():
	case r.find(s, "OR", "XOR", "||") == s.hi && r.find(s, "AND") < s.hi:
		for _, term := range r.split(s, "AND") {
			out = append(out, r.caseGuards(term, depth+1)...)
		}
	default:
		if g, ok := r.caseGuard(r.split(s, "OR")); ok {
			out = append(out, g)
		}
	}
	return out
}

// caseGuard reads the operands of a disjunction. It fails unless it understands every token.
func (r *reader) caseGuard(operands []span) (g CaseGuard, ok bool) {
	s := r.bare(operands[len(operands)-1])
	if s.empty() || !r.is(s.lo, "CASE") || !r.is(s.hi-1, "END") || r.next(s.lo) != s.hi {
		return g, false
	}
	otherwise := r.find(span{s.lo + 1, s.hi - 1}, "ELSE")
	parts := r.split(span{s.lo + 1, otherwise}, "WHEN")
	if len(parts) == 0 {
		return g, false
	}
	selector, _ := r.atom(r.trim(parts[0]), 0)
	if selector.From != FromParam && selector.From != FromExcluded {
		return g, false
	}
	c := caseReader{reader: r}
	for _, part := range parts[1:] {
		then := r.find(part, "THEN")
		arm := c.arm(span{min(then+1, part.hi), part.hi})
		arm.When = c.state(span{part.lo, then})
		g.Arms = append(g.Arms, arm)
	}
	if otherwise < s.hi-1 {
		g.Else = c.arm(span{otherwise + 1, s.hi - 1})
	}
	for _, operand := range operands[:len(operands)-1] {
		c.alternative(operand, selector)
	}
	g.Selector = selector
	g.Selector.Name = c.tested
	return g, !c.failed && c.tested != ""
}

// A caseReader reads the parts of a CaseGuard, which must all test one column.
type caseReader struct {
	*reader
	tested string
	failed bool
}

func (c *caseReader) require(ok bool) { c.failed = c.failed || !ok }

// afterColumn returns what follows the tested column at the start of s.
func (c *caseReader) afterColumn(s span) span {
	p, end := c.path(s.lo)
	c.require(p.name != "" && !c.isForeign(p.qualifier) && !c.excluded(p.qualifier))
	c.require(c.tested == "" || c.tested == p.name)
	c.tested = p.name
	return span{min(end, s.hi), s.hi}
}

func (c *caseReader) state(s span) string {
	value, _ := c.atom(c.trim(s), 0)
	c.require(value.From == FromLiteral)
	return value.Literal
}

// arm reads TRUE, FALSE, or a comparison of the column with constants.
func (c *caseReader) arm(s span) (arm CaseArm) {
	if s = c.bare(s); s.hi-s.lo == 1 && oneOf(c.at(s.lo).up, "TRUE", "FALSE") {
		return CaseArm{Excludes: c.is(s.lo, "TRUE")}
	}
	if s = c.afterColumn(s); c.is(s.lo, "NOT", "IN") {
		arm.Excludes, s.lo = true, s.lo+1
	}
	switch op, operand := c.at(s.lo).up, (span{min(s.lo+1, s.hi), s.hi}); {
	case op == "IN" && c.whole(operand):
		for _, item := range c.commas(c.group(operand.lo)) {
			arm.States = append(arm.States, c.state(item))
		}
	case oneOf(op, "=", "<>", "!="):
		arm.States, arm.Excludes = []string{c.state(operand)}, op != "="
	default:
		c.failed = true
	}
	return arm
}

// alternative accepts an operand that admits only rows with no state to lose: the column is
// null, or already equals the selector.
func (c *caseReader) alternative(s span, selector Column) {
	s = c.afterColumn(c.bare(s))
	value, _ := c.atom(c.trim(span{min(s.lo+1, s.hi), s.hi}), 0)
	c.require(c.is(s.lo, "IS") && value.From == FromNull || c.is(s.lo, "=") && value == selector)
}
