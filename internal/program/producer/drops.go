package producer

import (
	"cmp"
	"fmt"
	"go/token"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/model"
)

// This file finds the publishers that may drop a message, which means that they return nil without having sent it.
// A relay marks a row as sent when its publisher returns nil, so one start with such a publisher empties the outbox.
//
// The search goes from a publish down to the clients, through each function that a call may run. Such a
// function drops a message if it may succeed without one of its sends, or after one has failed:
//
//	func (noBus) Publish(Message) error { return nil }
//	if b.js == nil { return nil }
//	if _, err := b.js.Publish(m); err != nil { log.Print(err) }
//
// The evaluator answers both questions. Whether the client's call waits for the broker is a matter for [Publish.Confirmation].

// CheckAlwaysSends fails if the publish c may report success for a message that no client has accepted.
// The error, a [*Drop], is a reason not to give its publisher to a relay.
func (ix *Index) CheckAlwaysSends(c ir.Call) error {
	search := &dropSearch{Program: ix.prog, name: c.Node.Text, seen: map[string]bool{}}
	return search.checkCall(c, false)
}

// A Drop describes how a publisher may lose a message without an error.
type Drop struct {
	// Culprit names the function that does so. Pos is its place, or that of the call whose error it hides.
	// It is invalid if the function has no source.
	Culprit string
	Pos     token.Position

	message string
}

func (d *Drop) Error() string { return d.message }

// A dropSearch is the state of one call of [Index.CheckAlwaysSends].
type dropSearch struct {
	*model.Program
	// name is the text of the publish.
	name string
	seen map[string]bool
}

// checkCall checks the functions that the send c may run. isDeclared reports whether a declaration or a guess
// is all that says of a call on the way to c that it publishes.
func (s *dropSearch) checkCall(c ir.Call, isDeclared bool) error {
	switch {
	case !s.isInCatalog(c):
		isDeclared = isDeclared || s.publishesItself(c)
	case c.Node.Static != "": // behind an interface, the program may have its own implementation
		return nil
	}
	tasks := s.sendingTasks(c)
	callees := s.Calls.EveryCallee(c.Func, c.Node)
	for _, symbol := range slices.Concat(tasks, callees) {
		body, isWrapper := strings.CutSuffix(symbol, ssax.DeclaredSuffix)
		if s.seen[body] {
			continue
		}
		s.seen[body] = true
		f := s.IR.Funcs[body]
		isUnread := f == nil || f.Code.Packed == "" // a test double, a broker in the process, or a function that declared statements replace
		if isUnread {
			return s.errUnsent(&ir.Func{Name: ir.DeclaredName(body)})
		}
		// Among several implementations, one that shows no send is the stand-in, whatever it declares.
		isDescribed := len(callees) == 1 && (isWrapper || body == c.Node.Static && s.publishesItself(c))
		if isDescribed && s.showsNoSend(f) {
			continue // its own declaration is all that is known
		}
		if err := s.checkFunc(f, isDeclared || isWrapper, len(tasks) > 0); err != nil {
			return err
		}
	}
	return nil
}

// isInCatalog reports whether the catalog describes the callee of c, rather than a declaration or a guess.
func (s *dropSearch) isInCatalog(c ir.Call) bool {
	entry := cmp.Or(c.Node.Entry, s.Calls.Resolve(c.Node).Entry)
	return entry != nil && !entry.Declared && !entry.ByName
}

// showsNoSend reports whether no call of f may be the one that sends.
func (s *dropSearch) showsNoSend(f *ir.Func) bool {
	return !slices.ContainsFunc(f.CallSites(), s.mayPublish) && len(lastFallibleCalls(f)) == 0
}

// checkFunc checks f and the functions through which it sends. If hasTask is set, its caller has passed
// it the function that sends, as to a helper for retries.
func (s *dropSearch) checkFunc(f *ir.Func, isDeclared, hasTask bool) error {
	runsTask := func(n *ir.Node) bool { return hasTask && n.CallsParameter() }
	var sends []*ir.Node
	for n := range f.Calls() {
		if n.Kind == ir.NodeCall && (runsTask(n) || s.mayPublish(ir.Call{Func: f, Node: n})) {
			sends = append(sends, n)
		}
	}
	if sends == nil && isDeclared {
		if sends = lastFallibleCalls(f); len(sends) > 1 { // one of them may only print the message
			return s.errUnsent(f)
		}
	}
	if s.Outcomes.MaySucceedWithout(f, sends) {
		return s.errUnsent(f)
	}
	for _, n := range sends {
		if s.mayHideFailure(f, n) {
			message := fmt.Sprintf("%s does not return the error of %s, so a relay would not learn of a failure", s.name, n.Text)
			return &Drop{Culprit: NameOf(f), Pos: n.Pos.Start(), message: message}
		}
		if runsTask(n) { // its possible callees include the tasks of all other callers
			continue
		}
		if err := s.checkCall(ir.Call{Func: f, Node: n}, isDeclared); err != nil {
			return err
		}
	}
	return nil
}

// mayHideFailure reports whether f may succeed after its send n has failed.
func (s *dropSearch) mayHideFailure(f *ir.Func, n *ir.Node) bool {
	if f.Synthetic { // the wrapper of a promoted method returns its results, which may hold the error: XAdd(...).Err()
		return false
	}
	after := s.Outcomes.FailureOf(f, n)
	return !after.IsComplete() || after.Succeeds()
}

func (s *dropSearch) errUnsent(culprit *ir.Func) error {
	message := fmt.Sprintf("%s may report success without sending, so a relay would mark the waiting messages as sent: see %s", s.name, describe(culprit))
	return &Drop{Culprit: NameOf(culprit), Pos: culprit.Pos.Start(), message: message}
}

// NameOf names the publisher f in a sentence.
func NameOf(f *ir.Func) string {
	if f.Parent != "" {
		return "a closure in " + ir.DeclaredName(f.Name)
	}
	return ir.DeclaredName(f.Name)
}

// describe returns the name of f, and its place if it has source.
func describe(f *ir.Func) string {
	if f.Pos.Line == 0 {
		return f.Name
	}
	return fmt.Sprintf("%s at %s:%d", f.Name, filepath.Base(f.Pos.File), f.Pos.Line)
}

// publishesItself reports whether c publishes, whatever the code of its callees does.
func (s *dropSearch) publishesItself(c ir.Call) bool {
	entry := s.Calls.Resolve(c.Node).Entry
	return entry != nil && entry.Kind == catalog.Publish || c.Node.HasEffect(func(e *ir.Effect) bool { return ir.KindOf(e) == ir.Publishes })
}

// mayPublish reports whether c publishes, or may lead to a call that does. Unlike the summaries, it follows
// function values, as in the method of an adapter such as PublisherFunc.
func (s *dropSearch) mayPublish(c ir.Call) bool {
	return cfg.Reaches(s.publishesItself, s.callsBelow, c)
}

// callsBelow returns the calls of the functions that c may run.
func (s *dropSearch) callsBelow(c ir.Call) (calls []ir.Call) {
	for _, f := range s.IR.Lookup(slices.Concat(s.tasksOf(c), s.Calls.EveryCallee(c.Func, c.Node))...) {
		calls = append(calls, f.CallSites()...)
	}
	return calls
}

// tasksOf returns the functions that c passes to its callee.
func (s *dropSearch) tasksOf(c ir.Call) (tasks []string) {
	for _, arg := range c.Node.Args {
		if arg = arg.Unwrap(); arg != nil && (arg.Kind == ir.ValueFunc || arg.Kind == ir.ValueClosure) {
			tasks = append(tasks, s.Calls.DirectFuncs(arg, c.Func.Symbol)...)
		}
	}
	return tasks
}

// sendingTasks returns those of the tasks of c that may publish.
func (s *dropSearch) sendingTasks(c ir.Call) []string {
	return slices.DeleteFunc(s.tasksOf(c), func(task string) bool { return !slices.ContainsFunc(s.IR.Funcs[task].CallSites(), s.mayPublish) })
}

// lastFallibleCalls returns the calls by which a declared publisher is taken to send if its client is not in
// the catalog: those that can fail and do more than compute or clean up, unless another one follows.
func lastFallibleCalls(f *ir.Func) []*ir.Node {
	var calls []*ir.Node
	graph := cfg.GraphOf(f)
	for n := range f.Calls() {
		if n.Kind == ir.NodeCall && n.ErrResult && !onlyComputes(n) && !graph.OnErrorPath(n) {
			calls = append(calls, n)
		}
	}
	return slices.DeleteFunc(slices.Clone(calls), func(n *ir.Node) bool {
		return slices.ContainsFunc(calls, func(later *ir.Node) bool { return later != n && graph.Before(n, later) })
	})
}

// onlyComputes reports whether n calls a function that encodes a value, makes an error or logs.
func onlyComputes(n *ir.Node) bool {
	callee, err := catalog.ParseSymbol(n.Static)
	if err != nil { // the callee is not static
		return false
	}
	return catalog.IsInertStdlib(callee.Package) || heuristic.MarshalFunc.Matches(callee.Name) || heuristic.ErrorMaker.Matches(n.Static)
}
