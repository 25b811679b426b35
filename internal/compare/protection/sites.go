package protection

import (
	"cmp"
	"fmt"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// proofs holds the reason codes that rest on a protection, with the harm that each excludes.
var proofs = map[verdict.Code]string{
	verdict.OutboxInTx:       "the event may be lost",
	verdict.MarkAfterPublish: "the event may be lost",
	verdict.Relayed:          "the event may be lost",
	verdict.AckAfterEffects:  "the message may be lost",
	verdict.UniqueKey:        "a duplicate may be applied again",
	verdict.Claimed:          "a duplicate may be applied again",
	verdict.ConditionalWrite: "a late or repeated message may be applied",
}

// unprotected lists the reasons for which a site is unknown although its code was read and has
// no protection. Only the harm is in doubt, and the old protection shows that it matters.
var unprotected = []verdict.Code{
	verdict.AutoAckReplay, verdict.BestEffort, verdict.CategoryOff, verdict.DuplicateEvent, verdict.FailureUnproven,
	verdict.MessageIDUnset, verdict.NotificationName, verdict.OrderAssumed, verdict.OwnProgress, verdict.ReadModifyWrite,
	verdict.RecreatedRow, verdict.StableValueName, verdict.UnrelatedWrite,
}

// showsLoss reports whether the doubt about an acknowledgement or a relay is a way to lose a message that
// was seen in its code, rather than a part of it that was not understood.
func showsLoss(doubt verdict.Reason) bool {
	switch doubt.Code {
	case verdict.ErrorIgnored, verdict.AtMostOnce, verdict.WriteUnconfirmed:
		return true
	}
	return doubt.IsObserved
}

// Unproven returns the loss of a site that a protection made safe, and that is now unknown.
// gainsWork reports whether the doubt may be about a step that the old code lacked.
func Unproven(was, is *verdict.Result, gainsWork bool) (Loss, bool) {
	i := slices.IndexFunc(was.Reasons, func(r verdict.Reason) bool { return proofs[r.Code] != "" })
	if i < 0 || is.Verdict != verdict.Unknown || is.Suppressed {
		return Loss{}, false
	}
	proof, doubt := was.Reasons[i], is.Reasons[0]
	if needsNoReport(is.Kind, proof, doubt) {
		return Loss{}, false
	}
	at := func(pos token.Position) Call { return callOf(is, pos) }
	l := Loss{
		Rule: is.Rule, IsGeneral: true, Before: is.Callee + " was safe",
		Harm: proofs[proof.Code], Subject: is.Callee, Path: []Call{at(is.Site)}, Former: []Call{at(proof.Pos)},
	}
	hasNewCaller := len(is.Handlers) > len(was.Handlers)
	hasRelayFault := !hasNewCaller && proof.Code == verdict.MarkAfterPublish && doubt.Code == verdict.CategoryOff
	settles := !hasRelayFault && (proof.Code == verdict.AckAfterEffects || proof.Code == verdict.MarkAfterPublish || doubt.IsObserved)
	switch {
	case hasNewCaller: // the doubt may be about that caller
		l.describeDoubt(doubt)
	case hasRelayFault: // the rule has found it, but its category is off
		l.describeLostProof(proof, doubt)
	case settles && showsLoss(doubt) && !gainsWork:
		l.describeLostMessage(doubt)
	case settles: // a new step may be optional, or a dead letter
		l.describeDoubt(doubt)
	case is.Triage == verdict.Unread, !slices.Contains(unprotected, doubt.Code): // the protection may remain
		l.describeDoubt(doubt)
	default:
		l.describeLostProof(proof, doubt)
	}
	isOwnFault := proof.Code != verdict.Relayed && !l.IsNote // the fault of another relay does not explain it
	l.InRelay = doubt.Code.DoubtsRelay() && !isOwnFault
	for _, pos := range is.Calls {
		l.Related = append(l.Related, at(pos))
	}
	if doubt.Pos.IsValid() && settles {
		l.Related = append(l.Related, at(doubt.Pos))
	}
	if work := is.Footprint.Work; proof.Code == verdict.Relayed && len(work) == 1 { // a column may have lost its default
		l.Table = work[0].Object
	}
	return l, true
}

// callOf returns pos as a place in the function of a site.
func callOf(site *verdict.Result, pos token.Position) Call {
	return Call{site.Package, ir.DeclaredName(site.Function), ir.Position{File: pos.Filename, Line: pos.Line, Col: pos.Column}, pos.IsValid()}
}

// NewDoubt returns a note for a site that was unknown already, and has gained a reason that shows a loss. was may be nil.
func NewDoubt(was, is *verdict.Result) (Loss, bool) {
	if was == nil || was.Verdict != verdict.Unknown || is.Verdict != verdict.Unknown || is.Suppressed {
		return Loss{}, false
	}
	old := slicex.Map(was.Reasons, func(why verdict.Reason) string { return lossAt(was, why) })
	for _, doubt := range is.Reasons {
		if loss := lossAt(is, doubt); loss == "" || slices.Contains(old, loss) {
			continue
		}
		l := Loss{
			Rule: is.Rule, IsNote: true, Subject: is.Callee, Path: []Call{callOf(is, is.Site)},
			Before: is.Callee + " was not checked", Harm: "the message may be lost", Remedy: "make sure that this loses no message",
			InRelay: doubt.Code.DoubtsRelay(),
		}
		switch {
		case doubt.Code == verdict.RelayUnresolved:
			l.After = doubt.Detail
		case doubt.Code == verdict.ErrorIgnored, doubt.IsObserved:
			l.describeLostMessage(doubt)
		default:
			l.After = doubt.Code.Description()
		}
		return l, true
	}
	return Loss{}, false
}

// lossAt identifies the way to lose a message that a doubt about a site shows, or returns "".
// Renaming the user's code does not change it.
func lossAt(site *verdict.Result, doubt verdict.Reason) string {
	switch {
	case doubt.Code == verdict.RelayUnresolved && site.Kind == verdict.RelayStep:
		return recovery.LossIn(doubt)
	case doubt.Code == verdict.RelayUnresolved && !doubt.IsObserved: // each writer of the outbox repeats the doubt about its relay
		return ""
	case doubt.IsObserved, site.Kind == verdict.Ack && showsLoss(doubt):
		return doubt.ID()
	}
	return ""
}

// needsNoReport reports whether a doubt that replaces a proof is harmless, or is reported elsewhere.
func needsNoReport(site verdict.Kind, proof, doubt verdict.Reason) bool {
	switch {
	case doubt.Code == verdict.Unreachable: // the feature is gone
		return true
	case doubt.Code == verdict.UnlockedGuard: // checkthenact judges the new guard
		return true
	case doubt.Code == verdict.AuxiliaryName && site == verdict.Ack:
		// The handler has gained a log or an inbox. compareSequels covers the steps that it had.
		return true
	}
	return proof.Code == verdict.Relayed && !doubt.IsObserved // publishoutsidetx has the same doubt
}

// describeDoubt makes l a note that its site is no longer checked.
func (l *Loss) describeDoubt(doubt verdict.Reason) {
	l.IsNote, l.After = true, "it is not checked ("+doubt.Code.Description()+")"
}

// describeLostProof names both reasons by their codes, which users may match.
func (l *Loss) describeLostProof(proof, doubt verdict.Reason) {
	l.Before, l.After = fmt.Sprintf("%s (%s)", l.Before, proof.ID()), fmt.Sprintf("it is unknown (%s)", doubt.ID())
}

// describeLostMessage says how an acknowledgement or a relay loses a message; see [showsLoss].
func (l *Loss) describeLostMessage(doubt verdict.Reason) {
	switch {
	case doubt.Code == verdict.ErrorIgnored:
		l.After = "it follows an ignored failure (" + cmp.Or(doubt.Detail, l.Subject) + ")"
	case doubt.IsObserved:
		l.After = doubt.Detail
	default:
		l.After = "it is not (" + doubt.Code.Description() + ")"
	}
}
