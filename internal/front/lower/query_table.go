package lower

import (
	"cmp"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file finds the tables of a query where SQL text does not spell them out.

// tableName returns the name that a query chain gives its table. A call that names the table overrides the model.
func (q *queryReader) tableName(links []link) ir.TableName {
	for _, l := range inCatalog(links) {
		namesTable := l.entry.IsIn(catalog.TableSetters) || l.entry.UsesDocuments() && l.entry.Symbol.Name == "Collection"
		switch {
		case !namesTable:
		case l.optional:
			return ir.TableName{}
		default:
			return tableFromTexts(q.texts(l.arg(0)))
		}
	}
	last := links[0].entry
	if last.Library == catalog.SQLBoilerModels {
		return ir.TableName{By: ir.ByModel, Text: strings.TrimSuffix(last.Symbol.Type, "Query")}
	}
	// Other libraries take the table from elsewhere, and only decode the rows into the type.
	if last.StructTag() == "" || last.UsesDocuments() {
		return ir.TableName{}
	}
	if t := q.modelType(links); t != nil {
		return q.tableOfModel(t)
	}
	return ir.TableName{}
}

// modelType returns the struct type that selects the table of an ORM's query, or nil. The first one of the
// chain does, as in Model(&Order{}).Find(&totals).
func (q *queryReader) modelType(links []link) *types.Named {
	for _, l := range slices.Backward(inCatalog(links)) {
		x := entityArg(l.entry, l.call)
		if x == nil && l.entry.Kind == catalog.Read {
			x = argAt(l.call, 0)
		}
		var t types.Type
		switch fn := l.call.StaticCallee(); {
		case fn != nil && l.entry.Kind == catalog.Bind && fn.Signature.Recv() == nil && len(fn.TypeArgs()) == 1: // gorm.G[Order](db)
			t = fn.TypeArgs()[0]
		case x == nil, ssax.IsContext(x.Type()):
			continue
		default:
			t = ssax.Unbox(x).Type()
		}
		named := ssax.NamedOf(ssax.ElementType(t))
		if named == nil || ssax.StructOf(named) == nil || !q.types.analyzed[named.Obj().Pkg()] {
			return nil // the model is not known, and a later argument need not be one
		}
		return named
	}
	return nil
}

// tableOfModel returns the name of the table that an ORM maps t to.
func (q *queryReader) tableOfModel(t *types.Named) ir.TableName {
	switch name := cmp.Or(catalog.TableInTags(ssax.StructOf(t)), q.tableNameOf(t)); {
	case name != "":
		return tableFromTexts([]ir.Text{ir.ConstText(name)})
	case ssax.HasMember(t, catalog.TableNameMethod):
		return ir.TableName{By: ir.BySetting, Text: ssax.InstanceName(t) + "." + catalog.TableNameMethod}
	}
	return ir.TableName{By: ir.ByModel, Text: t.Obj().Name()}
}

// tableFromTexts returns the name of a table, given the texts that the name may be. It drops an alias.
func tableFromTexts(texts []ir.Text) ir.TableName {
	if len(texts) != 1 {
		return ir.TableName{}
	}
	text, isConst := texts[0].Const()
	words := strings.Fields(text)
	switch {
	case !isConst && slices.ContainsFunc(texts[0], isAnonymousGap):
	case !isConst:
		return ir.TableName{By: ir.BySetting, Text: texts[0].String()}
	case len(words) > 0 && !strings.ContainsAny(text, "(?"): // neither a subquery nor a placeholder
		name := strings.NewReplacer(`"`, "", "`", "").Replace(words[0])
		dot := strings.LastIndexByte(name, '.')
		return ir.ConstantName(name[:max(dot, 0)], name[dot+1:])
	}
	return ir.TableName{}
}

func isAnonymousGap(part ir.TextPart) bool { return part.Unknown && part.Location == "" }

// tableGap matches the table of a statement, as [ir.Text.String] shows it, if its name has a gap.
var tableGap = regexp.MustCompile(`(?is)^\s*(?:insert\b.*?\binto|update|(?:select|delete)\b.*?\bfrom)\s+([^\s({]*\{[^}]*\}[^\s(;]*)`)

// tableSetting returns the name of a table that the SQL text v takes from a setting, and the default of that
// setting, if it has one. The value may pass through a function that quotes it:
//
//	"INSERT INTO " + quote(r.table) + " (body) VALUES ($1)"
func (q *queryReader) tableSetting(v ssa.Value) (name ir.TableName, byDefault string) {
	ev := textEvaluator{funcIndex: q.funcIndex, sql: true, memo: map[defs.Value]ir.Text{}}
	match := tableGap.FindStringSubmatch(ev.text(defs.Local(v)).String())
	setting := soleSetting(v)
	if match == nil || setting == nil {
		return ir.TableName{}, ""
	}
	for _, text := range q.texts(defs.Local(setting)) {
		switch value, isConst := text.Const(); {
		case !isConst, value == "":
		case byDefault != "": // several instances share the field, each with a table of its own
			return ir.TableName{}, ""
		default:
			byDefault = value
		}
	}
	location := ir.Text{{Unknown: true, Location: ssax.LoadedLocation(setting)}}.String()
	table := strings.ReplaceAll(strings.Trim(match[1], "\"`"), ir.UnknownText().String(), location)
	if table != location { // the setting is only a part of the name
		byDefault = ""
	}
	return ir.TableName{By: ir.BySetting, Text: table}, byDefault
}

// soleSetting returns the load of the only field or global from which the string v is built. It returns
// nil if there are others, or a parameter contributes too.
func soleSetting(v ssa.Value) (setting ssa.Value) {
	isSole := true
	defs.Slice(func(v ssa.Value) defs.Edges {
		_, isParam := v.(*ssa.Parameter)
		switch location := ssax.LoadedLocation(v); {
		case !ssax.IsString(v.Type()):
		case isParam:
			isSole = false
		case location != "":
			isSole = isSole && (setting == nil || ssax.LoadedLocation(setting) == location)
			setting = v
			return 0
		}
		return defs.Copies | defs.Assignments | defs.Operands
	}, v)
	if !isSole {
		return nil
	}
	return setting
}

// joiningMethod matches the methods with which the chain of an ORM reads another table.
var joiningMethod = regexp.MustCompile(`Join|^(Preload|Relation|Association|Eager)`)

// subquery matches SQL text that has one.
var subquery = regexp.MustCompile(`(?i)\(\s*select\b`)

// joins reports whether a chain, which has the given clauses, may read other rows than those of its model:
//
//	db.Model(&Order{}).Joins("JOIN items ON ...")
//	db.Model(&Order{}).Where("NOT EXISTS (SELECT ... FROM items ...)")
//	db.Model(&Order{}).Where("id IN (?)", db.Model(&Item{}).Select("order_id"))
func (q *queryReader) joins(links []link, clauses []ir.Clause) bool {
	for _, l := range inCatalog(links) {
		recv, _ := ssax.ReceiverAndArgs(l.call)
		isQuery := func(arg ssa.Value) bool {
			return arg != nil && recv != nil && arg != recv && types.Identical(ssax.Unbox(arg).Type(), recv.Type())
		}
		if joiningMethod.MatchString(l.entry.Symbol.Name) || slices.ContainsFunc(flatArgs(l.call), isQuery) {
			return true
		}
	}
	return slices.ContainsFunc(clauses, func(c ir.Clause) bool { return subquery.MatchString(c.Text) })
}
