package repo

import (
	"bytes"
	"go/build/constraint"
	"slices"
	"strings"
)

// This file reads the build constraints of Go files.

// toolTags by convention mark files that are never part of a service.
var toolTags = strings.Fields("ignore tools generate wireinject mage")

// IsToolTag reports whether tag is one that no build of a service sets.
func IsToolTag(tag string) bool { return slices.Contains(toolTags, tag) }

// BuildConstraint returns the //go:build line in the text of a file, or nil if it has no valid one.
func BuildConstraint(text []byte) constraint.Expr {
	for data := range bytes.Lines(text) {
		switch line := strings.TrimSpace(string(data)); {
		case strings.HasPrefix(line, "package "):
			return nil
		case constraint.IsGoBuild(line):
			expr, _ := constraint.Parse(line)
			return expr
		}
	}
	return nil
}

// HasTag reports whether a tag of expr satisfies match.
func HasTag(expr constraint.Expr, match func(tag string) bool) (found bool) {
	expr.Eval(func(tag string) bool { // Eval does not short-circuit, so it visits all tags
		found = found || match(tag)
		return false
	})
	return found
}

// needsToolTag reports whether expr, which may be nil, holds only with a tool tag. It tries the other tags
// all set and all unset.
func needsToolTag(expr constraint.Expr) bool {
	if expr == nil || !HasTag(expr, IsToolTag) {
		return false
	}
	return !expr.Eval(func(tag string) bool { return !IsToolTag(tag) }) && !expr.Eval(func(string) bool { return false })
}
