package impact

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file decides which findings lead a report. In descending order of precedence, they are:
//
//  1. the breaches of a protection that the user has required,
//  2. the findings in a webhook whose names suggest money or stock, and
//  3. lost work: the messages that a consumer drops, and the lost events for which a row waits.
//
// [Linker.Link] promotes the lost events, since only it knows their consumers.

// promote sets the precedence of s.
func (s subject) promote() {
	isWebhook := func(h handlers.Handler) bool { return h.IsWebhook() }
	switch sources := s.handlers(); {
	case s.Rule == rulename.Requirements && s.Rank.Likely:
		s.Rank.Precedence = finding.Demanded
	case slices.ContainsFunc(sources, isWebhook) && s.valuableName().OK():
		s.Rank.Promote(finding.PaymentWebhook, "it is in a webhook")
	case s.Rule == rulename.EarlyAck && !slices.ContainsFunc(sources, s.takesJobs):
		// Jobs are left out because they often drop a failed step on purpose.
		s.Rank.Promote(finding.LostWork, "a message is lost outside a job queue")
	}
}

// takesJobs reports whether h is the worker of a job queue rather than a consumer of events.
func (s subject) takesJobs(h handlers.Handler) bool {
	hasKind := func(source handlers.Source) bool { return source.Kind != "" }
	return h.Queue != "" || // it works on a table of jobs
		catalog.DatabaseQueues.Has(h.Broker) || // its library keeps jobs in the database
		slices.ContainsFunc(s.prog.Handlers.Sources(h.Symbol), hasKind) // it is registered for a kind of job
}
