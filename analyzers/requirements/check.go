package requirements

import (
	"go/token"
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// Name is the rule's name.
const Name = rulename.Requirements

// Run checks the requirements of the settings. It reports each place that breaks one, and each
// cause that keeps one from being verified.
func Run(pass *check.Pass) {
	var causes doubts
	type reported struct {
		category string
		pos      ir.Position
	}
	seen := map[reported]bool{}
	for _, a := range assessments(pass.Prog) {
		for _, p := range slices.Concat(a.places, a.unread) {
			switch key := (reported{categories[a.Kind], p.At.Node.Pos}); {
			case p.why.IsSafe():
				pass.Add(p.Site, verdict.RequirementMet.With(a.String()))
			case p.why.Code != verdict.Finding:
				causes.add(a.Requirement, p)
			case !seen[key] && !p.restates:
				seen[key] = true
				pass.ReportRequired(p.Site, p.finding(key.category, p.why.Detail))
			}
		}
	}
	causes.report(pass)
}

// Category returns the category of the findings that break r.
func Category(r catalog.Requirement) string { return categories[r.Kind] }

var categories = map[catalog.RequirementKind]string{
	catalog.NoPoolWrite:        category.PoolWrite,
	catalog.InTransaction:      category.NotWithChange,
	catalog.WithEachChange:     category.NotWithChange,
	catalog.GuardedColumn:      category.UnguardedWrite,
	catalog.IdempotentHandlers: category.NotIdempotent,
}

// A Use says what a requirement applies to in the whole module.
type Use struct {
	catalog.Requirement
	// Sites are the places that it matches, of which Complying are shown to meet it.
	Sites     []token.Position
	Complying int
	// Unread counts the further places that may break it.
	Unread int
	// Awaited reports whether it also matches a helper that has no caller yet.
	Awaited bool
}

// Uses returns the use of each requirement of the settings.
func Uses(prog *engine.Result) (uses []Use) {
	for _, a := range assessments(prog) {
		uses = append(uses, a.use())
	}
	return uses
}

// An assessment holds the outcomes of one requirement.
type assessment struct {
	catalog.Requirement
	// places are those that it matches. unread is the code that may hide more.
	places, unread []place
	awaited        bool
}

func (a assessment) use() Use {
	u := Use{Requirement: a.Requirement, Unread: len(a.unread), Awaited: a.awaited}
	for _, p := range a.places {
		u.Sites = append(u.Sites, p.At.Node.Pos.Start())
		u.Complying += ir.Btoi(p.why.IsSafe())
	}
	return u
}

// assessments checks the requirements of prog once. One package shows too little for any of them.
func assessments(prog *engine.Result) []assessment {
	type result struct {
		once sync.Once
		list []assessment
	}
	required := prog.IR.Catalog.Requirements()
	if len(required) == 0 || !prog.IR.Whole {
		return nil
	}
	shared := model.Shared[result](prog.Program)
	shared.once.Do(func() {
		c := newChecker(prog)
		for _, r := range required {
			shared.list = append(shared.list, c.assess(r))
		}
	})
	return shared.list
}

func (c *checker) assess(r catalog.Requirement) assessment {
	a := assessment{Requirement: r, unread: c.unreadWrites(r)}
	switch r.Kind {
	case catalog.NoPoolWrite:
		a.places = c.checkPool()
	case catalog.InTransaction, catalog.WithEachChange:
		a.places, a.awaited = c.checkTogether(r)
	case catalog.GuardedColumn:
		a.places = c.checkColumn(r)
	case catalog.IdempotentHandlers:
		a.places = c.checkHandlers()
	}
	a.places, a.unread = c.merge(a.places), c.merge(a.unread)
	return a
}
