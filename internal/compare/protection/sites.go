package protection

import (
	"cmp"
	"fmt"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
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
	switch is.Reasons[0].Code {
	case verdict.Unreachable, verdict.UnlockedGuard: // the feature is gone, or checkthenact judges the new guard
		return Loss{}, false
	case verdict.AuxiliaryName:
		if is.Kind == verdict.Ack { // the handler has gained a log or an inbox; compareSequels covers the steps that it had
			return Loss{}, false
		}
	}
	if was.Reasons[i].Code == verdict.Relayed && !is.Reasons[0].IsObserved { // publishoutsidetx has the same doubt
		return Loss{}, false
	}
	at := func(pos token.Position) Call {
		return Call{is.Package, ir.DeclaredName(is.Function), ir.Position{File: pos.Filename, Line: pos.Line, Col: pos.Column}, pos.IsValid()}
	}
	proof, doubt := was.Reasons[i], is.Reasons[0]
	l := Loss{
		Rule: is.Rule, IsGeneral: true, InRelay: doubt.Code == verdict.RelayUnresolved,
		Before: fmt.Sprintf("%s was safe (%s)", is.Callee, proof.ID()), After: fmt.Sprintf("it is unknown (%s)", doubt.ID()),
		Harm: proofs[proof.Code], Subject: is.Callee, Path: []Call{at(is.Site)}, Former: []Call{at(proof.Pos)},
	}
	settles := proof.Code == verdict.AckAfterEffects || proof.Code == verdict.MarkAfterPublish || doubt.IsObserved
	switch {
	case len(is.Handlers) > len(was.Handlers): // the doubt may be about a new caller
		l.IsNote = true
	case proof.Code == verdict.MarkAfterPublish && doubt.Code == verdict.CategoryOff: // the rule has found a fault
		settles = false
	case settles: // a new step may be optional, or a dead letter
		l.IsNote = gainsWork || !showsLoss(doubt)
	case is.Triage == verdict.Unread, !slices.Contains(unprotected, doubt.Code): // the protection may remain
		l.IsNote = true
	}
	switch {
	case settles && !l.IsNote && doubt.Code == verdict.ErrorIgnored:
		l.Before, l.After = is.Callee+" was safe", "it follows an ignored failure ("+cmp.Or(doubt.Detail, is.Callee)+")"
	case settles && !l.IsNote && doubt.IsObserved:
		l.Before, l.After = is.Callee+" was safe", doubt.Detail
	case settles && !l.IsNote:
		l.Before, l.After = is.Callee+" was safe", "it is not ("+doubt.Code.Description()+")"
	case l.IsNote: // the message of any other finding keeps its codes, which users may match
		l.Before, l.After = is.Callee+" was safe", "it is not checked ("+doubt.Code.Description()+")"
	}
	if proof.Code != verdict.Relayed && !l.IsNote { // the fault of another relay does not explain it
		l.InRelay = false
	}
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
