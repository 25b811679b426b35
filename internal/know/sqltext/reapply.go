package sqltext

import (
	"slices"
	"strings"
)

// MayReject returns the comparisons that may fail for a row that set has just changed. The
// others cannot keep a statement from applying twice.
func MayReject(set, compared []Column) []Column {
	return slices.DeleteFunc(slices.Clone(compared), func(c Column) bool {
		i := slices.IndexFunc(set, func(x Column) bool { return x.Name == c.Name })
		return i >= 0 && holdsFor(c, set[i], compared)
	})
}

// holdsFor reports whether c, one of all, is known to accept the assigned value.
func holdsFor(c, value Column, all []Column) bool {
	switch value.From {
	case FromParam:
		if c.OrNull { // in v IS NULL OR v <= $2, the other alternative decides
			return slices.ContainsFunc(all, func(x Column) bool { return x.Name == c.Name && !x.OrNull && holdsFor(x, value, all) })
		}
		isIdentified := c.Param > 0 || c.ParamName != ""
		same := c.From == FromParam && isIdentified && c.Param == value.Param && c.ParamName == value.ParamName
		acceptsEqual := c.Op == "=" || c.Op == "<=" || c.Op == ">="
		return same && c.Offset == value.Offset && acceptsEqual
	case FromLiteral:
		if c.Op == "<>" || c.Op == "not in" || c.Op == "is not" {
			return c.From == FromNull || c.From == FromLiteral && !MayEqual(c.Literal, value.Literal)
		}
		return c.isEquality() && slices.ContainsFunc(all, func(x Column) bool {
			return x.Name == c.Name && x.isEquality() && x.From == FromLiteral && x.Literal == value.Literal
		})
	}
	return false
}

func (c Column) isEquality() bool { return c.Op == "=" || c.Op == "in" }

// MayEqual reports whether a database may regard two literals as equal.
func MayEqual(x, y string) bool { return spelling(x) == spelling(y) }

// spelling returns one form for the literals that a database may regard as equal.
func spelling(literal string) string {
	switch literal = strings.ToLower(literal); literal {
	case "t", "true":
		return "1"
	case "f", "false":
		return "0"
	}
	return literal
}

// LetsRowDecide reports whether c is an expression such as GREATEST or CASE, in which the
// stored row decides whether the new value is kept.
func (c Column) LetsRowDecide() bool {
	return c.From == FromExpr && slices.Contains([]string{"greatest", "least", "max", "min", "case", FillsNull}, c.Ref)
}

// Commutes reports whether c keeps the greatest, the least or the first of the
// values that it is given, so that such assignments commute.
func (c Column) Commutes() bool { return c.SelectsOperand() && c.Ref != "coalesce" && !c.Settles }

// MentionsSerializable reports whether a statement or constant names the isolation level
// SERIALIZABLE.
func MentionsSerializable(text string) bool {
	return strings.Contains(strings.ToLower(text), "serializable")
}
