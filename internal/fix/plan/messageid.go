package plan

import (
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file proposes a value that identifies a message.

// messageID returns a blank for the ID of the message that leads to op, and notes on what fills it.
func (p *planner) messageID(op *facts.Operation) (blank string, notes []string) {
	best, place, fields := p.findIDs(op)
	blank = "<message ID>"
	notes = []string{"The ID must be the same in each delivery, and differ between messages. " +
		"The ID of a user or an order is not enough."}
	if place != "" {
		blank = "<" + best.String() + ">"
		notes = append(notes, "Check that for "+best.String()+" in "+place+
			when(len(best.ID) > 1, ", and join its parts with a separator")+".")
	} else if sender := p.flow.Sender(); sender.ID.String() != "" {
		id := sender.ID.String()
		return "<" + id + ">", []string{sender.Name + " repeats " + id + " in each attempt.", withoutID}
	}
	// A broker's ID does not cover an event that is published twice.
	if fields = distinct(fields); len(fields) > 0 && best.Evidence <= facts.ByProvider {
		notes = append(notes, "Check whether two messages with the same "+strings.Join(fields,
			" or ")+" are always duplicates. Only then use that as the ID.")
	}
	return blank, append(notes, withoutID)
}

// findIDs searches the functions that lead to op. It returns the ID with the strongest evidence, the place
// where that is in scope ("" if there is no such ID), and the fields that may be an ID.
func (p *planner) findIDs(op *facts.Operation) (best facts.ID, place string, fields []string) {
	frames := upTo(op.Frames(), op.At)
	handler := op.Frames()[0].Site()
	// What the handler captures, such as the configuration, is the same for all messages.
	isCaptured := func(id facts.ID) bool {
		v := id.Message
		return handler != nil && v.Pos() < handler.Function().Pos() &&
			v.Parent() != nil && v.Parent().Contains(handler.Call.Pos())
	}
	for _, frame := range frames {
		s := frame.Site()
		if s == nil {
			continue
		}
		if id, _ := facts.MessageID(s); id != nil && id.Evidence > best.Evidence && !isCaptured(*id) {
			if _, isUnset := facts.Of(s.Package).ProducerWithoutID(id.MessageType); !isUnset || id.Name == "" {
				best, place = *id, frame.Func+" ("+p.place(frame.Pos)+")"
			}
		}
		fields = append(fields, slicex.Map(slices.DeleteFunc(facts.IDCandidates(s), isCaptured), facts.ID.String)...)
		for _, v := range s.Vars(s.Call.Pos()) { // the handler may pass on a header in a struct
			for _, field := range edit.FieldsOf(v.Type()) {
				if v.Kind() == types.ParamVar && s.Module.Declares(field) && heuristic.UniqueMessageField.Matches(field.Name()) {
					fields = append(fields, v.Name()+"."+field.Name())
				}
			}
		}
	}
	return best, place, fields
}
