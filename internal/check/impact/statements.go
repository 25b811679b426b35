package impact

import (
	"go/token"
	"iter"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file lists what a team could declare to accept a finding. The report and the review
// both choose from these lists.
//
// A statement removes a finding only if it holds for every way in which the finding comes
// about. A call of a helper that publishes to two topics needs both declared, and a handler
// speaks for a helper only if no other handler calls it. Any other statement about the
// code of the finding merely touches it: the finding may stay, go or move.

// A Violation is one way in which the finding of a site comes about.
type Violation struct {
	*finding.Finding
	Site
}

// Statements returns the statements that remove all the violations of one site, narrowest
// first, and those that only touch some.
func Statements(prog *engine.Result, all ...Violation) (removing, touching []finding.Statement) {
	for i, v := range all {
		s := &stated{subject: subject{v.Finding, v.Site, prog}, tracer: valueflow.NewTracer(prog.Values)}
		s.list()
		if i > 0 {
			touching = append(touching, slices.Concat(removing, s.removing)...)
			s.removing = common(removing, s.removing)
		}
		removing, touching = s.removing, append(touching, s.touching...)
	}
	touching = finding.Distinct(touching, removing)
	for i, s := range touching {
		touching[i] = finding.Statement{Kind: s.Kind, Subjects: s.Subjects, Pos: s.Pos}
	}
	return removing, touching
}

// common returns the statements that remove two violations, given those for each.
func common(first, second []finding.Statement) (both []finding.Statement) {
	for _, a := range first {
		if slices.ContainsFunc(second, func(b finding.Statement) bool { return a.Same(&b) }) {
			both = append(both, a)
		}
	}
	return both
}

// stated collects the statements for one violation.
type stated struct {
	subject
	tracer             *valueflow.Tracer
	removing, touching []finding.Statement
	// A violation may have a thousand sends through the same wrappers. names caches
	// publisherNames, and bypassed whether one of the sends avoids a publisher.
	names    memo.Map[ir.Call, []string]
	bypassed memo.Map[string, bool]
}

func (s *stated) list() {
	switch s.Rule {
	case rulename.PublishOutsideTx, rulename.PublishUnconfirmed:
		s.addLostEvent()
	case rulename.EarlyAck:
		s.addLostWork()
	case rulename.AssignState:
		s.addLateMessage()
	case rulename.MissingInbox:
		s.addRepeatedInsert()
	}
	s.touchAll()
}

func (s *stated) add(statement finding.Statement, removes bool) {
	switch {
	case !removes:
		s.touching = append(s.touching, statement)
	case !slices.ContainsFunc(s.removing, func(known finding.Statement) bool { return known.Same(&statement) }):
		s.removing = append(s.removing, statement)
	}
}

// touchAll adds the statements that would change what the rule sees of the finding.
func (s *stated) touchAll() {
	calls := slices.Concat(s.Calls, s.Related)
	switch {
	case len(calls) == 0:
	case s.Rule == rulename.OutboxRelay: // it rests on the whole relay
		s.touchBelow(calls[0].Func.CallSites())
	case s.Rule == rulename.EarlyAck && s.Category != category.OnFailure: // its calls name only some of the work
		s.touchBelow(calls)
	}
	for _, at := range calls {
		s.touch(at)
	}
}

// touchBelow touches the work that the calls lead to.
func (s *stated) touchBelow(calls []ir.Call) {
	callees := func(at ir.Call) (below []ir.Call) {
		for _, f := range s.prog.Calls.Edges().Callees[at.Node] {
			if s.prog.Summary.Reach(f.Symbol)&work != 0 {
				below = append(below, f.CallSites()...)
			}
		}
		return below
	}
	for at := range cfg.Reachable(callees, calls...) {
		if s.doesWork(at.Func, at.Node) {
			s.touch(at)
		}
	}
}

// touch adds the statements that would change what the rule sees at one call.
func (s *stated) touch(at ir.Call) {
	if f := s.sourceFunc(at.Func); f != nil && (s.Rule == rulename.EarlyAck || !s.keepsEffects(f)) {
		s.add(onFunction(finding.Notify, f), false)
	}
	if s.Rule == rulename.EarlyAck && s.prog.Handlers.Reaches(at.Func.Symbol) {
		s.addTopics(finding.LossyTopic, s.prog.Handlers.Sources(at.Func.Symbol), "", false)
	}
	// A relay or a handler that does not wait for the broker is excused if its message may be lost.
	restsOnPublish := s.Rule == rulename.OutboxRelay || s.Rule == rulename.EarlyAck && s.Category == category.BeforeEffect
	for _, e := range at.Node.Effects {
		if e.Kind == catalog.Write && e.Table != "" {
			s.add(finding.Statement{Kind: finding.LogTable, Subjects: []string{e.Table}}, false)
		}
		if e.Kind == catalog.Publish && restsOnPublish {
			s.addTopics(finding.LossyTopic, model.PublishSources(s.tracer, []ir.Call{at}), "", false)
		}
	}
	if restsOnPublish {
		for _, name := range s.publisherNames(at) {
			s.add(finding.Statement{Kind: finding.LossyPublisher, Subjects: []string{name}}, false)
		}
	}
}

// keepsEffects reports whether notify on f would only accept the loss of its message. On any other
// function it hides all effects from the callers. That would also hide a write that is applied twice,
// and may uncover a finding for the call before.
func (s *stated) keepsEffects(f *ir.Func) bool {
	if f.Message >= 0 && s.prog.Summary.Reach(f.Symbol).Has(ir.Writes) { // it is given a library's message
		return s.prog.IsHandler(f) || s.Rule != rulename.PublishOutsideTx
	}
	callsIt := func(c ir.Call) bool { return c.Node.Static == f.Symbol }
	return s.prog.IsHandler(f) && !slices.ContainsFunc(s.prog.Calls.Edges().Callers[f], callsIt)
}

// addLostEvent adds the topics of a publish, and then its publishers from the outermost on:
//
//	s.orderPlaced(o) -> s.bus.Publish("orders", o) -> conn.Publish(subject, data)
func (s *stated) addLostEvent() {
	sends, depth := s.Sends, slices.Index(s.Calls, s.At)
	switch {
	case len(sends) > 0:
	case depth >= 0: // the rule is about one message
		sends = [][]ir.Call{s.Calls}
	default:
		return
	}
	harm := "may be lost or is made up for elsewhere"
	if s.Category == category.InsideTx || s.Category == category.BeforeWrite {
		harm = "is a mere hint, which may be lost or sent for a change that fails"
	}
	// A team that has written an outbox wants it to work, so nothing is offered against that.
	misusesOutbox := s.Category == category.OutboxOutsideTx && !s.IsDatabaseJob ||
		s.Category == category.OutboxUncommitted || s.Category == category.OutboxErrorIgnored
	if isAtSetting := depth < 0; misusesOutbox || isAtSetting {
		harm = ""
	}

	var sources []handlers.Source
	for _, path := range sends {
		sources = append(sources, model.PublishSources(s.tracer, path)...)
	}
	s.addTopics(finding.LossyTopic, sources, harm, !s.HasMoreSends)

	for _, path := range sends {
		for i := range path {
			switch isInLibrary := i+1 == len(path) || !path[i+1].Func.Synthetic && !s.prog.IR.Own[path[i+1].Func.Package]; {
			case i < depth, s.runsArgument(path[i:]): // a caller is no publisher, nor is a function that runs one
				s.addPublishers(path[i:], sends, "")
			case i+1 < len(path) && s.isForeignLiteral(path[i+1].Func, path[i].Func): // the function around it has only made it
				s.addPublishers(path[i:], sends, "")
			case i > depth && isInLibrary: // the client below a service's own publisher has no one purpose
				s.addPublishers(path[i:], sends, "")
			default:
				s.addPublishers(path[i:], sends, harm)
			}
		}
	}
}

// runsArgument reports whether the first call of path only leads to its end through a function that
// it is given, as group.Go(func() error { ... }) and bus.Subscribe(handle) do.
func (s *stated) runsArgument(path []ir.Call) bool {
	at := path[0]
	return slices.ContainsFunc(at.Node.Args, func(arg *ir.Value) bool {
		passed := s.prog.Calls.DirectFuncs(arg, at.Func.Symbol)
		return slices.ContainsFunc(path[1:], func(below ir.Call) bool { return slices.Contains(passed, below.Func.Symbol) })
	})
}

// isForeignLiteral reports whether f is a function literal of another declaration than that of caller.
func (s *stated) isForeignLiteral(f, caller *ir.Func) bool {
	return f.Parent != "" && s.prog.IR.Outermost(f) != s.prog.IR.Outermost(caller)
}

// addPublishers adds the statements about the function that the first call of path runs. They remove
// the finding if all of the sends pass through that function, and are offered unless harm is "".
func (s *stated) addPublishers(path []ir.Call, sends [][]ir.Call, harm string) {
	extent := finding.Bounded
	if harm != "" && !s.choosesTopic(path[1:]) {
		extent = finding.AnyTopic
	}
	add := func(statement finding.Statement, isOffered bool) {
		name := statement.Subjects[0]
		statement.Extent = extent
		if isOffered && harm != "" {
			statement.Condition = "every message of " + shortName(name) + " " + harm
		}
		bypasses := func(other []ir.Call) bool {
			return !slices.ContainsFunc(other, func(at ir.Call) bool { return slices.Contains(s.publisherNames(at), name) })
		}
		isBypassed := func(string) bool { return slices.ContainsFunc(sends, bypasses) }
		s.add(statement, !s.HasMoreSends && !memo.Get(&s.bypassed, name, isBypassed))
	}
	caller, names := settingsName(s.prog.IR.Outermost(path[0].Func)), s.publisherNames(path[0])
	if len(path) > 1 {
		callee := s.prog.IR.Outermost(path[1].Func)
		names = slices.Insert(names, 0, settingsName(callee)) // it is narrower than the method of an interface
		switch {
		case s.sourceFunc(callee) == nil, names[0] == caller, s.prog.IsHandler(callee):
		case callee.Expendable != "": // it has the comment already
		case s.mayPassForHandler(s.At.Func):
			s.add(onFunction(finding.Notify, callee), false)
		default:
			// The comment hides all that a function does from all rules. So it does not suit one that
			// also writes, or that is part of the work of a handler or relay. The setting below does.
			onlyPublishes := s.prog.Summary.Reach(callee.Symbol)&work == ir.Publishes
			suits := onlyPublishes && !s.prog.Handlers.Reaches(callee.Symbol) && !s.servesRelay(callee)
			add(onFunction(finding.Notify, callee), suits && extent == finding.Bounded)
		}
	}
	for _, name := range names {
		add(finding.Statement{Kind: finding.LossyPublisher, Subjects: []string{name}}, name != "" && name != caller)
	}
}

// choosesTopic reports whether the first function of path is seen to choose the topic of the publish
// at its end. Otherwise a statement about it would cover every event that is added later.
func (s *stated) choosesTopic(path []ir.Call) bool {
	if len(path) == 0 { // the publisher is the library
		return false
	}
	f := path[0].Func
	mayBeArgument := func(part ir.TextPart) bool {
		holdsField := func(p ir.Param) bool { return strings.Contains(part.Location, "."+p.Type+".") }
		return part.Unknown && (part.Location == "" || slices.ContainsFunc(f.Params[min(ir.Btoi(f.Method), len(f.Params)):], holdsField))
	}
	topics := s.tracer.TextsWithin(path, path[len(path)-1].Node.Topics())
	return len(topics) > 0 && !slices.ContainsFunc(slices.Concat(topics...), mayBeArgument)
}

// servesRelay reports whether a relay sends its rows through f.
func (s *stated) servesRelay(f *ir.Func) bool {
	for _, relay := range s.prog.Recovery.Relays() {
		for _, send := range relay.Sends() {
			if slices.ContainsFunc(send.Path, func(at ir.Call) bool { return at.Func == f }) {
				return true
			}
		}
	}
	return false
}

// mayPassForHandler reports whether only its publish may keep f, which nothing calls, from being
// taken for a handler. A comment that hides the publish could then raise findings for its writes.
func (s *stated) mayPassForHandler(f *ir.Func) bool {
	f = s.prog.IR.Outermost(f)
	return heuristic.IsHandlerFuncName(heuristic.Unqualified(f.Name)) && !s.prog.IsHandler(f) && len(s.prog.Calls.Edges().Callers[f]) == 0
}

func (s *stated) publisherNames(at ir.Call) []string {
	return memo.Get(&s.names, at, func(ir.Call) []string {
		return slices.Clip(slicex.Map(s.prog.PublisherNames(at), catalog.Symbol.String)) // a caller inserts into it
	})
}

// addLostWork adds the function that loses the work of a message, its callers up to the handler,
// and the topics of that handler.
func (s *stated) addLostWork() {
	// The other categories are about how a consumer is set up, whatever its handlers do.
	isInHandler := s.Remedy == "" && s.Category != category.AutoAck && s.Category != category.OutOfOrder
	holder := s.sourceFunc(s.At.Func)
	for f := range s.soleCallers(s.At.Func) {
		notify, periodic := onFunction(finding.Notify, f), onFunction(finding.Periodic, f)
		if isInHandler && s.prog.Handlers.Reaches(f.Symbol) { // and does not only declare a handler
			if f == holder && s.periodic() != "" {
				periodic.Condition = "a schedule runs " + shortName(settingsName(f)) + " again, which makes up for this"
			}
			if s.keepsEffects(f) && f.Expendable == "" {
				notify.Condition = "all that " + shortName(settingsName(f)) + " does for a message may be lost"
				notify.ForSeveral = f != holder || s.prog.IR.Outermost(s.At.Func) != s.At.Func || s.doesOtherWork(s.At)
			}
		}
		s.add(periodic, true)
		s.add(notify, true)
		if f == holder && isInHandler {
			// If one of those comments would say too much, this one concerns no other rule.
			ignore := onFunction(finding.Ignore, f)
			ignore.Subjects, ignore.ForSeveral = []string{s.Rule}, true
			ignore.Condition = "the work that " + shortName(settingsName(f)) + " drops in these places may be lost"
			s.add(ignore, true)
		}
	}
	s.addTopics(finding.LossyTopic, s.prog.Handlers.Sources(s.At.Func.Symbol), "may be lost or is made up for elsewhere", true)

	// A comment on the function that fails, such as a publisher, removes the finding if nothing else can fail there.
	for i := slices.Index(s.Calls, s.At); i >= 0 && i+1 < len(s.Calls) && s.Category == category.OnFailure; i++ {
		callee := s.Calls[i+1]
		if !slices.Equal(s.prog.Calls.Edges().Callees[s.Calls[i].Node], []*ir.Func{callee.Func}) {
			break
		}
		if f := s.sourceFunc(callee.Func); f != nil {
			s.add(onFunction(finding.Notify, f), true)
		}
		if s.doesOtherWork(callee) {
			break
		}
	}
}

// doesOtherWork reports whether the function of a call does more than that call.
func (s *stated) doesOtherWork(at ir.Call) bool {
	return at.Func.Any(func(n *ir.Node) bool { return n != at.Node && n.IsCall() && s.doesWork(at.Func, n) })
}

// soleCallers yields the declared functions through which every message reaches f, innermost first.
func (s *stated) soleCallers(f *ir.Func) iter.Seq[*ir.Func] {
	return func(yield func(*ir.Func) bool) {
		for seen := map[*ir.Func]bool{}; !seen[f]; {
			seen[f] = true
			if declared := s.sourceFunc(f); declared != nil && !yield(declared) {
				return
			}
			var callers []*ir.Func
			for _, c := range s.prog.Calls.Edges().Callers[f] {
				if s.prog.Handlers.Reaches(c.Func.Symbol) && !slices.Contains(callers, c.Func) {
					callers = append(callers, c.Func)
				}
			}
			if len(callers) != 1 {
				return
			}
			f = callers[0]
		}
	}
}

// addLateMessage adds the topics of the handler, if their order would protect the write.
func (s *stated) addLateMessage() {
	if s.HeedsOrder {
		s.addTopics(finding.OrderedTopic, s.prog.Handlers.Sources(s.Calls[0].Func.Symbol), "is handled after the earlier ones about the same row, even when one of those is retried", true)
	}
}

// addRepeatedInsert adds the table of a plain insert, if it could be a log.
func (s *stated) addRepeatedInsert() {
	if len(s.Calls) == 0 {
		return
	}
	effects := s.prog.Recovery.EffectsOf(s.Calls[len(s.Calls)-1])
	if len(effects) != 1 || !onlyInserts(&effects[0]) || effects[0].Table == "" {
		return
	}
	table, cat := effects[0].Table, s.prog.IR.Catalog
	// A row that is updated holds state, whatever else its table is used for.
	updates := func(n *ir.Node) bool {
		return n.HasEffect(func(e *ir.Effect) bool {
			return e.Kind == catalog.Write && e.Op != catalog.Delete && !onlyInserts(e) && cat.SameTable(e.Table, table)
		})
	}
	// The setting would also apply under another name, as Event does to events, and the line could not count those findings.
	usesOtherName := func(n *ir.Node) bool {
		return n.HasEffect(func(e *ir.Effect) bool {
			return e.Kind == catalog.Write && e.Table != table && cat.SameTable(e.Table, table)
		})
	}
	log := finding.Statement{Kind: finding.LogTable, Subjects: []string{table}}
	switch {
	case cat.SameTable(cat.Table(table).Name, table): // its entry is left for the user to edit
	case effects[0].Shown(table) != table: // the name is a guess
	case s.prog.IR.Select(updates) != nil, s.prog.IR.Select(usesOtherName) != nil:
	default:
		log.Condition = "the table " + table + " is a log, whose rows may be lost or repeated"
	}
	s.add(log, true)
}

func onlyInserts(e *ir.Effect) bool {
	if st := e.Statement; st != nil {
		return st.Verb == sqltext.VerbInsert && len(st.ConflictSet) == 0
	}
	return e.Kind == catalog.Write && e.Op == catalog.Insert
}

// maxStatedTopics bounds the topics of one line, which a reader must check one by one.
const maxStatedTopics = 3

// addTopics adds the statement about the narrowest names of the messages, which is offered if
// there is a predicate for its condition. Jobs can also be declared by the name of their queue.
func (s *stated) addTopics(kind finding.StatementKind, sources []handlers.Source, predicate string, removes bool) {
	about := func(name func(handlers.Source) ir.Text) finding.Statement {
		names := slicex.Map(sources, func(source handlers.Source) string { return name(source).Pattern() })
		return finding.Statement{Kind: kind, Subjects: slices.Compact(slices.Sorted(slices.Values(names)))}
	}
	narrow, queues := about(handlers.Source.Name), about(func(source handlers.Source) ir.Text { return source.Topic })
	cannotBeStated := func(name string) bool {
		if !finding.SpellsTopic(name) { // a reader could not tell which messages are meant
			return true
		}
		return s.prog.IR.Catalog.Topic(name) != catalog.Intent{} // its entry is left for the user to edit
	}
	if names := narrow.Subjects; predicate != "" && len(names) <= maxStatedTopics && !slices.ContainsFunc(names, cannotBeStated) {
		quoted := strings.Join(slicex.Map(names, func(name string) string { return strconv.Quote(finding.ShortTopic(name)) }), " or ")
		narrow.Condition = "every message to " + quoted + " " + predicate
		if sources[0].Kind != "" {
			narrow.Condition = "every " + quoted + " job " + predicate
		}
	}
	for _, source := range sources {
		if _, isResolved := source.Name().Const(); !isResolved {
			narrow.Extent = finding.UnresolvedTopic
		}
	}
	s.add(narrow, removes)
	s.add(queues, removes)
}

// sourceFunc returns the declared function that contains f, or nil if the user cannot put a comment on it.
func (s *stated) sourceFunc(f *ir.Func) *ir.Func {
	p := s.prog.IR
	f = p.Outermost(f)
	if f.Synthetic || !p.Own[f.Package] || p.Generated[f.Pos.File] || settingsName(f) == "" {
		return nil
	}
	return f
}

// onFunction returns the comment of the given kind on the declaration of f.
func onFunction(kind finding.StatementKind, f *ir.Func) finding.Statement {
	return finding.Statement{Kind: kind, Subjects: []string{settingsName(f)}, Pos: token.Position{Filename: f.Pos.File, Line: f.Pos.Line}}
}

// settingsName returns the full name of f as the settings have it, or "" if it has none.
func settingsName(f *ir.Func) string {
	symbol, err := catalog.ParseSymbol(ir.WithoutTypeArgs(f.Symbol))
	if err != nil {
		return ""
	}
	return symbol.String()
}

// shortName turns a full name such as (example.com/shop/bus.Bus).Publish into bus.Bus.Publish.
func shortName(name string) string {
	return receiverPunctuation.Replace(finding.ShortSymbol(name))
}

var receiverPunctuation = strings.NewReplacer("(", "", ")", "", "*", "")
