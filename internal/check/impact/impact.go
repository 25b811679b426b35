// Package impact tells what a finding means for its service: which findings share its
// cause, how likely it is to do harm, and what is lost.
//
// It reads the IR of a finding's call paths and changes no verdict. Code alone cannot tell
// which findings are harmless, so the rank orders a report and hides nothing.
package impact

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// A Site is the code of a finding.
type Site struct {
	At ir.Call
	// Calls lead to At and from there to the library. Related lead to the other effect.
	Calls, Related []ir.Call
	// Sends lead to all messages that At may send. HasMoreSends reports whether they are too many to list.
	Sends        [][]ir.Call
	HasMoreSends bool
}

// A subject is a finding with its code.
type subject struct {
	*finding.Finding
	Site
	prog *engine.Result
}

// Assess sets the group, rank, route and redelivery of f, and makes it an error if it is
// likely to do harm.
func Assess(prog *engine.Result, f *finding.Finding, site Site) {
	s := subject{f, site, prog}
	if f.Route = s.route(); f.Route == nil {
		f.Redelivery = s.redelivery()
	}
	f.Sender, f.InnerPublisher = s.sender(), s.innerPublisher()
	f.Group, f.Rank = s.group(), s.rank()
	s.promote()
	if f.Rank.Likely {
		f.Tier = finding.Error
	}
}

// route returns the destination of a producer's finding, or nil.
func (s subject) route() *finding.Route {
	if s.Rule == rulename.EarlyAck || s.Rule == rulename.CheckThenAct || s.Rule == rulename.MissingInbox || len(s.Calls) == 0 {
		return nil
	}
	effects := s.prog.Recovery.EffectsOf(s.Calls[len(s.Calls)-1])
	i := slices.IndexFunc(effects, func(e ir.Effect) bool { return e.Kind == catalog.Publish })
	if i < 0 {
		return nil
	}
	route := &finding.Route{Broker: effects[i].Broker}
	tracer := valueflow.NewTracer(s.prog.Values)
	if route.Topics = texts(model.Topics(tracer, s.Calls)); isUnresolved(route.Topics) {
		route.Topics = texts(model.PublishTopics(tracer, s.Calls))
	}
	return route
}

// isUnresolved reports whether nothing is known of the topics, as for a queue that has only kinds of job.
func isUnresolved(topics []string) bool {
	return len(topics) == 1 && topics[0] == ir.UnknownText().String()
}

func texts(list []ir.Text) []string {
	var out []string
	for _, t := range list {
		out = append(out, t.String())
	}
	return slices.Compact(slices.Sorted(slices.Values(out)))
}

// redelivery says when the message of the first handler on the path is delivered again.
func (s subject) redelivery() string {
	for _, at := range append(slices.Clip(s.Calls), s.At) {
		switch h, ok := s.prog.Handlers.HandlerFor(at.Func.Symbol); {
		case !ok, s.Retried:
		case s.Rule == rulename.EarlyAck && paths.Redelivered(&h) && h.Sender().Retries != catalog.RetriesOnRequest:
			return "only until it is acked"
		case s.prog.Handlers.RetriesFailedJob(at.Func.Symbol):
			return "after a failure, which puts the job back, or a crash"
		default:
			return Redelivery(&h)
		}
	}
	return ""
}

// Redelivery says when a message of h is delivered again, as in "after a crash, but not after a failure".
func Redelivery(h *handlers.Handler) string {
	switch {
	case h.Ack == "":
		return "at times that are not known for this client library"
	case !guard.MayBeRedelivered(h):
		return "never" // package report matches this word
	case h.Queue != "":
		return "after a crash, and after a failure unless the worker gives the job up"
	case h.Sender().Retries == catalog.RetriesOnRequest:
		return "only if someone asks the sender for it"
	case h.IsWebhook(), !paths.Redelivered(h): // a webhook, or a worker that it hands its requests to
		return "whenever the sender gets no 2xx response in time"
	case h.Cumulative && h.OnError == ir.Redeliver:
		return "after a failure, a crash or a rebalance"
	case h.Cumulative:
		return "after a crash or a rebalance, but not after a failure"
	case h.OnError == ir.Redeliver:
		return "after a failure, a crash or a timeout before the ack"
	}
	return "after a crash or a timeout before the ack, but not after a failure"
}

// group returns the cause that s shares with other findings.
func (s subject) group() finding.Group {
	by := func(kind finding.GroupKind, subject, problem string) finding.Group {
		return finding.Group{Kind: kind, Subject: subject, Problem: problem}
	}
	// The paths of a consumer's finding start in the function that has the ack or the check.
	owner := s.At.Func
	if i := slices.IndexFunc(s.Calls, func(at ir.Call) bool { return !at.Func.Synthetic }); i >= 0 {
		owner = s.Calls[i].Func
	}
	switch {
	case s.Rule == rulename.Requirements: // each category has its own repair
		return by(finding.ByFunction, s.declared(s.At.Func), s.Name())
	case s.Publisher != "":
		return by(finding.ByPublisher, s.Publisher, s.Rule)
	case s.Topic != "":
		return by(finding.ByTopic, s.Topic, s.Rule)
	case s.Rule == rulename.EarlyAck && s.Remedy != "": // the cause is in a library or a subscription
		return by(finding.ByRepair, s.Remedy, s.Name())
	case s.Rule == rulename.EarlyAck:
		return by(finding.ByHandler, s.declared(owner), s.Name())
	case s.Rule == rulename.MissingInbox, s.Rule == rulename.CheckThenAct:
		return by(finding.ByHandler, s.declared(owner), s.Rule)
	case s.Overwrite != nil && s.Overwrite.Table != "":
		return by(finding.ByColumn, strings.TrimSuffix(s.Overwrite.Table+"."+strings.ToLower(s.Overwrite.Column), "."), s.Rule)
	}
	return by(finding.ByFunction, s.declared(s.At.Func), s.Rule)
}

// innerPublisher returns the innermost function of the module on the way to a message that may be lost, or "".
func (s subject) innerPublisher() string {
	if s.Rule != rulename.PublishOutsideTx {
		return ""
	}
	for _, at := range slices.Backward(s.Calls) {
		if f := s.prog.IR.Outermost(at.Func); !f.Synthetic && s.prog.IR.Own[f.Package] {
			return settingsName(f)
		}
	}
	return ""
}

// declared returns the qualified name of the declared function that contains f.
func (s subject) declared(f *ir.Func) string {
	f = s.prog.IR.Outermost(f)
	return cmp.Or(f.Package, s.Package) + "." + f.Name
}
