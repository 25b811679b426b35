package handlers

import (
	"cmp"
	"math/big"
	"path"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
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
	receivers map[string]*receiver // by symbol
	// labels is indexed by the symbol of a function, or the qualified name of a type.
	labels  map[string][]string
	forks   memo.Map[*receiver, []fork]
	topics  []ir.Text
	numbers map[streamKey]int
}

// A stream stands for the messages of a subscription, or those of one kind.
type stream struct {
	Source
	// name is the same for streams of one topic and kind, and route for those that also take the same calls.
	name, route int
}

// A streamKey holds all that decides which calls a stream takes.
type streamKey struct {
	topic int // an index in router.topics
	kind  string
	// isJob reports whether the messages are jobs, and fromTable whether they are rows of a job table.
	isJob, fromTable bool
}

// A receiver is a function that messages may reach.
type receiver struct {
	symbol, typedKind string
	labels            []string
	// takesRows reports whether it is the handler of a job table.
	takesRows bool
	// streams holds the first stream of each name that has reached it.
	streams []*stream
	// names and routes are bit sets with the numbers of all that have.
	names, routes big.Int
}

// receive records s, and reports whether the function has yet to pass it on.
func (to *receiver) receive(s *stream) bool {
	if to.routes.Bit(s.route) != 0 {
		return false
	}
	to.routes.SetBit(&to.routes, s.route, 1)
	if to.names.Bit(s.name) == 0 {
		to.names.SetBit(&to.names, s.name, 1)
		to.streams = append(to.streams, s)
	}
	return true
}

// isReached reports whether there is a receiver, and messages reach it.
func (to *receiver) isReached() bool { return to != nil && len(to.streams) > 0 }

// A fork is a call with its possible callees.
type fork struct {
	callees []*receiver
	// isIndirect reports whether a table, field or interface selects the callee, and namesJobs
	// whether the names around the call suggest a dispatcher of jobs.
	isIndirect, namesJobs bool
	// cases holds the constants with which a switch on the kind of a job selects the call.
	cases []string
}

func (set *Set) newRouter() *router {
	r := &router{Set: set, receivers: map[string]*receiver{}, numbers: map[streamKey]int{}, labels: map[string][]string{}}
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

// receiversNamed returns the receivers for the symbols of functions.
func (r *router) receiversNamed(symbols []string) []*receiver {
	return slicex.Map(symbols, func(fn string) *receiver {
		if r.receivers[fn] == nil {
			r.receivers[fn] = &receiver{symbol: fn, labels: r.labelsOf(fn), typedKind: r.typedKind(fn), takesRows: r.roots[fn].Queue != ""}
		}
		return r.receivers[fn]
	})
}

func (r *router) labelsOf(fn string) []string {
	if f := r.prog.Funcs[fn]; f != nil && f.Method {
		return slices.Concat(r.labels[fn], r.labels[f.Package+"."+f.Receiver()])
	}
	return r.labels[fn]
}

// deliver passes the messages s to the handlers of their subscription, and on to their callees.
//
// It searches depth-first. A function passes each stream on only once, however many subscriptions lead
// there, so the total work is the size of the call graph times the number of streams.
func (r *router) deliver(s Source, handlers []string) {
	r.topics = ir.AddText(r.topics, s.Topic)
	sub := &delivery{router: r, source: s, topicText: s.Topic.String()}
	sub.key.topic = slices.IndexFunc(r.topics, func(t ir.Text) bool { return slices.Equal(t, s.Topic) })
	for _, fn := range handlers {
		h := r.roots[fn]
		sub.key.isJob = sub.key.isJob || h.Queue != "" || h.RunsJobs()
		sub.key.fromTable = sub.key.fromTable || h.Queue != ""
	}
	sub.follow(fork{callees: r.receiversNamed(handlers), isIndirect: true, namesJobs: sub.key.fromTable}, sub.streamOf(""))
	for len(sub.stack) > 0 {
		next := sub.stack[len(sub.stack)-1]
		sub.stack = sub.stack[:len(sub.stack)-1]
		if !next.to.receive(next.stream) {
			continue
		}
		for _, k := range memo.Get(&r.forks, next.to, r.findForks) {
			k.namesJobs = k.namesJobs || sub.key.fromTable && next.to.takesRows && len(k.callees) > 1
			sub.follow(k, next.stream)
		}
	}
}

// A delivery is the search for the receivers of one subscription.
type delivery struct {
	*router
	source    Source
	topicText string
	key       streamKey                 // without a kind
	streams   memo.Map[string, *stream] // by kind
	stack     []arrival
}

type arrival struct {
	stream *stream
	to     *receiver
}

// streamOf returns the messages of the subscription that are of one kind, or all of them for "".
func (d *delivery) streamOf(kind string) *stream {
	return memo.Get(&d.streams, kind, func(string) *stream {
		name := d.number(streamKey{topic: d.key.topic, kind: kind})
		s := &stream{Source: d.source, name: name, route: name}
		if s.Kind = kind; kind == "" { // the subscription decides where they get a kind
			s.route = d.number(d.key)
		}
		return s
	})
}

func (r *router) number(key streamKey) int {
	if _, ok := r.numbers[key]; !ok {
		r.numbers[key] = len(r.numbers)
	}
	return r.numbers[key]
}

// follow pushes the callees of k that get messages of s.
func (d *delivery) follow(k fork, s *stream) {
	isOwn := func(label string) bool {
		prefix, isSuffix := strings.CutSuffix(d.topicText, label)
		return label == s.Kind || isSuffix && (prefix == "" || strings.HasSuffix(prefix, "."))
	}
	isFor := func(to *receiver) bool { return slices.ContainsFunc(to.labels, isOwn) }
	hasOwnHandler := k.isIndirect && slices.ContainsFunc(k.callees, isFor)
	for _, to := range k.callees {
		switch {
		case hasOwnHandler && len(to.labels) > 0 && !isFor(to): // it is registered for other messages
		case s.Kind != "", hasOwnHandler: // the name is as narrow as it gets
			d.push(to, s)
		case to.typedKind != "":
			d.pushKinds(to, to.typedKind)
		case len(k.cases) > 0 && (d.key.isJob || k.namesJobs):
			d.pushKinds(to, k.cases...)
		case len(to.labels) > 0 && k.isIndirect && k.namesJobs:
			d.pushKinds(to, to.labels...)
		default:
			d.push(to, s)
		}
	}
}

func (d *delivery) push(to *receiver, s *stream) {
	if to.routes.Bit(s.route) == 0 {
		d.stack = append(d.stack, arrival{s, to})
	}
}

func (d *delivery) pushKinds(to *receiver, kinds ...string) {
	for _, kind := range kinds {
		d.push(to, d.streamOf(kind))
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
func (r *router) findForks(from *receiver) (forks []fork) {
	f := r.prog.Funcs[from.symbol]
	if f == nil {
		return nil
	}
	hasSwitch := slices.ContainsFunc(f.Blocks, func(b ir.Block) bool { return testedKind(&b) != "" })
	for n := range f.Calls() {
		k := fork{callees: r.receiversNamed(r.calls.PossibleCallees(f, n)), isIndirect: n.Static == ""}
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
