package ir

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/sqltext"
)

// Chained is the statement of a builder's chain, with what its placeholders are given;
// nil where there are no clauses.
func (e *Effect) Chained() (*sqltext.Statement, func(sqltext.Column) *Lineage) {
	set, where := "", ""
	var sets, wheres []*Lineage
	for _, c := range e.Data.Clauses {
		text := c.Text
		switch {
		case text == "":
		case c.Kind == "set":
			if !strings.Contains(text, "=") {
				if len(c.Params) != 1 || e.SetsExpression(text) {
					continue
				}
				text += " = ?"
			}
			set, sets = Joined(set, text, ", "), append(sets, c.Params...)
		case c.Kind == "where":
			if !strings.ContainsAny(text, "=<>? ") && len(c.Params) == 1 {
				text += " = ?"
			}
			where, wheres = Joined(where, text, " AND "), append(wheres, c.Params...)
		}
	}
	if set == "" && where == "" || e.Kind != catalog.Read && e.Op != catalog.Update && e.Op != catalog.Save {
		return nil, nil
	}
	if set == "" {
		set = "id = id"
	}
	if where != "" {
		where = " WHERE " + where
	}
	s := sqltext.ParseText("UPDATE t SET " + set + where)
	params := append(sets, wheres...)
	return &s[0], func(c sqltext.Column) *Lineage {
		if c.Param > 0 && c.Param <= len(params) {
			return params[c.Param-1]
		}
		return e.LineageOf(c)
	}
}
