package missinginbox

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/category"
)

// candidate is a write on one call chain that a redelivery may repeat.
type candidate struct {
	chain paths.Chain
	// repeat says how a second run changes the data, and repeated is the effect that does
	// so. If they are nil, harmless says why.
	repeat   *store.Repeat
	repeated *ir.Effect
	harmless verdict.Reason
	// incidental is a test that can skip the write but does not appear to detect a duplicate.
	incidental guard.Evidence
	// unheeded is a claim whose outcome does not stop a duplicate, or nil.
	unheeded *ir.Node
	// defect says which obligation a claim before the write fails, or is "".
	defect string
	// level is the index in the chain of the function that provides the statement.
	level int
	// retried reports whether a retry loop, rather than a redelivery, repeats the
	// write.
	retried bool
	// keyless reports whether repeat comes from keylessInsert.
	keyless bool
	// jobWrite is set if the call enqueues a job. It is the write that a second job repeats.
	jobWrite *paths.Chain
}

// category returns the category of the finding.
func (s *candidate) category() string {
	if s.repeat.Kind == store.RepeatKey {
		return category.UnstableKey
	}
	return category.NoDedupe
}

// outranks reports whether a finding about other should cite s instead. The category must stay
// the same, because it is part of the fingerprint.
func (s *candidate) outranks(other *candidate) bool {
	harm := func(s *candidate) guard.Harm { return guard.HarmOf(s.repeated, s.repeat, s.chain.Path) }
	return s.category() == other.category() && harm(s) > harm(other)
}

// addsAmount reports whether a second run adds to a total again, other than by a constant.
func (s *candidate) addsAmount() bool { return s.repeat.Kind == store.RepeatAdd && !s.repeat.Counts }

// site returns the call that the finding points at.
func (s *candidate) site() ir.Call {
	if s.retried {
		return s.effect()
	}
	return s.chain.Site(s.level)
}

func (s *candidate) effect() ir.Call { return s.chain.Path[len(s.chain.Path)-1] }

// checkedSite returns the site that receives the verdict on s.
func (s *candidate) checkedSite() check.Site {
	return check.Site{Kind: verdict.Write, At: s.site(), Calls: s.chain.Path}
}

// A group holds the outcome of the call chains to a write that share a site and a handler.
//
// A guarded chain may be the only feasible one, so it overrides an unguarded chain unless
// every call of that chain has a single callee from where the two part.
type group struct {
	site check.Site
	// violation is the chain to report, if any.
	violation *candidate
	// guarded lists the guarded chains to a non-idempotent write, and unguarded reports whether
	// there is another.
	guarded   []*paths.Chain
	unguarded bool
}

type groups []*group

// of returns the group of s, adding it if necessary.
func (gs *groups) of(s *candidate) *group {
	site := s.checkedSite()
	for _, g := range *gs {
		if g.site.At.Node == site.At.Node && g.site.Calls[0].Func == site.Calls[0].Func {
			return g
		}
	}
	g := &group{site: site}
	*gs = append(*gs, g)
	return g
}

// isSettled reports whether g has a violation that no guarded chain can override.
func (g *group) isSettled() bool { return g.violation != nil && len(g.guarded) > 0 }

func (c *checker) addGuarded(g *group, s *candidate) {
	g.guarded = append(g.guarded, &s.chain)
	if g.violation != nil && c.mayBeOverridden(g, g.violation) {
		g.violation = nil
	}
}

func (c *checker) addUnguarded(g *group, s *candidate) {
	g.unguarded = true
	isBetter := g.violation == nil || c.pass.IsDoubtful(g.violation.checkedSite()) && !c.pass.IsDoubtful(s.checkedSite())
	if isBetter && !c.mayBeOverridden(g, s) {
		g.violation = s
	}
}

// mayBeOverridden reports whether a guarded chain of g may run in place of the chain of s.
func (c *checker) mayBeOverridden(g *group, s *candidate) bool {
	path := s.chain.Path
	return slices.ContainsFunc(g.guarded, func(other *paths.Chain) bool {
		fork := 0 // the last function that both chains enter
		for fork+1 < min(len(path), len(other.Path)) && path[fork] == other.Path[fork] && path[fork+1].Func == other.Path[fork+1].Func {
			fork++
		}
		return !c.guards.IsCertain(&paths.Chain{Path: path[fork:]})
	})
}
