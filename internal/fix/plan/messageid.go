package plan

import (
	"cmp"
	"go/types"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file proposes a value that identifies a message.

// messageID returns a blank for the ID of the message that leads to op, and adds the caution about it.
// A field that is named like an ID ranks above the broker's ID, which misses an event that is published twice.
func (p *planner) messageID(op *facts.Operation) (blank string) {
	best, found := bestID(op)
	var proven, ofBroker string
	switch {
	case found && best.Evidence > facts.ByProvider:
		proven = best.String()
	case found:
		ofBroker = best.String()
	}
	id := cmp.Or(proven, p.flow.Sender().ID.String(), namedID(op), ofBroker)
	if id == "" {
		p.caution("The message's ID must be the same in each delivery and differ between messages; " +
			"that of a user or an order is not enough. Let the producer set one. " + withoutID)
		return "<the message's ID>"
	}
	if id == ofBroker && len(best.ID) > 1 {
		parts := strings.ReplaceAll(id, " + ", ", ")
		p.caution("For the message's ID, join these with a separator: " + parts + ". That misses an event that is published twice.")
		return "<the message's ID>"
	}
	p.caution("Check that " + id + " is the same in each delivery and differs between messages. " + withoutID)
	return "<" + id + ">"
}

// withoutID keeps all messages that lack an ID from counting as duplicates of the first.
const withoutID = "If it is empty, do the work without recording it."

// bestID returns the ID with the strongest evidence on the way to op.
func bestID(op *facts.Operation) (best facts.ID, found bool) {
	for _, frame := range upTo(op.Frames(), op.At) {
		s := frame.Site()
		if s == nil {
			continue
		}
		id, _ := facts.MessageID(s) // an error means a tie, which the plan leaves to the user
		if id != nil && id.Evidence > best.Evidence && !isCaptured(op, id.Message) && !isLeftEmpty(s.Package, *id) {
			best, found = *id, true
		}
	}
	return best, found
}

// isLeftEmpty reports whether the module produces messages without ever setting id, such as AMQP's MessageId.
// That is known only for the types of the catalog and the settings, not for an ID inferred from a user's field.
func isLeftEmpty(pkg *edit.Package, id facts.ID) bool {
	isInferred := id.MessageType.Name == ""
	_, isUnset := facts.Of(pkg).ProducerWithoutID(id.MessageType)
	return isUnset && !isInferred
}

// isCaptured reports whether the handler of op captures v, which is then the same for all messages.
func isCaptured(op *facts.Operation, v *types.Var) bool {
	handler := op.Frames()[0].Site()
	return handler != nil && v.Pos() < handler.Function().Pos() &&
		v.Parent() != nil && v.Parent().Contains(handler.Call.Pos())
}

// namedID returns the first field on the way to op whose name says that it identifies a message, as
// that of EventID does, or "". A handler may also pass on a header in a struct of its own.
func namedID(op *facts.Operation) string {
	for _, frame := range upTo(op.Frames(), op.At) {
		s := frame.Site()
		if s == nil {
			continue
		}
		for _, id := range facts.IDCandidates(s) {
			if id.Evidence >= facts.ByNameOnly && !isCaptured(op, id.Message) {
				return id.String()
			}
		}
		for _, v := range s.Vars(s.Call.Pos()) {
			for _, field := range edit.FieldsOf(v.Type()) {
				if v.Kind() == types.ParamVar && s.Module.Declares(field) && heuristic.UniqueMessageField.Matches(field.Name()) {
					return v.Name() + "." + field.Name()
				}
			}
		}
	}
	return ""
}
