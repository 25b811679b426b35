package publishunconfirmed

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/producer"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A fault is a way in which a call loses messages. Its text follows the name of the callee.
type fault struct{ category, text string }

const unnoticed = ": a message that the broker does not store is lost without an error"

var (
	errorDropped    = fault{category.DroppedError, "returns an error that is discarded: a failed publish loses the message"}
	errorLogged     = fault{category.LoggedError, "returns an error that is only logged: a failed publish loses the message"}
	unflushed       = fault{category.NoFlush, "only buffers the message, and its client is never flushed: an exit loses the message"}
	skippedWhenFull = fault{category.BufferFull, "is in a select with a default case: the message is dropped whenever the producer is busy"}
)

var callFaults = map[producer.Confirmation]fault{
	producer.Unsupported:    {category.NoConfirms, "cannot confirm a required delivery" + unnoticed},
	producer.ConfirmsOff:    {category.NoConfirms, "uses a channel without publisher confirms" + unnoticed},
	producer.ConfirmsUnread: {category.NoConfirms, "uses a channel whose confirms are never read" + unnoticed},
	producer.ResultsUnread:  {category.UnreadResults, "is asynchronous and its results are never read" + unnoticed},
	producer.Unawaited:      {category.Unawaited, "returns a result that is never checked" + unnoticed},
	producer.ReadEarly:      {category.Unawaited, "may still be in flight when its error is read" + unnoticed},
	producer.Detached:       {category.Unawaited, "is awaited only in a background goroutine: the caller sees success even if the message is lost"},
	producer.FailuresUnread: {category.PartialBatch, "lists rejected entries in a result that is not checked: those messages are lost without an error"},
}

// finding describes the fault at the first call of a path to the library.
func (ft fault) finding(path []ir.Call) finding.Finding {
	at, leaf := path[0], path[len(path)-1].Node
	f := check.NewFinding(at, Name, ft.category, at.Node.Text+" "+ft.text, check.Crash(leaf.Pos, leaf.Text+" fails to deliver the message"))
	if len(path) > 1 {
		f.Flow = append(f.Flow, finding.Step{Pos: f.Pos, Message: "the error goes no further than " + f.Function})
	}
	return f
}

// describeSetting returns the name of the category and the message for s.
func describeSetting(s producer.Setting) (name, message string) {
	subject := s.String()
	switch s.Rule.Trait {
	case catalog.NoAcks:
		return category.NoAcks, subject + " waits for no acknowledgement" + unnoticed
	case catalog.NoConfirms:
		return category.NoConfirms, subject + " has no publisher confirms" + unnoticed
	}
	return category.UnreadResults, subject + " discards delivery results" + unnoticed
}

// noteHiddenAnswer adds to f, a finding of no-acks, the option that keeps the broker's answer from the callers of client.
// To ask for acknowledgements would then end the finding, and leave the loss.
func (c *checker) noteHiddenAnswer(f *finding.Finding, client *ir.Client) {
	index := producer.Find(c.prog.Program)
	hiding, _ := index.Settings(client, catalog.Asynchronous, catalog.DiscardsResults)
	var change, obstacle string
	switch _, isModeKnown := index.Settings(client, catalog.Asynchronous); {
	case len(hiding) > 0:
		s := hiding[0]
		if change = "turn on " + s.Name; s.Value == "true" {
			change = "turn off " + s.Name
		}
		obstacle = s.String() + " returns no error from the broker, even if it asks for acknowledgements"
		f.Flow = slices.Insert(f.Flow, 1, finding.Step{Pos: s.Pos.Start(), Message: s.Name + " keeps the broker's answer from the caller"})
	case !isModeKnown:
		name := c.asyncOption(client)
		change = "keep " + name + " off"
		obstacle = name + " may be set, and " + client.Text + " then returns no error from the broker, even if it asks for acknowledgements"
	default:
		return
	}
	f.Remedy = category.Of(category.NoAcks).Advice + ", and " + change + ", so that the caller gets that answer"
	if f.Option != nil {
		f.Option.Obstacle = obstacle
	}
}

// asyncOption returns the name of the option that makes client asynchronous, or "" if it has none.
func (c *checker) asyncOption(client *ir.Client) string {
	for _, spec := range c.prog.IR.Catalog.Clients(client.Constructor.Package) {
		for _, rule := range spec.Traits {
			if spec.Name == client.Name && rule.Trait == catalog.Asynchronous {
				return rule.When[0].Option
			}
		}
	}
	return ""
}
