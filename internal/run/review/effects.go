package review

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/run/answers"
)

// This file describes a site as the answers file stores it. The spelling is part of
// that format: if it changes, every affected question is asked again.

// An operation is an effect on a table, a topic or a key-value store.
type operation struct {
	verb verb
	// object is the table or topic, or "" if it is unknown.
	object string
	// guess is what the answers file has in place of object, or "". See [ir.Effect.Guesses].
	guess string
	// sets, adds and where list the columns that are overwritten, incremented and compared.
	sets, adds, where []string
	// delta is the verb for what happens to the columns in adds.
	delta string
	path  path
}

type verb string

const (
	verbInsert  verb = "insert"
	verbUpsert  verb = "upsert"
	verbUpdate  verb = "update"
	verbDelete  verb = "delete"
	verbWrite   verb = "write"
	verbRead    verb = "read"
	verbLock    verb = "lock"
	verbPublish verb = "publish"
	verbEnqueue verb = "enqueue"
	verbCall    verb = "call"
	verbGetKey  verb = "get-key"
	verbSetKey  verb = "set-key"
	verbClaim   verb = "claim-key"
)

func (v verb) on(object string) verdict.Operation {
	return verdict.Operation{Verb: string(v), Object: object}
}

// stored returns the verb and object by which o is recognized in the answers file and in other revisions.
func (o *operation) stored() verdict.Operation { return o.verb.on(cmp.Or(o.guess, o.object)) }

func (o *operation) isWrite() bool {
	return slices.Contains([]verb{verbInsert, verbUpsert, verbUpdate, verbDelete, verbWrite}, o.verb)
}

// String returns a text such as "update accounts (add balance; set status; where id)".
func (o *operation) String() string {
	var details []string
	add := func(label string, columns []string) {
		if len(columns) > 0 {
			details = append(details, label+" "+strings.Join(columns, ", "))
		}
	}
	add("add", o.adds)
	add("set", o.sets)
	add("where", o.where)
	text := o.stored().String()
	if len(details) > 0 {
		text += " (" + strings.Join(details, "; ") + ")"
	}
	return text
}

// operations returns the operations at the ends of the paths.
func (c *code) operations(list []path) []operation {
	var out []operation
	for _, p := range list {
		n := p.last().Node
		for i := range n.Effects {
			for _, e := range c.resolve(p, &n.Effects[i]) {
				out = append(out, c.operationsOf(p, &e)...)
			}
		}
		if n.KeyAccess != nil {
			verbs := map[ir.KeyOp]verb{ir.KeyGet: verbGetKey, ir.KeySetIfAbsent: verbClaim}
			out = append(out, operation{verb: cmp.Or(verbs[n.KeyAccess.Op], verbSetKey), path: p})
		}
	}
	return out
}

// resolve returns e with the SQL text that the callers on p supply.
func (c *code) resolve(p path, e *ir.Effect) []ir.Effect {
	chain := paths.Chain{Path: p, Tracer: c.tracer}
	if resolved, _ := chain.Effects(e); len(resolved) > 0 {
		return resolved
	}
	return []ir.Effect{*e}
}

func (c *code) operationsOf(p path, e *ir.Effect) []operation {
	o := operation{object: e.Shown(e.Table), path: p}
	if o.object != e.Table {
		o.guess = e.Table
	}
	switch e.Kind {
	case catalog.Publish:
		var out []operation
		for _, topic := range model.PublishTopics(c.tracer, p) {
			out = append(out, operation{verb: verbPublish, object: topic.Pattern(), path: p})
		}
		return out
	case catalog.OutboxWrite:
		o.verb = verbEnqueue
	case catalog.SideEffect:
		o.verb = verbCall
	case catalog.Dedupe:
		o.verb = verbClaim
	case catalog.Read:
		if o.verb = verbRead; e.Lock {
			o.verb = verbLock
		}
	case catalog.Write, catalog.SQL:
		describeWrite(&o, e)
	default:
		return nil
	}
	return []operation{o}
}

func describeWrite(o *operation, e *ir.Effect) {
	verbs := map[catalog.Op]verb{
		catalog.Insert: verbInsert, catalog.Upsert: verbUpsert, catalog.Save: verbUpsert,
		catalog.Update: verbUpdate, catalog.Conditional: verbUpdate, catalog.Delete: verbDelete,
	}
	o.verb = cmp.Or(verbs[e.Op], verbWrite)
	if s := e.Statement; s != nil && s.Verb == sqltext.VerbInsert {
		if o.verb = verbInsert; s.Conflict != sqltext.ConflictNone {
			o.verb = verbUpsert
		}
	}
	o.adds, o.delta = names(store.IncrementedColumns(e)), deltaVerb(store.StatementOf(e))
	if o.verb == verbInsert {
		return // a further column does not change what a second insert does
	}
	columns, _ := e.Columns()
	o.sets = slices.DeleteFunc(names(columns), func(name string) bool { return slices.Contains(o.adds, name) })
	compared, _ := store.Conditions(e)
	for _, column := range compared {
		o.where = append(o.where, column.Name)
	}
	o.where = names(o.where)
}

// names returns the sorted set of the non-empty strings in list.
func names(list []string) []string {
	return slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(list))), func(s string) bool { return s == "" })
}

var (
	closureSuffix = regexp.MustCompile(`\$\w+`)
	closureTitle  = regexp.MustCompile(`^func at line \d+ in .*`)
)

// keyOf returns the key of s, which has neither line numbers nor closure numbers.
func keyOf(s *verdict.Result) answers.Key {
	call := closureSuffix.ReplaceAllString(closureTitle.ReplaceAllString(s.Callee, "func"), "")
	return answers.Key{Package: s.Package, Function: ir.DeclaredName(s.Function), Rule: s.Rule, Call: call}
}

// describe returns the entry for s, without an index or an answer.
func (c *code) describe(s *verdict.Result, ops []operation) answers.Entry {
	key := keyOf(s)
	e := answers.Entry{Rule: cmp.Or(violation(s), s.Rule), Package: key.Package, Function: key.Function, Call: key.Call}
	for _, o := range slices.Concat(ops, c.operations(c.evidencePaths(s))) {
		e.Effects = append(e.Effects, strings.ToValidUTF8(o.String(), "\uFFFD"))
	}
	for _, symbol := range s.Handlers {
		if f := c.IR.Funcs[symbol]; f != nil && !f.Synthetic {
			e.Handlers = append(e.Handlers, ir.DeclaredName(f.Name))
		}
	}
	e.Effects, e.Handlers = names(e.Effects), names(e.Handlers)
	return e
}

// violation returns rule/category if the rule found a violation at s, even in a
// category that is off, and otherwise "".
func violation(s *verdict.Result) string {
	if s.Category == category.Unvalidated { // it only shows the question, so the answer to that still holds
		return ""
	}
	if s.Verdict == verdict.Unsafe {
		return s.Rule + "/" + s.Category
	}
	if why := s.Reasons[0]; why.Code == verdict.CategoryOff {
		return why.Symbol
	}
	return ""
}

// overlap reports whether two lists of effects have an operation on the same object in
// common, or one of them is too vague to tell.
func overlap(a, b []string) bool {
	return len(a) == 0 || len(b) == 0 || slices.ContainsFunc(a, func(x string) bool {
		return slices.ContainsFunc(b, func(y string) bool { return parseEffect(x) == parseEffect(y) })
	})
}

// parseEffect reads an effect of the answers file.
func parseEffect(text string) verdict.Operation {
	text, _, _ = strings.Cut(text, " (")
	name, object, _ := strings.Cut(text, " ")
	return verb(name).on(object)
}

// objectsOf returns the tables and topics that effects of the answers file name.
func objectsOf(effects []string) (objects []string) {
	for _, text := range effects {
		objects = append(objects, parseEffect(text).Object)
	}
	return names(objects)
}
