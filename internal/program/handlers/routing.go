package handlers

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file follows the messages of a subscription through the call graph.
//
// The graph leads from a shared consumer to all of its handlers, but a message reaches only those
// that are registered under its name. The label of a function is a string that stands beside it:
//
//	subscribe([]string{"paid", "refunded"}, onPayment)
//	handlers := map[string]Job{"resize": resizer{}}
//	func (resizer) Kind() string { return "resize" }
//
// If a call has a callee whose label is the message's topic, the callees with other labels do not
// get that message. If the call dispatches jobs instead, each label is the kind of job below it.

// A router holds the messages that have reached each function so far.
type router struct {
	*Set
	sources map[string][]Source
	// labels is indexed by the symbol of a function, or the qualified name of a type.
	labels map[string][]string
	forks  memo.Map[string, []fork] // by the symbol of the caller
}

// A fork is a call with its possible callees.
type fork struct {
	callees []string
	// isIndirect reports whether a table, field or interface selects the callee, and namesJobs
	// whether the names around the call suggest a dispatcher of jobs.
	isIndirect, namesJobs bool
	// cases holds the constants with which a switch on the kind of a job selects the call.
	cases []string
}

func (set *Set) newRouter() *router {
	r := &router{Set: set, sources: map[string][]Source{}, labels: map[string][]string{}}
	for f := range set.prog.All() {
		for _, e := range f.TableEntries {
			r.label(e.Key, e.Func, e.Type)
		}
		if kind := returnedKind(f); kind != "" {
			r.label(kind, f.Package+"."+f.Receiver())
		}
		for n := range f.Calls() {
			r.labelArgs(f, n)
		}
	}
	return r
}

// label gives a name to functions and types. That of a factory passes to the type that it returns.
func (r *router) label(name string, targets ...string) {
	for _, target := range targets {
		if target == "" || slices.Contains(r.labels[target], name) {
			continue
		}
		r.labels[target] = append(r.labels[target], name)
		if f := r.prog.Funcs[target]; f != nil && len(f.Returns) > 0 && f.Returns[0] != nil && f.ErrResult != 0 {
			r.label(name, ir.WithoutTypeArgs(f.Returns[0].Owner), f.Package+"."+f.Returns[0].Type)
		}
	}
}

// labelArgs labels the functions and objects that n passes with the strings that it passes.
func (r *router) labelArgs(f *ir.Func, n *ir.Node) {
	if len(n.ArgTexts())+len(n.Topics()) == 0 {
		return
	}
	var given []string
	for _, arg := range n.Args[min(ir.Btoi(n.Recv), len(n.Args)):] {
		given = append(given, r.funcsWrittenIn(f, arg)...)
	}
	for _, t := range n.ArgTypes() {
		given = append(given, strings.TrimPrefix(t, "*"))
	}
	if len(given) == 0 {
		return
	}
	for _, text := range slices.Concat(slices.Concat(n.ArgTexts()...), n.Topics()) {
		if text.Pattern() != "" {
			r.label(text.String(), given...)
		}
	}
}

// funcsWrittenIn returns the functions that the expression v names, also inside a literal or the call of a
// middleware. A parameter or field holds those of all callers, so it tells nothing about this one.
func (r *router) funcsWrittenIn(f *ir.Func, v *ir.Value) (funcs []string) {
	parts := func(v *ir.Value) []*ir.Value {
		switch {
		case v == nil:
		case v.Kind == ir.ValueStruct, v.Kind == ir.ValueCell, v.Kind == ir.ValueChoice:
			return v.Of
		case v.Kind == ir.ValueCall && f.Node(v.Index) != nil:
			return f.Node(v.Index).Args
		}
		return nil
	}
	for part := range cfg.Reachable(parts, v) {
		if part.IsFunc() {
			funcs = append(funcs, part.Name)
		} else if part != nil && part.Kind == ir.ValueCall && f.Node(part.Index) != nil && f.Node(part.Index).ReturnsFunc {
			funcs = append(funcs, r.calls.PossibleFuncs(part, f.Symbol)...)
		}
	}
	return funcs
}

// returnedKind returns the constant that f returns, if f is a method that tells the kind of a job.
func returnedKind(f *ir.Func) string {
	isGetter := f != nil && f.Method && len(f.Params) == 1 && len(f.Returns) == 1 && f.Returns[0] != nil
	if isGetter && f.Returns[0].Kind == ir.ValueConst && heuristic.JobKind.Matches(baseName(f)) {
		return f.Returns[0].Name
	}
	return ""
}

func (r *router) labelsOf(fn string) []string {
	if f := r.prog.Funcs[fn]; f != nil && f.Method {
		return slices.Concat(r.labels[fn], r.labels[f.Package+"."+f.Receiver()])
	}
	return r.labels[fn]
}

// deliver passes the messages s to the handlers of their subscription, and on to their callees.
func (r *router) deliver(s Source, handlers []string) {
	isJob := slices.ContainsFunc(handlers, func(fn string) bool {
		h := r.roots[fn]
		return h.Queue != "" || h.RunsJobs()
	})
	fromTable := slices.ContainsFunc(handlers, func(fn string) bool { return r.roots[fn].Queue != "" })

	type delivery struct{ fn, kind string }
	follow := func(k fork, kind string) (next []delivery) {
		isOwn := func(label string) bool {
			return label == kind || label == s.Topic.String() || strings.HasSuffix(s.Topic.String(), "."+label)
		}
		isFor := func(fn string) bool { return slices.ContainsFunc(r.labelsOf(fn), isOwn) }
		hasOwnHandler := k.isIndirect && slices.ContainsFunc(k.callees, isFor)
		for _, fn := range k.callees {
			kinds := []string{kind}
			switch labels, typed := r.labelsOf(fn), r.typedKind(fn); {
			case hasOwnHandler && len(labels) > 0 && !isFor(fn): // it is registered for other messages
				kinds = nil
			case kind != "", hasOwnHandler: // the name is as narrow as it gets
			case typed != "":
				kinds = []string{typed}
			case len(k.cases) > 0 && (isJob || k.namesJobs):
				kinds = k.cases
			case len(labels) > 0 && k.isIndirect && k.namesJobs:
				kinds = labels
			}
			for _, kind := range kinds {
				next = append(next, delivery{fn, kind})
			}
		}
		return next
	}
	callees := func(d delivery) (next []delivery) {
		for _, k := range r.forks.Get(d.fn, r.findForks) {
			k.namesJobs = k.namesJobs || fromTable && r.roots[d.fn].Queue != "" && len(k.callees) > 1
			next = append(next, follow(k, d.kind)...)
		}
		return next
	}
	for d := range cfg.Reachable(callees, follow(fork{callees: handlers, isIndirect: true, namesJobs: fromTable}, "")...) {
		s.Kind = d.kind
		isKnown := func(old Source) bool { return old.Kind == s.Kind && slices.Equal(old.Topic, s.Topic) }
		if !slices.ContainsFunc(r.sources[d.fn], isKnown) {
			r.sources[d.fn] = append(r.sources[d.fn], s)
		}
	}
}

// typedKind returns the kind of job that the parameter of a handler implies, as with River, or "".
func (r *router) typedKind(fn string) string {
	f := r.prog.Funcs[fn]
	if f == nil || f.JobKind == "" {
		return ""
	}
	return cmp.Or(returnedKind(r.prog.Funcs["("+f.JobKind+").Kind"]), returnedKind(r.prog.Funcs["(*"+f.JobKind+").Kind"]))
}

// findForks returns the calls of a function that lead to analyzed code.
func (r *router) findForks(fn string) (forks []fork) {
	f := r.prog.Funcs[fn]
	if f == nil {
		return nil
	}
	hasSwitch := slices.ContainsFunc(f.Blocks, func(b ir.Block) bool { return testedKind(&b) != "" })
	for n := range f.Calls() {
		k := fork{callees: r.calls.PossibleCallees(f, n), isIndirect: n.Static == ""}
		if len(k.callees) == 0 {
			continue
		}
		if hasSwitch {
			k.cases = casesOf(f, n)
		}
		// A function that calls its parameter, such as one that retries, selects nothing.
		if len(k.cases) > 0 || k.isIndirect && !n.CallsParameter() {
			names := []string{f.Name, heuristic.Unqualified(n.Iface)}
			if n.Iface == "" || heuristic.HandlerMethod.Matches(n.Method) {
				names = append(names, path.Base(f.Package))
			}
			k.namesJobs = slices.ContainsFunc(names, heuristic.NamesJobs)
		}
		forks = append(forks, k)
	}
	return forks
}

// casesOf returns the kind that a test requires for the call n, if there is one:
//
//	switch job.Kind { case "resize": resize(job) }
func casesOf(f *ir.Func, n *ir.Node) []string {
	for _, d := range cfg.GraphOf(f).Decisions(n) {
		if kind := testedKind(d.Block); kind != "" && d.Dominates && d.Block.If.Op == [2]string{"==", "!="}[d.Side] {
			return []string{kind}
		}
	}
	return nil
}

// testedKind returns the constant with which b compares a field that is named like the kind of a job, or "".
func testedKind(b *ir.Block) string {
	test := b.DataTest()
	if test == nil || len(test.Consts) != 1 || test.From == nil || len(test.From.Refs) != 1 {
		return ""
	}
	if !heuristic.JobKind.Matches(heuristic.Unqualified(test.From.Refs[0].Field)) {
		return ""
	}
	return test.Consts[0]
}
