package lower

import (
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// hints returns the names that may identify the table of a query: the argument types and
// string constants along its query chain. guesses holds those that only a filter, map or update supplies.
func (q *queryReader) hints(links []link) (out, guesses []string) {
	var certain []string
	addAs := func(s string, isGuess bool) {
		if !isGuess {
			certain = append(certain, s)
		}
		if len(s) > 1 && len(s) <= limit.NameLength.Max() && !heuristic.QueryRequestType.Matches(s) && !q.limits.Exceeds(limit.TableHints, len(out)+1, q.symbol) { // one-letter names are types such as bson.M
			out = append(out, s)
		}
	}
	add := func(s string) { addAs(s, false) }
	for i, l := range inCatalog(links) {
		recv, args := ssax.ReceiverAndArgs(l.call)
		local := i == 0 || l.at.In(q.fn)
		for j, a := range args {
			switch {
			case l.entry.Inferred && j != l.entry.Entity: // a session or option
			case l.entry.Inferred && ssax.IsMap(a.Type()): // the new values of some columns
			case l.entry.Declared && l.entry.Entity >= 0 && j != l.entry.Entity:
			case l.entry.Clause == "set", l.entry.Clause == "omit", l.entry.Clause == "select": // these name columns
			case l.entry.Clause == "lock", ordersRows(l): // For("UPDATE"), Order("id")
			case j == l.entry.Entity && ssax.IsString(a.Type()):
				add(q.tableArg(l))
			case j == l.entry.Entity:
				row := entityArg(l.entry, l.call)
				if l.entry.Op == catalog.Insert && argHint(row) == "" {
					row = q.concrete(l.at.With(row))
				}
				isUpdateDocument := l.entry.UsesDocuments() && l.entry.Op == catalog.Update
				addAs(argHint(row), isUpdateDocument || isNamedMap(row) || l.entry.UsesDocuments() && isNamedInterface(row))
			case l.entry.Symbol.Name == "Returning", q.isBuilderPart(l.entry, a):
			case local:
				selectsRows := l.entry.Clause == "where" || l.entry.UsesDocuments() && (l.entry.Kind == catalog.Read || l.entry.Kind == catalog.Write)
				addAs(argHint(a), selectsRows || isNamedMap(a))
			}
		}
		if fn := l.call.StaticCallee(); fn != nil && recv == nil && l.entry.Kind == catalog.Bind && len(fn.TypeArgs()) == 1 {
			add(ssax.TypeName(fn.TypeArgs()[0])) // gorm.G[Order](db)
		}
		if name, _ := ssax.LoadedField(recv); heuristic.OutboxTable.Matches(name) {
			add(name)
		}
	}
	if !heuristic.OutboxTable.Find(out...).OK() {
		add(q.outboxHint(links))
	}
	for _, hint := range out {
		if !slices.Contains(certain, hint) {
			guesses = append(guesses, hint)
		}
	}
	return out, guesses
}

// isNamedMap reports whether v, which may be nil, is a map of a named type, or a pointer to one or a list of them.
func isNamedMap(v ssa.Value) bool {
	if v = ssax.Unbox(v); v == nil {
		return false
	}
	t := ssax.NamedOf(v.Type())
	return t != nil && ssax.IsMap(t)
}

// isNamedInterface is like isNamedMap for an interface, such as the WriteModel of a bulk write.
func isNamedInterface(v ssa.Value) bool {
	if v = ssax.Unbox(v); v == nil {
		return false
	}
	t := ssax.NamedOf(v.Type())
	return t != nil && types.IsInterface(t)
}

// ordersRows reports whether l adds an ORDER BY clause.
func ordersRows(l link) bool {
	return l.entry.Kind == catalog.Bind && strings.HasPrefix(ssax.CalleeName(l.call), "Order")
}

// tableArg returns the table or collection that l names, or "". A name that some paths extend
// at run time, as with the prefix of a tenant, stands for all its variants.
func (q *queryReader) tableArg(l link) string {
	texts := q.texts(l.arg(l.entry.Entity))
	if name, ok := texts[0].Const(); ok && len(texts) == 1 {
		return name
	}
	for _, other := range l.others {
		if c, ok := other.SSA.(*ssa.Call); ok && q.entries.of(&c.Call) == l.entry {
			texts = append(texts, q.texts(other.With(argAt(&c.Call, l.entry.Entity)))...)
		}
	}
	for _, text := range texts {
		name, ok := text.Const()
		if ok && !slices.ContainsFunc(texts, func(t ir.Text) bool { return !isVariantOf(t, name) }) {
			return name
		}
	}
	return ""
}

// isVariantOf reports whether t adds only unknown parts and separators to name.
func isVariantOf(t ir.Text, name string) bool {
	var known strings.Builder
	for _, part := range t {
		if !part.Unknown {
			known.WriteString(part.Value)
		}
	}
	return strings.Trim(known.String(), "_-.") == name
}

// outboxHint returns a name that shows a query to use an outbox although its entity has another
// name: that of the entity's table, that of its package, as in outbox.Event, or that of its collection.
func (q *queryReader) outboxHint(links []link) string {
	var names []string
	for _, l := range inCatalog(links) {
		_, args := ssax.ReceiverAndArgs(l.call)
		for j, a := range args {
			t := ssax.NamedOf(ssax.Unbox(a).Type())
			mayBeEntity := j == l.entry.Entity || l.entry.Kind == catalog.Read && j == 0
			if !mayBeEntity || t == nil || !q.types.analyzed[t.Obj().Pkg()] || types.IsInterface(t) {
				continue
			}
			names = append(names, q.tableNameOf(t))
			if heuristic.RowType.Matches(t.Obj().Name()) {
				names = append(names, t.Obj().Pkg().Name())
			}
		}
	}
	// The collection is not known here, so only the code around the call can name it.
	if e := links[0].entry; len(links) == 1 && e != nil && e.Symbol.Type == "Collection" && q.fn.Pkg != nil {
		names = append(names, q.fn.Pkg.Pkg.Name())
		if recv := q.fn.Signature.Recv(); recv != nil {
			names = append(names, ssax.TypeName(recv.Type()))
		}
	}
	return heuristic.OutboxTable.Find(names...).Name
}

// isBuilderPart reports whether a, an argument of the builder method e, has a type of the same
// library, as a clause or an option does. The types of a generated builder may be entities.
func (q *queryReader) isBuilderPart(e *catalog.Entry, a ssa.Value) bool {
	t := ssax.NamedOf(ssax.Unbox(a).Type())
	if e.Kind != catalog.Bind || t == nil || q.types.analyzed[t.Obj().Pkg()] {
		return false
	}
	return strings.HasPrefix(ssax.TypeSymbol(t).Package+"/", e.Symbol.Package+"/")
}

// argHint returns the constant string that a is, or else the name of its type, or "".
func argHint(a ssa.Value) string {
	a = ssax.Unbox(a)
	text, _ := ssax.StringConst(a)
	switch _, isList := ssax.VariadicArgs(a); {
	case a == nil, isList && ssax.StructOf(a.Type()) == nil, ssax.IsContext(a.Type()):
		return ""
	case !isConstant(a), ssax.IsNil(a): // (*Order)(nil) names a table
		return ssax.TypeName(a.Type())
	case a.Type().String() == "string":
		return text
	}
	return ""
}
