package store

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// overwritesDocument reads a document that tells what to change.
func overwritesDocument(e *ir.Effect, a PartAsker) *Overwrite {
	if !slices.Contains(e.Data.Operators, "$set") || slices.Contains(e.Data.Operators, "$inc") || slices.Contains(e.Data.Operators, "$push") {
		return nil
	}
	from, consts := a.Sources(e.Data.Whole), a.Consts(e.Data.Whole)
	out := &Overwrite{Keys: conditionKeys(e), lineage: e.LineageOf}
	value := e.Data.Whole
	if slices.ContainsFunc(value.FieldNames(), func(s string) bool { return s == "$set" }) {
		value = value.Field("$set")
	}
	parts, _ := a.Parts(value)
	for _, x := range parts {
		if x.Name != "Key" && x.Name != "Value" && !strings.HasPrefix(x.Name, "$") {
			out.Sets = append(out.Sets, x)
		}
	}
	if len(out.Sets) > 0 {
		return out
	}
	for _, name := range e.Data.Operators {
		if !strings.HasPrefix(name, "$") && !strings.ContainsAny(name, " /:") && !slices.Contains(consts, name) {
			out.Sets = append(out.Sets, valueflow.Assignment{Name: name, From: from})
		}
	}
	if len(out.Sets) == 0 {
		out.Sets = []valueflow.Assignment{{From: from}}
	}
	return out
}

// overwritesEntity reads a struct or map that is stored as a whole, or whose fields
// are.
func overwritesEntity(e *ir.Effect, a PartAsker) *Overwrite {
	keys := conditionKeys(e)
	value := e.Data.Whole
	if e.Data.Item && e.Op == catalog.Update {
		return expressed(a, value)
	}
	if e.Data.Item {
		keys = conditionOf(a, value)
		value = value.Field("Item")
	}
	parts, whole := a.Parts(value)
	if slices.ContainsFunc(parts, func(x valueflow.Assignment) bool { return strings.HasPrefix(x.Name, "$") }) {
		return nil // a document of operators that are not known one by one
	}
	if newRow(e, parts, whole) {
		return nil
	}
	out := &Overwrite{Keys: keys, lineage: e.LineageOf, Loaded: whole.Has(ir.FromStored), Upsert: e.Op != catalog.Update}
	sums := a.Sums(value)
	for _, x := range parts {
		if slices.ContainsFunc(sums, func(s ir.Sum) bool { return s.Field == x.Name }) || e.Data.Many && (x.At == nil || x.At.Made) {
			continue // of several, only those that were there are told apart
		}
		if e.SetsExpression(x.Name) || strings.HasPrefix(x.Name, "R.") {
			continue // R holds related rows of sqlboiler's, which have updates of their own
		}
		if len(e.Data.Only) > 0 && !slices.ContainsFunc(e.Data.Only, func(c string) bool { return heuristic.NamesColumn(x.Name, c) }) {
			continue
		}
		out.Sets = append(out.Sets, x)
	}
	if len(parts) == 0 && whole&(ir.FromMessage|ir.FromStored) == ir.FromMessage {
		out.Sets = []valueflow.Assignment{{From: whole}}
	}
	for _, cl := range e.Data.Clauses {
		if cl.Kind == "set" && !strings.Contains(cl.Text, "=") && len(cl.Params) == 1 && cl.Text != "" && !e.SetsExpression(cl.Text) {
			out.Sets = append(out.Sets, valueflow.Assignment{Name: cl.Text, From: a.Sources(cl.Params[0]), Consts: a.Consts(cl.Params[0])})
		}
	}
	if s, lineage := e.Chained(); s != nil {
		out.Compared, out.lineage = s.Compared, lineage
	}
	return out
}

// newRow: a struct is saved without a primary key, which the database gives, or with one that
// neither the message nor a row has, or of which a part is made anew.
func newRow(e *ir.Effect, parts []valueflow.Assignment, whole ir.Sources) bool {
	if e.Entity == nil || e.Data.Settled || e.Entity.Put || e.Entity.Document || len(e.Entity.Primary) == 0 || whole&(ir.FromStored|ir.FromMessage|ir.FromElsewhere) != 0 || e.Op != catalog.Save {
		return false
	}
	known := false
	for _, x := range parts {
		if !slices.ContainsFunc(e.Entity.Primary, func(k string) bool { return k == x.Name || strings.HasSuffix(x.Name, "."+k) }) {
			continue
		}
		if x.From&^ir.FromConst == ir.FromFresh {
			return true
		}
		known = known || x.From&(ir.FromStored|ir.FromMessage) != 0
	}
	return !known
}

// expressed reads the request of an update whose expression is known: "SET a = :a".
func expressed(a PartAsker, request *ir.Lineage) *Overwrite {
	texts := a.Consts(request.Field("UpdateExpression"))
	if len(texts) != 1 || !strings.HasPrefix(strings.ToUpper(texts[0]), "SET ") {
		return nil
	}
	out := &Overwrite{Keys: conditionOf(a, request)}
	from := a.Sources(request.Field("ExpressionAttributeValues"))
	for _, part := range strings.Split(texts[0][len("SET "):], ",") {
		name, value, ok := strings.Cut(part, "=")
		if !ok || strings.ContainsAny(value, "+-(") {
			return nil
		}
		out.Sets = append(out.Sets, valueflow.Assignment{Name: strings.TrimLeft(strings.TrimSpace(name), "#"), From: from})
	}
	return out
}

// conditionOf are the names in the condition of a request, "condition" where it is not
// known. That the version is still the one that was loaded is none.
func conditionOf(a PartAsker, request *ir.Lineage) []string {
	o := request.Field("ConditionExpression")
	if a.Sources(o)&^ir.FromConst == 0 && len(a.Consts(o)) == 0 {
		return nil
	}
	var out []string
	for _, c := range a.Consts(o) {
		left, right, ok := strings.Cut(c, "=")
		if ok && !strings.ContainsAny(left+right, "<>=") && strings.HasSuffix(heuristic.NormalizeName(strings.TrimSpace(left)), "version") {
			continue
		}
		out = append(out, "condition")
	}
	return out
}

func conditionKeys(e *ir.Effect) []string {
	var out []string
	for _, c := range e.Data.Clauses {
		if c.Kind == "where" {
			out = append(out, c.Keys...)
		}
	}
	return out
}
