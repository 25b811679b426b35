package lower

import (
	"reflect"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// A repository often runs all statements through one helper, such as exec(ctx,
// query, args...). The helper's effect then refers to its parameter, and is
// completed at each call from the SQL text that the caller passes.

// stringParam returns the string parameter that v refers to, directly or through a
// capture, or nil.
func (ix *funcIndex) stringParam(v ssa.Value) *ir.Value {
	if c, ok := v.(*ssa.Call); ok { // db.Rebind(query)
		if fn := c.Call.StaticCallee(); fn != nil && (fn.Name() == "Rebind" || fn.Name() == "TrimSpace") && len(c.Call.Args) > 0 {
			v = c.Call.Args[len(c.Call.Args)-1]
		}
	}
	if u, ok := v.(*ssa.UnOp); ok {
		v = u.X
	}
	switch x := v.(type) {
	case *ssa.Parameter:
		if ssax.IsString(x.Type()) {
			return &ir.Value{Kind: ir.ValueParam, Index: ix.paramIndex(x), Type: classify.StringType}
		}
	case *ssa.FreeVar:
		if r := ix.tracer.Trace(defs.Local(x)); len(r.Defs) == 1 && isStringParam(r.Defs[0].SSA) {
			return &ir.Value{Kind: ir.ValueFree, Index: ix.freeIndex(x), Type: classify.StringType}
		}
	case *ssa.Alloc:
		if stores := ssax.StoredValues(x); len(stores) == 1 && isStringParam(stores[0]) {
			return ix.stringParam(stores[0])
		}
	}
	return nil
}

// preparedText returns the only string parameter of a function that also takes a
// prepared statement, as sqlc's exec(ctx, stmt, query, args...) does, or nil.
func (ix *funcIndex) preparedText() *ir.Value {
	var text *ir.Value
	prepared := false
	for i, p := range ix.fn.Params {
		switch {
		case ssax.TypeName(p.Type()) == "Stmt":
			prepared = true
		case ssax.IsString(p.Type()) && text != nil:
			return nil
		case ssax.IsString(p.Type()):
			text = &ir.Value{Kind: ir.ValueParam, Index: i, Type: classify.StringType}
		}
	}
	if !prepared {
		return nil
	}
	return text
}

func isStringParam(v ssa.Value) bool {
	_, ok := v.(*ssa.Parameter)
	return ok && ssax.IsString(v.Type())
}

// recordTextArgs evaluates the string arguments of a call that may run analyzed
// code, and replaces those that look like SQL with their text.
func (b *funcBuilder) recordTextArgs(n *ir.Node, c *ssa.CallCommon) {
	if ssax.BuiltinName(c) != "" || isLibraryCall(c) && b.p.out.Whole {
		return
	}
	first := len(n.Args) - len(c.Args)
	for i, a := range c.Args {
		if !ssax.IsString(a.Type()) {
			continue
		}
		if n.ArgTexts() == nil {
			n.Edit().ArgTexts = make([][]ir.Text, len(n.Args))
		}
		texts := b.texts(defs.Local(a))
		if _, field := ssax.LoadedField(a); field == nil || looksLikeSQL(texts[0].SQL()) {
			if parts := b.sqlText(defs.Local(a)); looksLikeSQL(parts) {
				n.Args[first+i] = &ir.Value{Kind: ir.ValueSQL, Name: classify.JoinSQL(parts)}
				continue
			}
		}
		n.Edit().ArgTexts[first+i] = texts
	}
}

// looksLikeSQL reports whether the text starts with a SQL keyword or comment.
func looksLikeSQL(parts []sqltext.Part) bool {
	if len(parts) == 0 || !parts[0].Known {
		return false
	}
	text := strings.TrimLeft(parts[0].Text, " \n\t")
	verb, rest, more := strings.Cut(text, " ")
	if strings.HasPrefix(text, "--") { // a comment before the statement
		return true
	}
	if i := strings.IndexAny(verb, "\n\t"); i > 0 {
		verb, more = verb[:i], true
	}
	switch strings.ToUpper(verb) {
	case "SELECT", "INSERT", "UPDATE", "DELETE", "MERGE", "REPLACE", "UPSERT", "TRUNCATE", "WITH":
		return more && (rest != "" || len(parts) > 1 || strings.ContainsAny(text, "\n\t"))
	}
	switch verb { // in lower case, these also start ordinary sentences
	case "SET", "LOCK", "CREATE", "ALTER", "DROP", "SAVEPOINT", "RELEASE", "ROLLBACK", "PRAGMA", "REFRESH", "VACUUM", "ANALYZE":
		return more && (rest != "" || len(parts) > 1)
	}
	return false
}

// sqlArgLineage returns the lineage of the variadic arguments of a call that may
// pass a SQL text or fragment with the values of its placeholders.
func (b *funcBuilder) sqlArgLineage(n *ir.Node, c *ssa.CallCommon) []*ir.Lineage {
	if !c.Signature().Variadic() || n.ArgTexts() == nil && n.ArgTypes() == nil && !c.IsInvoke() {
		return nil
	}
	elements, _ := ssax.VariadicArgs(c.Args[len(c.Args)-1])
	return b.deps.lineages(elements)
}

// setEffects sets the effects of a library call. If a part of the query is a
// parameter, as in a generic repository, it reads the query again for each caller.
func (b *funcBuilder) setEffects(n *ir.Node, c *ssa.CallCommon) {
	if plain := b.plainAlternative(n); plain != nil {
		same := b.call(plain)
		n.Effects, n.Edit().Variants = same.Effects, same.Variants()
		return
	}
	read := func() []ir.Effect {
		b.needsCaller = false
		return b.markBytesForInbox(c, b.applyOutboxSettings(n, c, b.effects(n, c)))
	}
	n.Effects = read()
	// Callers that pass a whole statement are resolved by EffectsOfSQL.
	wholeText := n.HasEffect(func(e *ir.Effect) bool { return e.SQLParam != nil })
	budget := limit.QueryVariants.Max()
	var specialize func(fn *ssa.Function, via []ir.CallSite, general []ir.Effect)
	specialize = func(fn *ssa.Function, via []ir.CallSite, general []ir.Effect) {
		fn = ssax.Outermost(fn)
		callers := b.defs.Callers(fn)
		if wholeText && len(callers) > 1 || b.tracer.Bindings[fn] != nil {
			return
		}
		defer delete(b.tracer.Bindings, fn)
		start := len(n.Variants())
		for _, call := range callers {
			if !b.spend(limit.QueryVariants, &budget) {
				break
			}
			b.tracer.Bindings[fn] = call
			site := ir.CallSite{Func: ssax.FuncSymbol(call.Parent()), Line: b.syntax.position(call.Pos()).Line}
			v, before := ir.Variant{Via: append(slices.Clip(via), site), Effects: read()}, len(n.Variants())
			if b.needsCaller {
				specialize(call.Parent(), v.Via, v.Effects)
			}
			if len(n.Variants()) == before {
				n.Edit().Variants = append(n.Variants(), v)
			}
		}
		if !slices.ContainsFunc(n.Variants()[start:], func(v ir.Variant) bool { return !reflect.DeepEqual(v.Effects, general) }) {
			n.Edit().Variants = n.Variants()[:start] // these callers add no information
		}
	}
	if b.needsCaller && len(n.Effects) == 1 {
		specialize(b.fn, nil, n.Effects)
	}
}
