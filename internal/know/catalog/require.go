package catalog

import (
	"fmt"
	"slices"
	"strings"
)

// A RequirementKind is the key under which the settings state a requirement.
type RequirementKind string

// The kinds of requirement.
const (
	NoPoolWrite        RequirementKind = "no-pool-write-in-tx"
	InTransaction      RequirementKind = "in-transaction"
	WithEachChange     RequirementKind = "with-each-change-of"
	GuardedColumn      RequirementKind = "guarded"
	IdempotentHandlers RequirementKind = "idempotent-handlers"
)

// A Requirement is a rule that the settings state under require.
type Requirement struct {
	Kind RequirementKind
	// Table or Function says which writes it is about.
	Table    string
	Function Symbol
	// Column is set for GuardedColumn, and the table Changed for WithEachChange.
	Column, Changed string
	// File and Line are its place in the settings.
	File string
	Line int
}

// Subject returns the table, column or function of r, or "".
func (r Requirement) Subject() string {
	switch {
	case r.Function != Symbol{}:
		return r.Function.String()
	case r.Column != "":
		return r.Table + "." + r.Column
	}
	return r.Table
}

// String returns r in the words of the settings.
func (r Requirement) String() string {
	if r.Kind == WithEachChange {
		return fmt.Sprintf("%s %s %s", r.Subject(), r.Kind, r.Changed)
	}
	return strings.TrimSpace(string(r.Kind) + " " + r.Subject())
}

// Restates reports whether r and other differ only in their place and spelling.
func (r Requirement) Restates(other Requirement) bool {
	bare := func(r Requirement) Requirement {
		return Requirement{Kind: r.Kind, Table: BareName(r.Table), Function: r.Function, Column: BareName(r.Column), Changed: BareName(r.Changed)}
	}
	return bare(r) == bare(other)
}

// Requirements returns the requirements of the settings, in their order.
func (c *Catalog) Requirements() []Requirement { return slices.Clone(c.required) }

// Requires reports whether the settings state a requirement of the given kind.
func (c *Catalog) Requires(kind RequirementKind) bool {
	return slices.ContainsFunc(c.required, func(r Requirement) bool { return r.Kind == kind })
}

func requireFields() []field[Config] {
	flag := func(kind RequirementKind, about string) field[Config] {
		return field[Config]{string(kind), about, truthShape, func(p *problems, c *Config, v pair) {
			if p.truth(v) {
				c.Required = append(c.Required, Requirement{Kind: kind, File: p.file, Line: v.line})
			}
		}}
	}
	return []field[Config]{
		flag(NoPoolWrite, "While a transaction is open, every write to the database goes through it."),
		{string(InTransaction), "The tables and functions that are written only in the transaction of a change.", recordsSchema(), (*problems).readRecords},
		{string(GuardedColumn), "The columns, as table.column, whose every update tests the stored value.", listOf(textShape), (*problems).readGuarded},
		flag(IdempotentHandlers, "Every handler is proven or declared to be idempotent."),
	}
}

// A record is an item under in-transaction.
type record struct {
	table, function string
	changed         pair
}

var recordFields = []field[record]{
	textField("table", "The table, by its SQL name or row type, whose inserts are meant.", func(r *record) *string { return &r.table }),
	textField("function", "The full name of the function whose writes are meant.", func(r *record) *string { return &r.function }),
	{string(WithEachChange), "The tables whose every change needs such a write in its transaction.", listOf(textShape),
		func(_ *problems, r *record, v pair) { r.changed = v }},
}

func recordsSchema() schema {
	one := objectOf(recordFields)
	one["type"], one["oneOf"] = "object", []schema{{"required": []string{"table"}}, {"required": []string{"function"}}}
	return listOf(one)
}

func (p *problems) readRecords(c *Config, list pair) {
	for _, item := range p.items(list) {
		var rec record
		before := len(p.errs)
		readFields(p, item, &rec, recordFields)
		r := Requirement{Kind: InTransaction, Table: rec.table, File: p.file, Line: item.line}
		switch {
		case len(p.errs) > before:
			continue
		case (rec.table == "") == (rec.function == ""):
			p.add(r.Line, "%s: either table or function is wanted", list.key)
		case rec.function != "":
			var err error
			if r.Function, err = ParseSymbol(rec.function); err != nil {
				p.add(r.Line, "%v", err)
			}
		}
		c.Required = append(c.Required, r)
		for _, table := range p.items(rec.changed) {
			r.Kind, r.Line = WithEachChange, table.line
			r.Changed = p.text(table)
			c.Required = append(c.Required, r)
		}
	}
}

func (p *problems) readGuarded(c *Config, list pair) {
	for _, item := range p.items(list) {
		line := item.line
		name := p.text(item)
		if dot := strings.LastIndexByte(name, '.'); dot > 0 && dot < len(name)-1 {
			c.Required = append(c.Required, Requirement{Kind: GuardedColumn, Table: name[:dot], Column: name[dot+1:], File: p.file, Line: line})
		} else if name != "" {
			p.add(line, "%s: %q is no table.column", list.key, name)
		}
	}
}
