package review

import (
	"fmt"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
)

// This file joins the questions that differ only in their function, as those about a
// family of jobs that were written from one template do.

// minRepeats is the number of functions from which one question covers them all.
const minRepeats = 3

// A group holds the sites of one decision.
type group struct {
	decision
	sites []*subject
}

// joinRepeats replaces the groups that repeat a question with one about their package.
func (r *Run) joinRepeats(groups []*group) []*group {
	alike := map[decision][]*group{}
	keys := make([]decision, len(groups))
	for i, g := range groups {
		keys[i] = r.forPackage(g)
		alike[keys[i]] = append(alike[keys[i]], g)
	}
	var out []*group
	for i, g := range groups {
		switch same := alike[keys[i]]; {
		case len(same) < minRepeats:
			out = append(out, g)
		case same[0] == g:
			joined := &group{decision: keys[i]}
			for _, other := range same {
				joined.sites = append(joined.sites, other.sites...)
			}
			out = append(out, joined)
		}
	}
	return out
}

// forPackage returns the decision that g shares with the functions of its package whose sites
// have the same effects and doubts. A group of the report, a table, a topic or a shared
// publisher keeps its own.
func (r *Run) forPackage(g *group) decision {
	first := g.sites[0]
	if first.isReported() || g.about != ScopeFunction && g.about != ScopeHandler && !g.isOwnPublisher() {
		return g.decision
	}
	var traits []string
	for _, s := range g.sites {
		codes := slicex.Map(s.Reasons, verdict.Reason.ID)
		traits = append(traits, fmt.Sprintf("%q %q %q %q", s.entry.Rule, s.entry.Effects, names(codes), r.doubt(s, "")))
	}
	return decision{concern: g.concern, about: ScopePackage, subject: first.entry.Package, detail: strings.Join(names(traits), "\n")}
}

// isOwnPublisher reports whether g is about one function that calls the client library itself.
// A setting for that publisher would cover no more than an answer for its sites.
func (g *group) isOwnPublisher() bool {
	for _, s := range g.sites {
		if o := s.mainOperation(); o == nil || len(o.path) > 1 {
			return false
		}
	}
	return g.about == ScopePublisher
}
