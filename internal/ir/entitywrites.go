package ir

import (
	"slices"
	"strings"
)

// SetsExpression: a column is set to what SQL computes.
func (e *Effect) SetsExpression(column string) bool {
	return slices.ContainsFunc(e.Data.Clauses, func(c Clause) bool {
		return c.Kind == "set" && strings.HasPrefix(c.Text, column+" = ")
	})
}
