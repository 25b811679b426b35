package plan

import (
	"go/types"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file proposes a value that identifies a message.

// messageID returns a blank for the ID of the message that leads to op, and notes on what fills it.
func (p *planner) messageID(op *facts.Operation) (blank string, notes []string) {
	best, at, found := bestID(op)
	blank = "<message ID>"
	notes = []string{"The ID must be the same in each delivery, and differ between messages. " +
		"The ID of a user or an order is not enough."}
	if found {
		blank = "<" + best.String() + ">"
		notes = append(notes, "Check that for "+best.String()+" in "+at.Func+" ("+p.place(at.Pos)+")"+
			when(len(best.ID) > 1, ", and join its parts with a separator")+".")
	} else if sender := p.flow.Sender(); sender.ID.String() != "" {
		id := sender.ID.String()
		return "<" + id + ">", []string{sender.Name + " repeats " + id + " in each attempt.", withoutID}
	}
	// A broker's ID does not cover an event that is published twice.
	if fields := candidateFields(op); len(fields) > 0 && best.Evidence <= facts.ByProvider {
		notes = append(notes, "Check whether two messages with the same "+strings.Join(fields,
			" or ")+" are always duplicates. Only then use that as the ID.")
	}
	return blank, append(notes, withoutID)
}

// bestID returns the ID with the strongest evidence on the way to op, and the first call that has it in scope.
func bestID(op *facts.Operation) (best facts.ID, at facts.Frame, found bool) {
	for _, frame := range upTo(op.Frames(), op.At) {
		s := frame.Site()
		if s == nil {
			continue
		}
		id, _ := facts.MessageID(s) // an error means a tie, which the plan leaves to the user
		if id != nil && id.Evidence > best.Evidence && !isCaptured(op, id.Message) && !isLeftEmpty(s.Package, *id) {
			best, at, found = *id, frame, true
		}
	}
	return best, at, found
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

// candidateFields returns the fields on the way to op that may identify the message.
func candidateFields(op *facts.Operation) (fields []string) {
	for _, frame := range upTo(op.Frames(), op.At) {
		s := frame.Site()
		if s == nil {
			continue
		}
		for _, id := range facts.IDCandidates(s) {
			if !isCaptured(op, id.Message) {
				fields = append(fields, id.String())
			}
		}
		fields = append(fields, parameterIDs(s)...)
	}
	return distinct(fields)
}

// parameterIDs returns the fields of the parameters at s that are named like the ID of a message.
// A handler may pass on a header in such a struct.
func parameterIDs(s *edit.Site) (fields []string) {
	for _, v := range s.Vars(s.Call.Pos()) {
		for _, field := range edit.FieldsOf(v.Type()) {
			if v.Kind() == types.ParamVar && s.Module.Declares(field) && heuristic.UniqueMessageField.Matches(field.Name()) {
				fields = append(fields, v.Name()+"."+field.Name())
			}
		}
	}
	return fields
}
