package impact

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// The weights of the evidence, in the unit of [finding.Rank.Score]. They follow a
// logistic model of which model-labelled findings were worth acting on.
const (
	baseScore        = -3
	harmfulKindScore = 13
	overwriteScore   = -11
	weakKindScore    = -8
	markedEarlyScore = 5
	valuableScore    = 5
	stateScore       = 3
	optionalScore    = -9
	periodicScore    = -8
	ignoredScore     = -4
	// These two were not fitted, but follow the shares of such findings that were worth acting on.
	storingConsumerScore = 2
	noConsumerScore      = -5
)

// rank weighs the evidence that s does harm.
func (s subject) rank() finding.Rank {
	if s.Rule == rulename.Requirements {
		return finding.Rank{Likely: s.Category != category.CannotVerify, Reasons: []string{"the settings require it"}}
	}
	r := finding.Rank{Score: baseScore}
	names, valuable := s.names(), s.valuableName()
	if kind := s.harmfulKind(valuable.OK()); kind != "" {
		r.Add(harmfulKindScore, kind)
		r.Likely = true
	}
	s.weighCategory(&r)
	if valuable.OK() {
		r.Add(valuableScore, suggests(valuable, "money or stock"))
	}
	if m := heuristic.OptionalWorkName.Find(names...); m.OK() {
		r.Add(optionalScore, suggests(m, "optional work"))
		r.Likely = false
	}
	if why := s.periodic(); why != "" {
		r.Add(periodicScore, why)
		r.Likely = false
	}
	if n := s.At.Node; !r.Likely && (n.ErrResult && n.ErrIgnored || n.Kind == ir.NodeGo) {
		r.Add(ignoredScore, "the code ignores the result of the call")
	}
	return r
}

// valuableName finds a name in the code of s that suggests money or stock.
func (s subject) valuableName() heuristic.Match {
	return heuristic.ValuableName.Find(slices.Concat(s.names(), s.dataNames(), []string{path.Base(s.Package)})...)
}

// suggests describes the evidence that a name gives.
func suggests(m heuristic.Match, meaning string) string {
	name, _, _ := strings.Cut(m.Name, "$") // a closure has the name of its function, and a number
	name = strings.TrimSuffix(name, ".")   // a table without a column
	return fmt.Sprintf("the name %q suggests %s", name, meaning)
}

// Confirmed is the reason that [Confirm] adds to a rank.
const Confirmed = "confirmed in review"

// Confirm gives f the rank of a finding that a user has called a bug.
func Confirm(f *finding.Finding) {
	f.Doubt = finding.Doubt{}
	f.Rank.Add(harmfulKindScore, Confirmed)
	f.Rank.Likely, f.Rank.Precedence = true, finding.Demanded
}

// harmfulKind describes s if it is of a kind that is nearly always worth acting on.
func (s subject) harmfulKind(valuable bool) string {
	switch {
	case category.Of(s.Category).Rank == category.WholeClient:
		return "any message of this client can be lost"
	case s.Category == category.OnFailure && s.isWholeHandler():
		return "the error of the whole handler is dropped"
	case s.AddsAmount && valuable:
		return "an amount is added twice"
	}
	return ""
}

func (s subject) weighCategory(r *finding.Rank) {
	switch category.Of(s.Category).Rank {
	case category.FaultyCheck:
		r.Add(markedEarlyScore, "the deduplication check itself is at fault")
	case category.OftenHarmless:
		r.Add(weakKindScore, "this category is less often worth acting on")
	}
	if s.Rule != rulename.AssignState {
		return
	}
	r.Add(overwriteScore, "the next message often repairs an overwrite")
	if s.Overwrite != nil && s.Category == category.Unguarded {
		if m := heuristic.StateColumn.Find(s.Overwrite.Column); m.OK() {
			r.Add(stateScore, suggests(m, "a lifecycle state"))
		}
	}
}

// isWholeHandler reports whether the failing call does all that a handler does with its message.
func (s subject) isWholeHandler() bool {
	f, n := s.At.Func, s.At.Node
	isHandler := s.prog.IsHandler(f) || s.prog.Handlers.IsDelegate(f.Symbol)
	if !isHandler || len(n.Effects) > 0 { // a step in a helper, or a single statement
		return false
	}
	if slices.ContainsFunc(s.prog.Calls.PossibleCallees(f, n), s.isDispatched) {
		return true
	}
	g := cfg.GraphOf(f)
	for other := range f.Calls() {
		isPart := other != n && other.InLoop == n.InLoop && s.doesWork(f, other) && g.OnSamePath(other, n)
		if isPart && !g.OnErrorPath(other) {
			return false
		}
	}
	return true
}

func (s subject) isDispatched(symbol string) bool {
	_, ok := s.prog.Handlers.Dispatched(symbol)
	return ok
}

// work holds the effects that outlast a handler.
const work = ir.Writes | ir.Publishes | ir.WritesOutbox | ir.CallsExternal

func (s subject) doesWork(f *ir.Func, n *ir.Node) bool {
	return n.HasEffect(func(e *ir.Effect) bool { return ir.KindOf(e)&work != 0 }) ||
		s.prog.Summary.AnyReaches(s.prog.Calls.PossibleCallees(f, n), work)
}

// periodic says why the function of s appears to run again and again, or returns "".
func (s subject) periodic() string {
	f := s.At.Func
	if m := heuristic.PeriodicWorkName.Find(f.Name, fileName(f)); m.OK() {
		return suggests(m, "periodic work")
	}
	if s.prog.Handlers.Reaches(f.Symbol) { // a consumer's loop waits after an error, which repeats no message
		return ""
	}
	callers := s.prog.Calls.Edges().Callers[f]
	isUntimed := func(c ir.Call) bool { return !s.prog.Recovery.InTimerLoop(c.Func, c.Node) }
	if len(callers) == 0 || slices.ContainsFunc(callers, isUntimed) {
		return ""
	}
	return "the work is periodic, since only timer loops call " + f.Name
}

// names returns the names that describe the work that is lost or repeated.
func (s subject) names() []string {
	names := []string{s.At.Node.Text, s.At.Func.Name, fileName(s.At.Func)}
	if s.Route != nil {
		for _, topic := range s.Route.Topics {
			names = append(names, finding.ShortTopic(topic))
		}
	}
	if s.Overwrite != nil {
		names = append(names, s.Overwrite.Table, s.Overwrite.Column)
	}
	return append(names, s.Repeats)
}

// dataNames returns the tables that the calls of s use.
func (s subject) dataNames() []string {
	var names []string
	for _, at := range slices.Concat(s.Calls, s.Related) {
		for _, e := range at.Node.Effects {
			names = append(names, e.Shown(e.Table))
		}
	}
	return names
}

func fileName(f *ir.Func) string { return strings.TrimSuffix(filepath.Base(f.Pos.File), ".go") }
