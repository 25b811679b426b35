package check

import (
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/affected"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A Record holds the decisions of a pass, for the pass of a later revision. It can be stored in the cache.
type Record struct {
	Decisions []recordedDecision
	// Calls holds the calls that the decisions refer to.
	Calls  []recordedCall
	Limits []limit.Hit
}

// A recordedDecision is a [decision] whose calls are indices in Record.Calls.
type recordedDecision struct {
	Kind           verdict.Kind
	At             int
	Calls, Related []int
	IdleRelay      string
	Reason         verdict.Reason
	Category       string
	Finding        *finding.Finding
}

type recordedCall struct {
	Func string
	// Node is the ID of the node, or standIn.
	Node int
	// Pos is set only for a standIn.
	Pos  ir.Position
	Text string
}

// standIn marks a node that a rule has made up, such as for the declaration of a handler.
const standIn = -1

func newRecord(decisions []decision, limits []limit.Hit) *Record {
	r, indices := &Record{Limits: limits}, map[ir.Call]int{}
	index := func(at ir.Call) int {
		if _, ok := indices[at]; !ok {
			c := recordedCall{Func: at.Func.Symbol, Node: at.Node.ID, Text: at.Node.Text}
			if n := at.Func.Node(at.Node.ID); n == nil || n.Pos != at.Node.Pos || n.Text != at.Node.Text {
				c.Node, c.Pos = standIn, at.Node.Pos
			}
			indices[at], r.Calls = len(r.Calls), append(r.Calls, c)
		}
		return indices[at]
	}
	for _, d := range decisions {
		s := d.site
		r.Decisions = append(r.Decisions, recordedDecision{
			s.Kind, index(s.At), slicex.Map(s.Calls, index), slicex.Map(s.Related, index), s.IdleRelay, d.reason, d.category, d.finding,
		})
	}
	return r
}

// restore returns the calls of r in the present program. One in an edited function has no Func.
// It reports false if it cannot place one in another function.
func (r *Record) restore(s *affected.Region) (calls []ir.Call, ok bool) {
	for _, c := range r.Calls {
		at := ir.Call{Func: s.Unedited(c.Func)}
		switch {
		case at.Func == nil:
		case c.Node != standIn:
			at.Node = at.Func.Node(c.Node)
		case affected.Renumber(s.Moves, &c, c.Pos.File):
			at.Node = &ir.Node{Pos: c.Pos, Text: c.Text}
		default:
			return nil, false
		}
		calls = append(calls, at)
	}
	return calls, true
}

func (d *recordedDecision) site(calls []ir.Call) Site {
	at := func(i int) ir.Call { return calls[i] }
	return Site{d.Kind, at(d.At), slicex.Map(d.Calls, at), slicex.Map(d.Related, at), d.IdleRelay}
}

// A decisionKey finds a decision in another revision, even if its functions were edited.
type decisionKey struct {
	first, site, last recordedCall
	code              verdict.Code
}

func (r *Record) keyOf(d *recordedDecision) decisionKey {
	name := func(i int) recordedCall { return recordedCall{Func: r.Calls[i].Func, Text: r.Calls[i].Text} }
	key := decisionKey{site: name(d.At), code: d.Reason.Code}
	if len(d.Calls) > 0 {
		key.first, key.last = name(d.Calls[0]), name(d.Calls[len(d.Calls)-1])
	}
	return key
}

// agreesWith reports whether r has the violations of earlier, and also its other verdicts and
// reason codes outside the edited functions.
func (r *Record) agreesWith(earlier *Record, s *affected.Region) bool {
	violations, results := r.summarize(s)
	oldViolations, oldResults := earlier.summarize(s)
	return maps.Equal(violations, oldViolations) && maps.EqualFunc(results, oldResults, func(a, b *verdict.Result) bool {
		return slices.Equal(codesOf(a), codesOf(b))
	})
}

type violation struct{ function, call, category string }

// summarize counts the violations of r, and merges the reasons for each site in an unedited function.
func (r *Record) summarize(s *affected.Region) (map[violation]int, map[recordedCall]*verdict.Result) {
	violations, results := map[violation]int{}, map[recordedCall]*verdict.Result{}
	for i := range r.Decisions {
		d := &r.Decisions[i]
		at := r.Calls[d.At]
		if d.Category != "" {
			violations[violation{at.Func, at.Text, d.Category}]++
		}
		if site := (recordedCall{Func: at.Func, Node: at.Node}); s.Unedited(at.Func) != nil {
			if results[site] == nil {
				results[site] = new(verdict.Result)
			}
			results[site].Add(d.Reason)
		}
	}
	return violations, results
}

func codesOf(r *verdict.Result) []verdict.Code {
	return slices.Sorted(slices.Values(slicex.Map(r.Reasons, func(why verdict.Reason) verdict.Code { return why.Code })))
}
