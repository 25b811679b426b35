package guard

import (
	"iter"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// A Finder finds the checks on a call chain that make a duplicate or late
// delivery harmless. It memoizes its answers and is not safe for concurrent use.
type Finder struct {
	*paths.Chains
	prog *model.Program
	// tracer traces data dependence; conditions also traces the branches that decide
	// a boolean result.
	tracer, conditions *valueflow.Tracer
	checks             *Checks

	// Memoized answers, by function.
	graphs                        map[*ir.Func]*cfg.Graph
	rejecting, locking, consuming memo.Search[*ir.Func, bool]
	claims                        memo.Search[claimQuery, Evidence]
	transactional                 memo.Map[*ir.Func, bool]
	footprints                    map[string]*footprint
	rejections                    map[string][][]valueflow.Read
	ignoresPayload                map[string]bool

	statementSets     memo.Map[statement, []valueflow.Assignment]
	callFootprints    memo.Map[*ir.Node, *footprint]
	partialFootprints memo.Map[[3]paths.Frame, *footprint] // see footprintAlong

	rowLookups memo.Map[*ir.Node, []*ir.Node]      // by insert; see createsMissingRow
	orderings  memo.Map[string, *orderingSearches] // by table and columns

	middleware       memo.Map[*ir.Func, middleware]
	middlewareGuards memo.Map[middlewareQuery, []Evidence]

	// Indexes of the whole module, built on first use.
	writes         func() *writeIndex
	storeUsers     func() []callgraph.BinarySet
	brokerCalls    func() []ir.Call
	kafkaPublishes func() []kafkaPublish
}

// NewFinder returns a Finder for p.
func NewFinder(p *model.Program) *Finder {
	chains := paths.NewChains(p)
	fd := &Finder{
		Chains:         chains,
		prog:           p,
		tracer:         chains.From,
		conditions:     valueflow.NewConditionTracer(p.Values),
		checks:         NewChecks(p),
		graphs:         map[*ir.Func]*cfg.Graph{},
		footprints:     map[string]*footprint{},
		rejections:     map[string][][]valueflow.Read{},
		ignoresPayload: map[string]bool{},
	}
	fd.writes = sync.OnceValue(fd.indexWrites)
	fd.storeUsers = sync.OnceValue(fd.findStoreUsers)
	fd.kafkaPublishes = sync.OnceValue(fd.findKafkaPublishes)
	fd.brokerCalls = sync.OnceValue(fd.findBrokerCalls)
	return fd
}

func (fd *Finder) graph(f *ir.Func) *cfg.Graph {
	if fd.graphs[f] == nil {
		fd.graphs[f] = cfg.NewGraph(f)
	}
	return fd.graphs[f]
}

// IgnoresPayload reports whether no argument or branch in the chain's handler
// depends on the message. Such a handler is only a trigger, so delivery order is
// irrelevant.
func (fd *Finder) IgnoresPayload(chain *paths.Chain) bool {
	return fd.HandlerIgnoresPayload(chain.Path[0].Func)
}

// HandlerIgnoresPayload reports whether no argument or branch in handler f depends
// on the message.
func (fd *Finder) HandlerIgnoresPayload(f *ir.Func) bool {
	if _, ok := fd.prog.Handlers.Declared(f.Symbol); ok {
		return false // the annotation states that the message is used
	}
	if got, ok := fd.ignoresPayload[f.Symbol]; ok {
		return got
	}
	fd.ignoresPayload[f.Symbol] = !f.Any(func(n *ir.Node) bool {
		return fd.tracer.OfArgs(f, n).Has(ir.FromMessage)
	}) && !slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		return b.DataTest() != nil && fd.tracer.Of(f, b.If.From).Has(ir.FromMessage)
	})
	return fd.ignoresPayload[f.Symbol]
}

// transitiveCallers yields the calls that lead to f, nearest first, each with its
// callee.
func (fd *Finder) transitiveCallers(f *ir.Func, callers func(*ir.Func) []paths.Frame) iter.Seq2[paths.Frame, *ir.Func] {
	return func(yield func(paths.Frame, *ir.Func) bool) {
		queue, seen := []*ir.Func{f}, map[*ir.Func]bool{f: true}
		for i := 0; i < len(queue); i++ {
			for _, call := range callers(queue[i]) {
				if !yield(call, queue[i]) {
					return
				}
				if !seen[call.Func] {
					seen[call.Func] = true
					queue = append(queue, call.Func)
				}
			}
		}
	}
}

// atCall returns a reason whose evidence is the call n.
func atCall(code verdict.Code, n *ir.Node) verdict.Reason { return code.With(n.Text).At(n.Pos.Start()) }

// normalizeTable lowercases a table name and removes underscores and a plural s.
func normalizeTable(s string) string {
	return strings.TrimSuffix(strings.ToLower(strings.ReplaceAll(s, "_", "")), "s")
}
