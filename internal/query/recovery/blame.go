package recovery

import (
	"errors"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/producer"
)

// This file traces a doubt about a generated relay to the publisher that the user has given it.

// publisherLevel returns the index of the call by which a generated relay enters other code on the way to send, or -1.
func (ix *Index) publisherLevel(send Query) int {
	if !ix.prog.IsInGeneratedOutbox(send.Path[0].Func) {
		return -1
	}
	isOutside := func(at ir.Call) bool { return !at.Func.Synthetic && !ix.prog.IsInGeneratedOutbox(at.Func) }
	return max(slices.IndexFunc(send.Path, isOutside)-1, -1)
}

// InPublisher returns the calls of the user's code by which a generated relay gets to send. Any other relay has none.
func (ix *Index) InPublisher(send Query) []ir.Call {
	level := ix.publisherLevel(send)
	if level < 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(send.Path[level+1:]), func(at ir.Call) bool { return at.Func.Synthetic || !ix.prog.IsOwn(at.Func) })
}

// BlamePublisher returns why, a reason for send. If it is a doubt about a generated relay, and the user's
// publisher is not shown to wait for the broker on each path that succeeds, it returns one that names the publisher.
func (ix *Index) BlamePublisher(send Query, why verdict.Reason) verdict.Reason {
	own := ix.InPublisher(send)
	if why.Code != verdict.RelayUnresolved || len(own) == 0 {
		return why
	}
	client := own[len(own)-1].Node
	doubt := why.Detail
	switch drop, mayDrop := errors.AsType[*producer.Drop](ix.producers().CheckAlwaysSends(send.Path[ix.publisherLevel(send)])); {
	case mayDrop:
		why.Detail, why.Pos = drop.Culprit+" may return nil without having sent the message", drop.Pos
	case ix.Confirmation(send.Library) != producer.Confirmed:
		why.Detail, why.Pos = client.Text+" is not shown to wait for the broker", client.Pos.Start()
	default:
		return why
	}
	if why.Code = verdict.PublisherSkips; doubt == marksUnpublished {
		why.Detail += ", so " + doubt
	}
	return why
}
