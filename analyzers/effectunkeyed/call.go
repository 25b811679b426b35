package effectunkeyed

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A call is an external call on one call chain.
type call struct {
	*checker
	*paths.Chain
	// level is the index of the site in the chain. The frames below it belong to a client.
	level int
	site  check.Site
	// action describes what the call does.
	action string
	// generators are the functions that generate its key, if any.
	generators []string
}

// newCall places the site in the last function, from index level on, that does more than
// wrap the call.
func (c *checker) newCall(chain *paths.Chain, level int) *call {
	for level+1 < len(chain.Path) {
		at, callee := chain.Path[level], chain.Path[level+1].Func
		external := 0
		for n := range callee.All() {
			external += ir.Btoi(c.callsOut(n))
		}
		wraps := c.prog.Summary.Reach(callee.Symbol)&(ir.Reads|ir.Writes|ir.Receives) == 0 && (external < 2 || callee.Package != at.Func.Package)
		canBeSite := at.Node.Pos.Line > 0 && callee.Parent != at.Func.Symbol
		if canBeSite && (wraps || !c.pass.IsOwn(callee) || c.prog.IR.Generated[callee.Pos.File]) {
			break
		}
		level++
	}
	return &call{checker: c, Chain: chain, level: level, site: check.Site{Kind: verdict.ExternalCall, At: chain.Path[level], Calls: chain.Path}}
}

func (c *checker) callsOut(n *ir.Node) bool { return c.prog.Recovery.CallsExternal(n) }

func (x *call) leaf() *ir.Node { return x.Path[len(x.Path)-1].Node }

// protection explains why repeating the call is harmless, or why that is unknown. Otherwise
// it returns the key that each attempt generates, if there is one.
func (x *call) protection() (verdict.Reason, *ir.RetryOption) {
	entry := cmp.Or(x.leaf().Entry, x.prog.Calls.Resolve(x.leaf()).Entry)
	why := x.classify(entry)
	if why.IsSafe() {
		return why, nil
	}
	key, path := x.findKey(entry)
	if key == nil {
		return why, nil
	}
	switch from := x.Tracer.At(path, key.Value); {
	case isGenerated(from):
		x.generators = x.Tracer.NondeterminismAt(path, key.Value)
		return why, key
	case from.Has(ir.FromNondeterministic) || from&(ir.FromMessage|ir.FromStored) == 0:
		return verdict.ValueUnresolved.With(key.Name).At(key.Pos.Start()), nil
	case key.ByName:
		return verdict.KeyName.With(key.Name).At(key.Pos.Start()), nil
	}
	return verdict.StableKey.With(key.Name).At(key.Pos.Start()), nil
}

func isGenerated(from ir.Sources) bool { return from&^ir.FromConst == ir.FromNondeterministic }

// classify sets x.action, and returns a reason unless repeating the call has an effect.
func (x *call) classify(entry *catalog.Entry) verdict.Reason {
	var action catalog.Action
	switch {
	case x.isGeneratedPost(x.leaf()):
		action = catalog.ActionRequest
	case entry == nil:
	case entry.Recipient != "":
		action = catalog.ActionMessage
	default:
		action = entry.Action
	}
	switch action {
	case catalog.ActionIdempotent:
		return verdict.RepeatableCall.With(x.leaf().Text)
	case catalog.ActionPayment:
		x.action = "calls a payment provider"
	case catalog.ActionMessage:
		x.action = "sends a message"
	case catalog.ActionCreate:
		x.action = "calls another service"
	case catalog.ActionRequest:
		x.action = "sends a POST"
		if why := x.classifyRequest(entry); why.IsValid() {
			return why
		}
	default:
		return verdict.ActionUnresolved.With(x.leaf().Text)
	}
	if cfg.OnErrorPath(x.Path) {
		return verdict.ErrorPath.Reason()
	}
	client := x.Path[x.level:]
	return cmp.Or(guard.TelemetryName(paths.Witness{Path: client}), guard.AuditLogName(client[1:])).Reason(verdict.TelemetryName)
}

// classifyRequest returns a reason unless the call is a POST that is made for its effect.
func (x *call) classifyRequest(entry *catalog.Entry) verdict.Reason {
	method := "POST"
	if entry != nil && !strings.EqualFold(entry.Symbol.Name, method) {
		method = x.method()
	}
	switch {
	case isIdempotentMethod(method):
		return verdict.RepeatableCall.With(method)
	case method != "POST":
		return verdict.ActionUnresolved.With(cmp.Or(method, "the HTTP method is not constant"))
	}
	var names []string
	for _, l := range x.Path[x.level:] {
		names = append(names, l.Node.Text)
	}
	var subjects []string
	for _, name := range guard.SubjectNames(x.Path[x.level:]) {
		subjects = append(subjects, path.Base(name)) // the end of a URL
	}
	if m := heuristic.RepeatableRequest.Find(subjects...); m.OK() {
		return m.Reason(verdict.RepeatableName)
	}
	if !heuristic.ActionFunc.Find(names...).OK() && x.usesResponse() {
		return verdict.ActionUnresolved.With("the response is used, so the request may be a query")
	}
	return x.reference(names)
}

func isIdempotentMethod(method string) bool {
	return method != "" && method != "POST" && method != "PATCH"
}

// method returns the HTTP method of the request, or "". Lowering finds it where the request
// is sent or passed on, unless the function that builds it is known only from facts.
func (x *call) method() string {
	for _, l := range slices.Backward(x.Path) {
		if l.Node.HTTPMethod() != "" {
			return l.Node.HTTPMethod()
		}
		var methods []string
		for n := range l.Func.Calls() {
			if !l.Node.UsesResultOf(n) || x.callsOut(n) {
				continue
			}
			methods = append(methods, n.HTTPMethod())
			for _, helper := range x.helpers(l.Func, n) {
				for m := range helper.Calls() {
					methods = append(methods, m.HTTPMethod())
				}
			}
		}
		if methods = slices.Compact(slices.DeleteFunc(methods, func(m string) bool { return m == "" })); len(methods) == 1 {
			return methods[0]
		} else if len(methods) > 1 {
			break
		}
	}
	return ""
}

// helpers returns the functions without effects that the call n in f runs.
func (c *checker) helpers(f *ir.Func, n *ir.Node) []*ir.Func {
	if callee := c.prog.IR.Funcs[n.Static]; slices.Contains(c.prog.Recovery.Helpers(f), callee) {
		return slices.Collect(cfg.Reachable(c.prog.Recovery.Helpers, callee))
	}
	return nil
}

// usesResponse reports whether the site obtains data from the request.
func (x *call) usesResponse() bool {
	at := x.site.At
	if at.Node != x.leaf() {
		return at.Node.BoolResult || at.Node.DataResult && !at.Node.ResultsIgnored
	}
	return at.Func.Any(func(n *ir.Node) bool {
		return n.UsesResultOf(at.Node) && heuristic.ParseCall.Matches(n.Text)
	})
}

// reference returns a reason if the body of the request has a field that identifies it, or
// that identifies the resource which one of the named calls creates.
func (x *call) reference(calls []string) verdict.Reason {
	var fields []string
	for i, l := range x.Path[x.level:] {
		g, inClient := cfg.GraphOf(l.Func), i > 0 || l.Node == x.leaf()
		for n := range l.Func.All() {
			mayBuildRequest := inClient && n.DataResult && n.ErrResult
			if n == l.Node || mayBuildRequest && g.Before(n, l.Node) {
				for _, arg := range n.ArgLineage {
					fields = append(fields, arg.FieldNames()...)
				}
			}
		}
	}
	for _, field := range fields {
		resource, isID := strings.CutSuffix(heuristic.NormalizeColumn(field), "id")
		if heuristic.RequestReference.Matches(field) || isID && slices.ContainsFunc(calls, func(name string) bool { return slices.Contains(heuristic.Words(path.Ext("."+name)), resource) }) {
			return verdict.KeyName.With(field)
		}
	}
	return verdict.Reason{}
}

// findKey returns the idempotency key of the call, or nil, and the calls that lead to the
// function that sets it.
func (x *call) findKey(entry *catalog.Entry) (*ir.RetryOption, []ir.Call) {
	if n := x.leaf(); entry != nil && entry.Kind == catalog.SideEffect && entry.Key >= 0 {
		return &ir.RetryOption{Name: "key", Value: n.ArgumentLineage(ir.LineageRef{Index: entry.Key + ir.Btoi(n.Recv)}), Pos: n.Pos}, x.Path
	}
	return x.findOption(catalog.IdempotencyKey, x.callsOut)
}

// findOption is like findKey for a key that an option sets. sameKind recognizes the other calls that it may be meant for.
func (x *call) findOption(purpose catalog.Purpose, sameKind func(*ir.Node) bool) (*ir.RetryOption, []ir.Call) {
	for i, l := range slices.Backward(x.Path) {
		for _, key := range l.Func.RetryOptions {
			if key.Purpose == purpose && (i > x.level || belongsTo(key, l, sameKind)) {
				// Outside the client, only a key in an argument of the site is certain to reach it.
				key.ByName = key.ByName || i < x.level || i == x.level && !slices.Contains(key.CarriedBy, l.Node.ID)
				return &key, x.Path[:i+1]
			}
		}
		g := cfg.GraphOf(l.Func)
		for n := range l.Func.Calls() {
			if i < x.level || !g.Before(n, l.Node) {
				continue
			}
			if i == x.level && !l.Node.UsesResultOf(n) && !l.Node.UsesArgOf(n) { // n shares no data with the call
				continue
			}
			for _, helper := range x.helpers(l.Func, n) {
				for _, key := range helper.RetryOptions {
					if key.Purpose == purpose {
						return &key, append(x.Path[:i:i], ir.Call{Func: l.Func, Node: n}, ir.Call{Func: helper})
					}
				}
			}
		}
	}
	return nil, nil
}

// belongsTo reports whether the call at carries key, or may do so because it follows key
// and no call of its kind is known to carry it.
func belongsTo(key ir.RetryOption, at ir.Call, sameKind func(*ir.Node) bool) bool {
	return slices.Contains(key.CarriedBy, at.Node.ID) || slices.Contains(key.Before, at.Node.ID) &&
		!slices.ContainsFunc(key.CarriedBy, func(id int) bool { return at.Func.Nodes[id] != nil && sameKind(at.Func.Nodes[id]) })
}

// opaqueGuard returns a reason if the answer of an unresolved call can skip the external call.
func (x *call) opaqueGuard() verdict.Reason {
	for _, l := range x.Path {
		for _, d := range cfg.GraphOf(l.Func).Decisions(l.Node) {
			if d.If == nil || !d.If.Key.Bool {
				continue
			}
			for _, n := range cfg.Sources(l.Func, d.If.Key) {
				if x.pass.Unresolved(ir.Call{Func: l.Func, Node: n}).IsValid() {
					return verdict.PossibleGuard.With(n.Text).At(n.Pos.Start())
				}
			}
		}
	}
	return verdict.Reason{}
}

// writesAround returns a call of the chain's functions that writes before the external
// call, and one that writes after it. Either may be nil.
func (x *call) writesAround() (before, after *ir.Node) {
	for _, l := range slices.Backward(x.Path) {
		g := cfg.GraphOf(l.Func)
		for n := range l.Func.Calls() {
			if n == l.Node || x.callsOut(n) || !x.writes(l.Func, n) {
				continue
			}
			if g.Before(n, l.Node) {
				before = n
			} else if g.Precedes(l.Node, n) && !g.OnErrorPath(n) {
				after = cmp.Or(after, n)
			}
		}
	}
	return before, after
}

func (c *checker) writes(f *ir.Func, n *ir.Node) bool {
	return summary.CallReaches(c.prog.Summary, n, ir.Writes) || c.checks.CallUsesMessage(f, n) &&
		slices.ContainsFunc(c.checks.Accesses(f, n), func(a guard.Access) bool { return a.Op != ir.KeyGet && a.Op != ir.KeyDelete })
}

// add records why the call is not reported. A GET has no effect, and so is not a site.
func (x *call) add(why verdict.Reason) {
	if why != verdict.RepeatableCall.With("GET") {
		x.pass.Add(x.site, why)
	}
}

// report reports a call without a key. The problem completes the message.
func (x *call) report(category, problem string, steps ...finding.Step) {
	x.warn(category, fmt.Sprintf("%s %s with no idempotency key %s", x.site.At.Node.Text, x.action, problem), steps)
}

func (x *call) reportKey(key *ir.RetryOption, repetition string) {
	x.warn(category.KeyPerAttempt, fmt.Sprintf("%s %s with a new %s in each attempt (%s): a %s is not recognized",
		x.site.At.Node.Text, x.action, key.Name, check.Place(x.site.At.Func, key.Pos), repetition),
		[]finding.Step{{Pos: key.Pos.Start(), Message: key.Name + " gets a new value"}})
}

func (x *call) warn(category, message string, steps []finding.Step) {
	steps = append(steps, check.Step(x.site.At.Node, "cannot be undone"), check.Step(x.leaf(), x.action))
	f := x.pass.Warning(x.site, category, message, steps...)
	if x.isGeneratedPost(x.leaf()) {
		f.Evidence = finding.ByName
	}
	x.pass.Report(x.site, f)
}
