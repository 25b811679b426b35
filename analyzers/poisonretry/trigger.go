package poisonretry

import (
	"path"
	"slices"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// A trigger describes the conditions under which a retry happens.
type trigger struct {
	// level is the index of the frame that decides to retry.
	level int
	// causes are the calls whose failure, or other result, leads to the retry.
	causes []ir.Call
	// onFailure and onShutdown report whether it requires an error, or a canceled context.
	onFailure, onShutdown bool
	// conditional reports whether it requires a kind of error or a comparison of numbers.
	conditional bool
	// onMessage reports whether it requires a test of a flag or number in the message.
	onMessage bool
}

func (c *checker) triggerOf(chain *paths.Chain) trigger {
	t := trigger{level: len(chain.Path) - 1}
	var results []ir.Call // the calls whose results are compared with constants
	for level, l := range slices.Backward(chain.Path) {
		var failed []ir.Call
		for _, d := range cfg.GraphOf(l.Func).Decisions(l.Node) {
			switch isError := d.If.TestsError(); {
			case testsShutdown(l.Func, d.Block):
				t.onShutdown = t.onShutdown || d.If.Is(ir.TestsContextDone) && d.Side == 0 || d.Outcome() == ir.Yes
			case isError && slices.ContainsFunc(cfg.Sources(l.Func, d.If.Key), isReceive): // there is no message yet
			case classifiesError(d.Block):
				t.conditional, t.onFailure = true, t.onFailure || d.RequiresError()
			case d.RequiresError():
				// After a second failure, such as that of a dead letter, a requeue is the last resort.
				t.conditional, t.onFailure, failed = t.conditional || len(failed) > 0, true, nil
				for _, n := range cfg.Sources(l.Func, d.If.Key) {
					failed = append(failed, ir.Call{Func: l.Func, Node: n})
				}
			case isError:
			default:
				// Any further choice after a failure may separate permanent errors.
				t.conditional = t.conditional || len(failed) > 0 || level > 0 && slices.ContainsFunc(l.Func.Params, func(p ir.Param) bool { return p.Type == "error" })
				if b := d.DataTest(); b != nil && b.Op != "==" && b.Op != "!=" && b.Found == ir.SideEither {
					t.conditional = t.conditional || b.Op != ""
					t.onMessage = t.onMessage || chain.UpTo(l.Func).Sources(b.From).Has(ir.FromMessage)
				} else if b != nil && b.Op == "==" && d.Side == 1 { // the default of a switch
					for _, test := range d.CallTests() {
						if n := l.Func.Nodes[test.Node]; n != nil && n.CallsFuncValue() {
							results = append(results, ir.Call{Func: l.Func, Node: n})
						}
					}
				} else if b != nil && b.Op == "==" {
					results = nil
				}
			}
		}
		if len(t.causes) == 0 && len(failed) > 0 {
			t.level, t.causes = level, failed
		}
	}
	if !t.onFailure {
		t.causes = results
	}
	return t
}

func isReceive(n *ir.Node) bool {
	return n.Delivery || n.Entry != nil && n.Entry.Kind == catalog.Receive
}

// classifiesError reports whether b tests for a particular error.
func classifiesError(b *ir.Block) bool {
	return slices.ContainsFunc(b.CallTests(), func(t ir.CallTest) bool { return t.Kind == ir.TestsErrorKind }) ||
		b.If.TestsError() && b.If.SideWith(ir.No) < 0
}

// testsShutdown reports whether b tests if a context is done.
func testsShutdown(f *ir.Func, b *ir.Block) bool {
	return b.If.Is(ir.TestsContextDone) || b.If != nil && slices.ContainsFunc(cfg.Sources(f, b.If.Key), func(n *ir.Node) bool { return n.Iface == "context.Context" })
}

// permanentFailure returns a cause of t that can fail in every attempt, or nil: it decodes the
// message, or runs an arbitrary handler. The second result reports that it only decodes.
func (c *checker) permanentFailure(t trigger) (failed *ir.Node, undecodable bool) {
	propagated := func(at ir.Call) (next []ir.Call) {
		for _, g := range c.guards.Callees(at.Func, at.Node) {
			for n := range g.All() {
				if c.prog.Outcomes.PropagatesError(g, n) && !c.prog.Outcomes.FailureOf(g, n).MayLeadTo(c.terminates) {
					next = append(next, ir.Call{Func: g, Node: n})
				}
			}
		}
		return next
	}
	for _, cause := range t.causes {
		n := cause.Node
		mayRunHandler := n.CallsFuncValue() || n.Iface != "" && heuristic.HandlerMethod.Matches(n.Method)
		arbitrary := c.prog.IR.Whole && mayRunHandler && len(c.guards.Callees(cause.Func, n)) == 0
		if arbitrary || cfg.Reaches(c.decodesMessage, propagated, cause) {
			return n, len(t.causes) == 1 && c.decodesMessage(cause)
		}
	}
	return nil, false
}

// terminates reports whether n or its callees may end the redeliveries of a message.
func (c *checker) terminates(n *ir.Node) bool { return c.terminations.At(ir.Call{Node: n}) }

func termination(at ir.Call) bool { return check.HasEffect(catalog.Nack)(at) && !requeues(at) }

func (c *checker) decodesMessage(at ir.Call) bool {
	n := at.Node
	if !heuristic.ParseCall.Matches(path.Ext("."+n.Text)) || c.prog.Summary.AnyReaches(c.prog.Calls.Resolve(n).Symbols, ir.Reads|ir.Writes|ir.CallsExternal) {
		return false
	}
	from := c.guards.From.OfArgs(at.Func, n)
	return from.Has(ir.FromMessage) && !from.Has(ir.FromRemote)
}
