package review

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// unread lists the reasons that describe a gap in the analysis. A setting or an
// annotation closes it; an opinion does not.
var unread = []verdict.Code{
	verdict.LimitReached, verdict.NotVisited, verdict.EffectByName, verdict.UnreadPublish, verdict.UnreadWrite,
	verdict.UnreadSubscribe, verdict.CalleeUnresolved, verdict.SQLUnresolved, verdict.NoHandler, verdict.NoCallChain,
	verdict.CallerTransaction, verdict.HandleUnresolved, verdict.CallerUnresolved, verdict.ProducerUnresolved, verdict.ErrorUnfollowed,
	verdict.FaultElsewhere, verdict.OrderingKeyUnresolved, verdict.RelayUnresolved, verdict.NeedsModule,
	verdict.ActionUnresolved, verdict.LibraryUnresolved, verdict.DeclaredPartly, verdict.OutboxUnresolved,
	verdict.RelayNotRunning, verdict.PublisherSkips, verdict.EventUnstored,
}

// assumed lists the reasons whose sites seldom held a bug that no finding pointed at,
// in model-labelled services.
var assumed = []verdict.Code{
	// The code does not run in production.
	verdict.Unreachable,
	// The shape of the code suggests that the failure does not apply.
	verdict.ErrorPath, verdict.TriggerOnly, verdict.CheckPurpose, verdict.DuplicateEvent,
	verdict.RecreatedRow, verdict.OwnProgress, verdict.EffectInferred, verdict.HandlerByName,
}

// triage classifies an unknown site by the reason that most needs attention.
func (r *Run) triage(s *verdict.Result) verdict.Triage {
	if f := r.code().functionOf(s); f != nil && r.Program.Handlers.IsDeadCode(f) {
		return verdict.Assumed
	}
	result := verdict.Assumed
	for _, why := range s.Reasons {
		switch {
		case why.Code == verdict.CategoryOff:
			return verdict.Question
		case slices.Contains(unread, why.Code):
			result = verdict.Unread
		case slices.Contains(assumed, why.Code):
		case why.Code == verdict.AuxiliaryName && (heuristic.InboxTable.Matches(why.Detail) || heuristic.OutboxTable.Matches(why.Detail)):
			// The write is part of a protection, whose obligations have sites of their own.
		case !isCoreRule(s.Rule):
			// Even the violations of such a rule are optional, so its doubts are not worth a question.
		default:
			return verdict.Question
		}
	}
	return result
}
