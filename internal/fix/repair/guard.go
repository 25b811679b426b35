package repair

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/category"
	"github.com/deliverylint/deliverylint/internal/know/finding"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// versionColumn is the column that a plan adds if the settings name none.
const versionColumn = "event_version"

// guardWrite plans the repair of assignstate.
func (p *planner) guardWrite() {
	callers, write := p.split(p.flow(-1))
	all, o := chain(slices.Concat(callers, write)), cmp.Or(p.f.Overwrite, &finding.Overwrite{})
	_, hasVersion := findVersion(all)
	switch {
	case all.last().Op == catalog.Index:
		p.chooseVersion(all)
		p.stepf(all.last().Pos, "Send version as the external version of the document in %s (version_type=external_gte), and treat a version conflict as success.", all.last().Callee)
		return
	case p.f.Category == category.ArrivalTime:
		p.chooseVersion(all)
		column := cmp.Or(o.Column, "<column>")
		p.stepf(p.f.Pos, "Store version in %s instead of the current time.", column)
		p.addCondition(all, o, "("+column+" IS NULL OR "+column+" <= <version>)", "")
	case !o.Open && len(o.Values) == 1 && !hasVersion:
		p.guardState(all, o)
	default:
		p.guardVersion(all, o)
	}
	p.stepf(p.f.Pos, "A late message now changes no row. Treat that as success, also if the code counts the rows or gets a no-rows error, so that the message is acknowledged.")
}

// guardState plans a condition on the stored state for a write of one constant.
func (p *planner) guardState(c chain, o *finding.Overwrite) {
	others := slices.DeleteFunc(slices.Clone(o.Known), func(s string) bool { return s == o.Values[0] })
	text := fmt.Sprintf("Decide which values of %s may be replaced by %s.", o.Column, sqlString(o.Values[0]))
	if len(others) > 0 {
		for i, s := range others {
			others[i] = sqlString(s)
		}
		text += " The code also stores " + strings.Join(others, ", ") + "."
	}
	p.step(p.f.Pos, text+" List only those that come before it, such as the initial state.", "")
	column := o.Column
	if isModel(c, column) {
		column = strings.ToLower(wordStart.ReplaceAllString(column, "${1}_$2"))
	}
	p.addCondition(c, o, column+" IN (<earlier states>)", "")
}

// isModel reports whether the name of a table or column is that of a gorm model or its field.
func isModel(c chain, name string) bool {
	d := driverOf(c.last())
	return d != nil && d.pool == "*gorm.DB" && token.IsExported(name)
}

var wordStart = regexp.MustCompile(`([a-z0-9])([A-Z])`)

func sqlString(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" }

// guardVersion plans a column that holds the version of the last message, and a condition on it.
func (p *planner) guardVersion(c chain, o *finding.Overwrite) {
	version := p.chooseVersion(c)
	table, column := cmp.Or(o.Table, tableOf(c)), versionColumn
	exists := false
	if pkg := p.anyPackage(); pkg != nil {
		column = cmp.Or(pkg.Program.Catalog().Table(o.Table).Version, column)
		t := pkg.Program.Table(o.Table)
		exists = t != nil && slices.Contains(t.Columns, column)
	}
	if !exists && driverOf(c.last()) != nil {
		if isModel(c, table) {
			table = "<table of " + table + ">"
		}
		add := finding.NewColumn{Table: withSchema(c, table), Name: column, Type: "bigint"}
		if isTime(version.Type) {
			add.Type = p.dialect().time
		}
		p.step(nowhere, "Add a migration for the version, unless another plan has done so. A query that reads all columns gets this one too.", add.Add()+";")
	}
	p.addCondition(c, o, "("+column+" IS NULL OR "+column+" <= <version>)", column)
}

// withSchema returns the name of a table as the statement of a chain qualifies it.
func withSchema(c chain, table string) string {
	qualified := regexp.MustCompile(`\w+\.` + regexp.QuoteMeta(table) + `\b`)
	return cmp.Or(qualified.FindString(statementOf(c.last())), table)
}

// chooseVersion adds the steps that make the variable version available at the last call of a chain.
func (p *planner) chooseVersion(c chain) messageField {
	const rule = "The producer must set it, and it must grow with each change of the row."
	version, ok := findVersion(c)
	typ := "int64"
	switch {
	case !ok:
		p.step(c[0].Pos, "No field looks like a version or an event time. Have the producer send one. "+rule, "version := <int64 from the message>")
	case version.declared:
		p.step(c[version.level].Pos, "Order the messages by their declared version.", "version := "+version.Text)
	default:
		p.step(c[version.level].Pos, "Order the messages by "+version.Text+". "+rule, "version := "+version.Text)
	}
	if ok {
		typ = typeName(c[version.level].site, version.Type)
	}
	p.passFromMessage(c[version.level:], "version "+typ)
	return version
}

// addCondition adds the step that makes the write of a chain conditional. If store is not
// "", the write also sets that column to the variable version.
func (p *planner) addCondition(c chain, o *finding.Overwrite, condition, store string) {
	leaf, text := c.last(), ""
	for _, at := range slices.Backward(c) {
		if text = statementOf(at); text != "" {
			leaf = at
			break
		}
	}
	action := "Add the condition to " + leaf.Callee
	if store != "" {
		action = "Make " + leaf.Callee + " store version in " + store + ", and add the condition"
	}
	note := "."
	if o.Shared {
		note += " Code that handles no message runs this write too, so change a copy that only handlers use."
	}
	if leaf.isGenerated() {
		note += " This file is generated: change the query that it comes from, regenerate it, and pass any new parameter."
	}
	d := driverOf(leaf)
	switch {
	case text != "":
		p.step(leaf.Pos, action+note, guarded(text, condition, store))
	case d != nil && d.pool == "*gorm.DB":
		args := strconv.Quote(strings.ReplaceAll(condition, "<version>", "?"))
		if strings.Contains(condition, "<version>") {
			args += ", version"
		}
		p.step(leaf.Pos, action+note+" Use Updates rather than Save, which inserts if no row matches.", ".Where("+args+")")
	default:
		p.step(leaf.Pos, action+", in the form that its library has for a filter"+note, condition)
	}
}

// statementOf returns the constant SQL text that a call is given, or "".
func statementOf(c call) string {
	if !c.isCall() {
		return ""
	}
	for _, arg := range c.site.Call.Args {
		value := c.site.Info.Types[arg].Value
		if id, ok := arg.(*ast.Ident); ok && value == nil {
			if origin := c.site.Module.Origin(c.site.Package, id); origin.Expr != nil {
				value = origin.Pkg.Info.Types[origin.Expr].Value
			}
		}
		if value != nil && value.Kind() == constant.String && sqltext.ParseText(constant.StringVal(value))[0].Writes {
			return constant.StringVal(value)
		}
	}
	return ""
}

// guarded returns a statement with the condition and the assignment of addCondition, or
// only those two if the statement has no place for them.
func guarded(statement, condition, store string) string {
	version, note := "?", "-- Pass version for each new placeholder."
	if strings.Contains(statement, "$1") {
		n := 1
		for strings.Contains(statement, "$"+strconv.Itoa(n)) {
			n++
		}
		version, note = "$"+strconv.Itoa(n), "-- Pass version as $"+strconv.Itoa(n)+"."
	}
	if !strings.Contains(condition, "<version>") {
		note = ""
	}
	condition = strings.ReplaceAll(condition, "<version>", version)
	text, ok, assignment := statement, true, ""
	if store != "" {
		text, _, ok = sqltext.Assign(statement, store, version)
		assignment = "SET …, " + store + " = " + version
	}
	// In an upsert the condition would have to tell the stored row from the new one.
	if in, fits := sqltext.AndWhere(text, func(string) string { return condition }); ok && fits && sqltext.ParseText(text)[0].Verb == sqltext.VerbUpdate {
		var out []string
		for line := range strings.Lines(in.Apply(text)) {
			out = append(out, strings.TrimSpace(line))
		}
		return lines(append(out, note)...)
	}
	return lines(assignment, "WHERE … AND "+condition, note)
}
