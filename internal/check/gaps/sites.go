package gaps

import (
	"cmp"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/explain"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file groups unknown sites by their cause.

type finder struct {
	prog   *model.Program
	sites  []verdict.Result
	relays func() []*recovery.Relay
	// handled holds the brokers whose messages reach a handler in the module.
	handled map[string]bool
	// inLibrary holds the files of other modules.
	inLibrary map[string]bool
	// calls holds the calls of the unknown sites. Those of a method chain share a position.
	calls  map[token.Position][]ir.Call
	causes map[causeKey]*cause
}

type causeKey struct {
	kind    Kind
	subject string
}

func newFinder(p *model.Program, sites []verdict.Result) *finder {
	f := &finder{prog: p, sites: sites, calls: map[token.Position][]ir.Call{}, causes: map[causeKey]*cause{}}
	f.handled, f.inLibrary = f.ownBrokers(), map[string]bool{}
	for fn := range p.IR.All() {
		if !p.IR.Own[fn.Package] && !fn.Synthetic && fn.Pos.File != "" {
			f.inLibrary[fn.Pos.File] = true
		}
	}
	for _, s := range sites {
		if s.Verdict != verdict.Unknown {
			continue
		}
		f.calls[s.Site] = nil
		for _, pos := range s.Calls {
			f.calls[pos] = nil
		}
		for _, why := range s.Reasons {
			f.calls[why.Pos] = nil
		}
	}
	for fn, n := range p.IR.Calls() {
		if list, wanted := f.calls[n.Pos.Start()]; wanted {
			f.calls[n.Pos.Start()] = append(list, ir.Call{Func: fn, Node: n})
		}
	}
	return f
}

// callsOf returns the calls at the evidence of why, at s, and on the call chains of s.
func (f *finder) callsOf(s *verdict.Result, why verdict.Reason) []ir.Call {
	var list []ir.Call
	for _, pos := range slices.Concat([]token.Position{why.Pos, s.Site}, s.Calls) {
		if pos.IsValid() {
			list = append(list, f.calls[pos]...)
		}
	}
	return list
}

// findCall returns the first of the calls of s that satisfies the predicate.
func (f *finder) findCall(s *verdict.Result, why verdict.Reason, which func(*ir.Node) bool) (ir.Call, bool) {
	for _, c := range f.callsOf(s, why) {
		if which(c.Node) {
			return c, true
		}
	}
	return ir.Call{}, false
}

// findBelow returns a call that satisfies the predicate in the functions that the calls reach.
func (f *finder) findBelow(calls []ir.Call, which func(*ir.Node) bool) (ir.Call, bool) {
	next := func(c ir.Call) (inner []ir.Call) {
		for _, symbol := range f.prog.Calls.PossibleCallees(c.Func, c.Node) {
			inner = append(inner, f.prog.IR.Funcs[symbol].CallSites()...)
		}
		return inner
	}
	for c := range cfg.Reachable(next, calls...) {
		if which(c.Node) {
			return c, true
		}
	}
	return ir.Call{}, false
}

// cause returns the cause with the kind and subject of g, which is g if there is none yet.
func (f *finder) cause(g Gap, m message) *cause {
	key := causeKey{g.Kind, g.Subject}
	if f.causes[key] == nil {
		f.causes[key] = &cause{Gap: g, message: m, uses: map[string]int{}, hasSite: map[token.Position]bool{}}
	}
	return f.causes[key]
}

// addSite adds s to the gap that why describes, if it describes one.
func (f *finder) addSite(s *verdict.Result, why verdict.Reason) {
	var c *cause
	switch why.Code {
	case verdict.LibraryUnresolved, verdict.UnreadWrite, verdict.UnreadPublish, verdict.UnreadSubscribe:
		c = f.unreadLibrary(s, why)
	case verdict.NoHandler:
		c = f.clientWithoutHandler(s, why)
	case verdict.AckModeUnresolved:
		c = f.unknownMode(s, why)
	case verdict.CalleeUnresolved, verdict.EffectByName:
		c = f.unknownCallee(s, why)
	case verdict.CallerUnresolved:
		c = f.unknownCaller(s)
	case verdict.SQLUnresolved:
		c = f.unreadStatement(s, why)
	case verdict.SchemaUnresolved:
		c = f.unknownKeys(s, why)
	case verdict.ValueUnresolved:
		if s.Kind == verdict.RelayStep {
			c = f.unfollowedRows(s, why)
		} else {
			c = f.untracedValue(s)
		}
	case verdict.ColumnsUnresolved:
		c = f.unreadColumns(s)
	case verdict.LimitReached:
		c = f.reachedLimit(s, why)
	}
	if c == nil {
		return
	}
	c.hidesPublish = c.hidesPublish || why.Code == verdict.UnreadPublish
	c.isGuess = why.Code == verdict.UnreadSubscribe
	c.add(s)
}

// add counts s among the sites of c.
func (c *cause) add(s *verdict.Result) {
	c.isAsked = c.isAsked || s.Triage != verdict.Unread
	if !c.hasSite[s.Site] {
		c.Sites, c.hasSite[s.Site] = append(c.Sites, s.Site), true
	}
	if !slices.Contains(c.Rules, s.Rule) {
		c.Rules = append(c.Rules, s.Rule)
	}
}

// unfollowedRows returns the cause of a query for waiting messages whose relay was not found.
func (f *finder) unfollowedRows(s *verdict.Result, why verdict.Reason) *cause {
	g := Gap{Kind: Value, Subject: "relay", Pos: s.Site, Advice: "check that each row is marked only after it was sent, and is taken again after a failure"}
	c := f.cause(g, func(names, _ string) string {
		return names + " were not followed to a send, so their relay is not checked"
	})
	c.cite(why.Detail)
	return c
}

func (f *finder) unknownKeys(s *verdict.Result, why verdict.Reason) *cause {
	_, isDocument := f.findCall(s, why, func(n *ir.Node) bool {
		return n.HasEffect(func(e *ir.Effect) bool { return e.Entity != nil && e.Entity.Document })
	})
	g := Gap{Kind: Schema, Pos: s.Site}
	problem := "the table has no CREATE TABLE statement in the repository"
	switch {
	case isDocument:
		g.Subject, problem = "documents", "the collection may have a unique index"
		g.Advice, g.Command = "no setting describes one", reviewCommand
	case why.Detail == "": // no migration would match a table without a name
		return f.unreadStatement(s, why)
	case !f.prog.Store.Resolve(ir.TableLike(why.Detail)).IsMentioned:
		g.Advice = "put it in a .sql file anywhere in the repository, such as migrations/schema.sql"
	default: // as after CREATE TABLE ... LIKE, or beside a file that was too large
		g.Subject, problem = "open", "the table may have more unique keys than the SQL files show"
		g.Advice, g.Command = "no setting describes them", reviewCommand
	}
	c := f.cause(g, func(names, sites string) string {
		return "a repeated insert is not checked at " + sites + ", because " + problem + ": " + names
	})
	c.cite(cmp.Or(why.Detail, "the collection of "+s.Callee))
	return c
}

func (f *finder) untracedValue(s *verdict.Result) *cause {
	return f.undecidedWrite(s, Gap{Kind: Value, Advice: "no setting helps here", Command: reviewCommand}, func(names, sites string) string {
		return "the keys or values of " + names + " could not be traced to the message at " + sites
	})
}

func (f *finder) unreadColumns(s *verdict.Result) *cause {
	g := Gap{Kind: Value, Subject: "columns", Advice: "check these places by reading them", Command: reviewCommand}
	return f.undecidedWrite(s, g, func(names, sites string) string {
		return "the columns that " + names + " writes could not be read at " + sites
	})
}

func (f *finder) reachedLimit(s *verdict.Result, why verdict.Reason) *cause {
	if f.inLibrary[why.Pos.Filename] {
		return nil // the user cannot simplify it
	}
	return f.undecidedWrite(s, Gap{Kind: Limit, Advice: "simplify the functions that `-unknown` names, or check these places by reading them"}, func(names, sites string) string {
		return "the analysis stopped at a limit on the way to " + names + " at " + sites
	})
}

// undecidedWrite returns the cause for a write that no setting can decide. It counts only the
// sites of missinginbox, because the other rules examine the same writes.
func (f *finder) undecidedWrite(s *verdict.Result, g Gap, m message) *cause {
	if s.Rule != rulename.MissingInbox {
		return nil
	}
	g.Pos = s.Site
	c := f.cause(g, m)
	c.cite(s.Callee)
	return c
}

func (f *finder) unreadLibrary(s *verdict.Result, why verdict.Reason) *cause {
	symbol := symbolOf(why.Symbol)
	if symbol.Name == "" {
		return nil
	}
	call, found := f.findCall(s, why, func(n *ir.Node) bool { return calleeOf(n) == symbol })
	g := Gap{Kind: Library, Subject: symbol.Package, Pos: s.Site}
	m := func(names, sites string) string {
		return "calls of " + symbol.Package + " were not understood at " + sites + ": " + names
	}
	if found {
		g.Pos = call.Node.Pos.Start()
	}
	setting := changeSetting(symbol, recordArgument(call.Node))
	switch {
	case why.Code == verdict.UnreadPublish:
		setting = publishSetting(symbol)
	case why.Code != verdict.UnreadSubscribe:
	case f.subscriptionOf(symbol) != nil:
		return nil // its handlers were found, and their unknown mode is a gap of its own
	default:
		g.Kind, setting = Client, receiveSetting(symbol, call.Node)
		setting.Advice += ", or use `{kind: ignore}` if it receives nothing, or only messages of this process"
		m = func(names, _ string) string {
			return names + " of " + symbol.Package + " appears to receive messages, but no handler was found"
		}
	}
	c := f.cause(g, m)
	c.cite(shortName(symbol))
	c.suggest(setting, g.Pos)
	return c
}

// clientWithoutHandler names the call that receives the messages. An acknowledgement stands in
// for it only if there is none, as when a library both receives and acknowledges.
func (f *finder) clientWithoutHandler(s *verdict.Result, why verdict.Reason) *cause {
	if _, ok := f.findCall(s, why, f.isDrained); ok {
		return nil
	}
	broker := why.Detail
	if ack, ok := f.findCall(s, why, func(n *ir.Node) bool { return n.Entry != nil && n.Entry.Kind == catalog.Ack }); ok && s.Kind == verdict.Ack {
		broker = ack.Node.Entry.Broker
		receive := slices.IndexFunc(f.sites, func(r verdict.Result) bool {
			return slices.Contains(r.Reasons, verdict.NoHandler.With(broker))
		})
		switch {
		case receive >= 0:
			s = &f.sites[receive]
		case f.handled[broker] && ack.Func.Message < 0: // a commit by a timer or at shutdown
			return nil
		}
	}
	c := f.cause(Gap{
		Kind: Client, Subject: broker, Pos: s.Site,
		Advice: annotateAdvice("each function that processes them"),
	}, func(names, _ string) string {
		return "no handler was found for the messages of " + names
	})
	c.cite(s.Callee + " in " + ir.DeclaredName(s.Function))
	return c
}

func (f *finder) unknownMode(s *verdict.Result, why verdict.Reason) *cause {
	g := Gap{Kind: AckMode, Pos: s.Site, Advice: annotateAdvice("the handler")}
	name := cmp.Or(why.Detail, s.Function)
	if i := slices.IndexFunc(s.Handlers, func(symbol string) bool {
		fn := f.prog.IR.Funcs[symbol]
		return fn != nil && fn.Name == name
	}); i >= 0 {
		g.Pos = f.prog.IR.Funcs[s.Handlers[i]].Pos.Start()
		if h, _ := f.prog.Handlers.HandlerFor(s.Handlers[i]); h.Discovery == handlers.ByJobTable {
			g.Subject, g.Advice, g.Command = "job", "its messages are the rows of a table, which a later run may take again", reviewCommand
		}
	}
	m := func(names, sites string) string {
		return "it is not known whether the messages of " + names + " are redelivered, which leaves " + sites + " unchecked"
	}
	symbol, err := catalog.ParseSymbol(why.Symbol)
	if err != nil { // the program calls the handler itself
		if ir.DeclaredName(name) != name {
			g.Subject, g.Advice, g.Command = "closure", "the handler is a function literal, so a comment cannot declare it", reviewCommand
		}
		c := f.cause(g, m)
		c.cite(ir.DeclaredName(name))
		return c
	}
	g.Subject = why.Symbol
	c := f.cause(g, m)
	if len(c.Settings) == 0 {
		n := f.subscriptionOf(symbol)
		if n != nil {
			c.Pos = n.Pos.Start()
		}
		c.cite(shortName(symbol))
		c.suggest(receiveSetting(symbol, n), c.Pos)
	}
	return c
}

// subscriptionOf returns a call of a function that is known to subscribe or receive, or nil.
func (f *finder) subscriptionOf(callee catalog.Symbol) *ir.Node {
	for _, n := range f.prog.IR.Calls() {
		if sub := n.Subscription(); sub != nil && symbolOf(sub.Func) == callee || n.Entry != nil && calleeOf(n) == callee {
			return n
		}
	}
	return nil
}

func (f *finder) unknownCallee(s *verdict.Result, why verdict.Reason) *cause {
	if f.prog.IR.Broken[why.Symbol] || f.prog.IR.HasCrashed(why.Symbol) {
		return nil // the report has its errors, and no setting would help
	}
	if why.Code == verdict.EffectByName && f.isPlaceholder(why) {
		return nil
	}
	isUnresolved := func(n *ir.Node) bool {
		return n.Static == "" && (n.Text == why.Detail || n.HasEffect(func(e *ir.Effect) bool { return e.ByName }))
	}
	call, found := f.findCall(s, why, isUnresolved)
	if !found {
		call, found = f.findBelow(f.calls[why.Pos], isUnresolved)
	}
	g, name := Gap{Kind: Callee, Pos: s.Site}, cmp.Or(why.Detail, s.Callee)
	if found {
		g.Pos, name = call.Node.Pos.Start(), call.Node.Text+" in "+explain.Title(f.prog, f.prog.IR.Outermost(call.Func))
	}
	isParameter := found && call.Node.CallsParameter()
	if isParameter && f.prog.IR.Generated[call.Func.Pos.File] {
		return nil // the framework supplies it, as gRPC does the decoder of a request
	}
	if !found || calleeOf(call.Node).Name == "" { // the settings cannot name it
		g.Advice = "put `//deliverylint:sql` and its statement above the field or method; in place of that, use `read` if it changes nothing, " +
			"`publish` if it sends a message, or `notify` if its effects may be lost"
		if isParameter {
			g.Subject, g.Advice, g.Command = "parameter", "the function is passed as a parameter, so a comment cannot declare it", reviewCommand
		}
		c := f.cause(g, func(names, sites string) string {
			return "the target of " + names + " was not found at " + sites
		})
		c.cite(name)
		return c
	}
	iface := ir.WithoutTypeArgs(call.Node.Iface)
	g.Subject = iface
	c := f.cause(g, func(names, sites string) string {
		return "no implementation of " + iface + " was found (mocks, fakes and stubs are skipped), which leaves " + sites + " unchecked: " + names
	})
	c.cite(call.Node.Method)
	c.suggest(changeSetting(calleeOf(call.Node), recordArgument(call.Node)), g.Pos)
	return c
}

// callerSubject is the subject of the [Callee] gap about functions whose callers were not found.
const callerSubject = "caller"

// unknownCaller describes a function that publishes, and that is called through a value which was not
// followed, as the listener of a bus is.
func (f *finder) unknownCaller(s *verdict.Result) *cause {
	calls := f.calls[s.Site]
	if len(calls) == 0 || f.prog.Handlers.IsDeadCode(calls[0].Func) {
		return nil
	}
	g := Gap{Kind: Callee, Subject: callerSubject, Pos: s.Site, Advice: "put `//deliverylint:publish` above the method or field through which it is called"}
	c := f.cause(g, func(names, sites string) string {
		return "the callers of " + names + " were not found, so the writes before its publish are not known at " + sites
	})
	c.cite(explain.Title(f.prog, calls[0].Func))
	c.hidesPublish = true
	return c
}

// isPlaceholder reports whether why is about a call that leaves nothing to describe: that of a stub, whose
// body was read, or an acknowledgement, which has no statement.
func (f *finder) isPlaceholder(why verdict.Reason) bool {
	settles := func(e *ir.Effect) bool {
		return e.Kind == catalog.Ack || e.Kind == catalog.Nack || e.Kind == catalog.Requeue
	}
	return why.Pos.IsValid() && slices.ContainsFunc(f.calls[why.Pos], func(c ir.Call) bool {
		return c.Node.Text == why.Detail && (c.Node.Static != "" || c.Node.HasEffect(settles))
	})
}

// unreadStatement groups the sites by the package that runs the statements, which usually
// builds them all in one way.
func (f *finder) unreadStatement(s *verdict.Result, why verdict.Reason) *cause {
	runner, found := f.findCall(s, why, func(n *ir.Node) bool {
		return n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Write || e.IsUnreadQuery() })
	})
	if !found {
		return nil
	}
	ops := slices.DeleteFunc(f.operationsOf(runner.Func, f.callsOf(s, why)), f.isDescribed)
	if e := runner.Node.Entry; e != nil && e.Library == "" || len(ops) == 0 {
		return f.untracedValue(s) // the settings describe the call already, but not its row
	}
	c := f.cause(Gap{
		Kind: Statement, Subject: runner.Func.Package, Pos: ops[0].Pos.Start(),
		Advice: "pass constant SQL text, or move the statement to a function of its own, for which the next run prints a setting",
	}, func(names, sites string) string {
		return "the statements of " + names + " could not be read at " + sites
	})
	for _, op := range ops {
		c.cite(explain.Title(f.prog, op))
		c.suggest(f.statementSetting(op), op.Pos.Start())
	}
	return c
}

// statementSetting describes a function whose statement was not read. A setting replaces all
// that the function does, for each caller, so the result is zero if it would hide more.
func (f *finder) statementSetting(fn *ir.Func) Setting {
	symbol, reach := symbolOf(fn.Symbol), f.prog.Summary.Reach(fn.Symbol)
	if f.isHandler(fn) || reach.Has(ir.Publishes) || takesStatement(fn) {
		return Setting{}
	}
	setting := writeSetting(symbol, recordParameter(fn))
	if !namesAccess(symbol) && !reach.Has(ir.Writes) { // a query can write too
		setting.Choices = append([]Choice{{reads, "it only reads"}}, setting.Choices...)
	}
	return setting
}

// operationsOf returns the functions nearest to runner, among it and its callers in calls, whose
// names state a kind of write. If there is none, it returns the nearest that makes the statement.
func (f *finder) operationsOf(runner *ir.Func, calls []ir.Call) []*ir.Func {
	var named []*ir.Func
	var maker *ir.Func
	queue := []*ir.Func{runner}
	for i := 0; i < len(queue); i++ {
		switch fn := f.prog.IR.Outermost(queue[i]); {
		case takesStatement(fn):
		case classify.OpByName(symbolOf(fn.Symbol).Name) != "":
			named = append(named, fn)
			continue
		default:
			maker = cmp.Or(maker, fn)
		}
		for _, c := range calls {
			if !slices.Contains(queue, c.Func) && f.prog.Calls.MayCall(c.Func, c.Node, queue[i].Symbol) {
				queue = append(queue, c.Func)
			}
		}
	}
	if len(named) > 0 {
		return named
	}
	return []*ir.Func{cmp.Or(maker, f.prog.IR.Outermost(runner))}
}

// takesStatement reports whether fn runs SQL text that its callers supply. A named type, such as
// Query, is more likely a filter than text.
func takesStatement(fn *ir.Func) bool {
	return slices.ContainsFunc(fn.Params, func(p ir.Param) bool { return p.Type == "" && heuristic.StatementParam.Matches(p.Name) })
}
