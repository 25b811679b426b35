package recovery

import (
	"iter"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/producer"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/program/worker"
	"github.com/deliverylint/deliverylint/internal/query/outboxes"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// The results of this package are stated in the terms of package worker.
type (
	Query     = worker.Query
	Statement = worker.Statement
	Table     = worker.Table
)

// An Index answers queries about the code that makes up for a lost or failed message.
// Most parts are computed on first use. It is safe for concurrent use.
type Index struct {
	*worker.Set
	prog   *model.Program
	tracer *valueflow.Tracer
	// thorough evaluates the relays of messages, which are few.
	thorough *outcome.Evaluator

	faulty        memo.Map[*Relay, bool]                   // see losesRows
	losses        memo.Map[*Relay, verdict.Reason]         // see lossyRelay
	steps         memo.Map[*Relay, *Steps]                 // see StepsOf
	drainerLists  memo.Map[ir.TableName, []*Relay]         // see drainers
	described     memo.Map[ir.TableName, []outboxes.Relay] // see describeRelays
	workers       memo.Map[*ir.Func, []*Relay]             // see workersAt
	swept         memo.Map[string, []sweeper]              // see selectSweepers
	sentTopics    memo.Map[*ir.Func, []ir.Text]            // see topicsSentBy
	onlyResends   memo.Map[*ir.Func, bool]                 // see recoversMessages
	brokenBoxes   memo.Map[*Mailbox, verdict.Reason]       // see brokenMailbox
	brokerCommits memo.Map[bool, leadingCalls]             // see findBrokerCommits
	idleRelays    memo.Map[*Mailbox, string]               // see idleRelayOf

	periodic       func() map[string]bool // see IsPeriodic
	scheduled      func() map[string]bool // see IsScheduled
	onSchedule     func() map[*ir.Func]bool
	repeatedJobs   func() map[string]bool // see RepeatsJobs
	recurringJobs  func() map[string]bool
	idleSchedulers memo.Map[string, bool] // see isIdleScheduler
	valueCallers   func() map[*ir.Func][]ir.Call
	// relays, forwarders, pollers and rounds are selected from the workers.
	relays        func() []*Relay
	forwarders    func() *Forwarders
	pollers       func() *ir.TableMap[Poller]
	rounds        func() []round
	mailboxes     func() []Mailbox
	storedInboxes func() []*StoredInbox
	generated     func() []*generatedOutbox
	activity      func() *activity
	wiring        func() Wiring
	mailboxUses   func() map[ir.Call][]mailboxUse
	expiries      func() *worker.Selection // see expiresRows
	// streams reports whether the module uses NATS streams, which retain messages.
	streams func() bool
	// pops reports whether it takes entries from a list of Redis.
	pops func() bool
	// pruners holds what the files of the repository delete or let expire.
	pruners func() *mentionIndex

	producers     func() *producer.Index
	brokerOptions func() map[string][]brokerOption // by broker
	routings      func() []*ir.Routing
	subscriptions func() map[string][]ir.Call // by handler
}

// Find returns the index of prog.
func Find(prog *model.Program) *Index {
	p := &Index{Set: prog.Handlers.TableWorkers(), prog: prog, tracer: valueflow.NewTracer(prog.Values), thorough: prog.Outcomes.Thorough()}
	p.periodic = sync.OnceValue(p.findPeriodic)
	p.scheduled = sync.OnceValue(p.findScheduled)
	p.onSchedule = sync.OnceValue(p.findOnSchedule)
	p.repeatedJobs = sync.OnceValue(p.findRepeatedJobs)
	p.recurringJobs = sync.OnceValue(p.findRecurringJobs)
	p.valueCallers = sync.OnceValue(p.findValueCallers)
	p.relays = sync.OnceValue(p.selectRelays)
	p.forwarders = sync.OnceValue(p.selectForwarders)
	p.pollers = sync.OnceValue(p.selectPollers)
	p.rounds = sync.OnceValue(p.findRounds)
	p.mailboxes = sync.OnceValue(p.findMailboxes)
	p.storedInboxes = sync.OnceValue(p.findStoredInboxes)
	p.generated = sync.OnceValue(p.findGeneratedOutboxes)
	p.activity = sync.OnceValue(p.findActivity)
	p.wiring = sync.OnceValue(func() Wiring { return FindWiring(prog.IR, prog.Calls) })
	p.mailboxUses = sync.OnceValue(p.findMailboxUses)
	p.expiries = sync.OnceValue(func() *worker.Selection { return p.SelectStatements(p.expiresRows) })
	p.streams = sync.OnceValue(p.usesJetStream)
	p.pops = sync.OnceValue(p.popsLists)
	p.routings = sync.OnceValue(p.findRoutings)
	p.brokerOptions = sync.OnceValue(p.findBrokerOptions)
	p.subscriptions = sync.OnceValue(prog.Handlers.Subscriptions)
	p.producers = sync.OnceValue(func() *producer.Index { return producer.Find(prog) })
	p.pruners = sync.OnceValue(func() *mentionIndex {
		return newMentionIndex(prog.Store.Repository().Files(), heuristic.PruningTargets)
	})
	return p
}

// chain returns a chain for tracing values at the end of path.
func (ix *Index) chain(path []ir.Call) *paths.Chain {
	return &paths.Chain{Path: path, Tracer: ix.tracer}
}

// Forwarders returns the forwarders of the program.
func (ix *Index) Forwarders() *Forwarders { return ix.forwarders() }

// Producers returns the index of the publishes and their clients.
func (ix *Index) Producers() *producer.Index { return ix.producers() }

// Publish describes the library call n, or returns nil if that is no publish.
func (ix *Index) Publish(n *ir.Node) *producer.Publish { return ix.producers().At(n) }

// Confirmation returns how the broker confirms the library call n, which is a publish.
func (ix *Index) Confirmation(n *ir.Node) producer.Confirmation {
	if publish := ix.producers().At(n); publish != nil {
		return publish.Confirmation()
	}
	return producer.Unresolved
}

// EffectsBefore yields the effects that the function of s may have up to its first
// event, and before its second.
func (ix *Index) EffectsBefore(s *paths.Candidate) iter.Seq[Query] {
	graph, first, second := cfg.GraphOf(s.Func), s.First.Node(), s.Second.Node()
	var calls []*ir.Node
	for n := range s.Func.All() {
		if n == first || graph.Before(n, first) || graph.Precedes(n, second) {
			calls = append(calls, n)
		}
	}
	return ix.EffectsUnder(s.Func, calls...)
}
