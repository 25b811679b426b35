package assignstate

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file recognizes the last change in the life of a row, which has no newer state to overwrite.

// endsRow reports whether the write of c is likely to be the last change of its row.
func (r *rule) endsRow(c *column) bool {
	if r.settings(c.candidate, c.set).Column(c.set.Name).HasStates() { // the settings say what may follow
		return false
	}
	return accompaniesReversal(c) || r.followsDeletion(c)
}

// accompaniesReversal reports whether the statement of c stores a state that undoes any other:
//
//	UPDATE bookings SET payment = 'refunded', status = 'canceled', refund_id = $2 WHERE id = $1
//
// Its other constants and IDs belong to that transition. Other data of the message does not, since
// an amount may grow with each partial refund.
func accompaniesReversal(c *column) bool {
	reverses := func(set valueflow.Assignment) bool {
		return isState(&set) && set.From == ir.FromConst && len(set.Consts) == 1 && heuristic.ReversedState.Matches(set.Consts[0])
	}
	copiesData := func(set valueflow.Assignment) bool {
		return fromMessage(&set) && !heuristic.ReferenceColumn.Matches(set.Name) && !metadataName(&set).OK()
	}
	return slices.ContainsFunc(c.o.Sets, reverses) && !slices.ContainsFunc(c.o.Sets, copiesData)
}

// followsDeletion reports whether the message says that something was deleted, and selects the row by the
// ID of that thing:
//
//	case "subscription.deleted": UPDATE accounts SET plan = 'free' WHERE subscription_id = $1
//
// No later event has that ID. A row that is selected by its customer may have a new subscription by then.
func (r *rule) followsDeletion(c *column) bool {
	subject := r.deletedSubject(c.candidate)
	if subject == "" {
		return false
	}
	return slices.ContainsFunc(r.guards.MessageKeys(&c.chain, c.tableID), func(key string) bool {
		named, isID := strings.CutSuffix(heuristic.NormalizeColumn(key), "id")
		return isID && strings.HasSuffix(heuristic.EntityName(cmp.Or(named, c.table)), subject) // a plain ID is that of the row
	})
}

// deletedSubject returns what each message that leads to s reports as deleted, or "".
func (r *rule) deletedSubject(s *candidate) string {
	for _, alternatives := range r.eventNames(&s.chain) {
		var subjects []string
		for _, name := range alternatives {
			subjects = append(subjects, heuristic.DeletedSubject(name))
		}
		switch subjects = slices.Compact(subjects); {
		case len(subjects) > 1: // other events lead here too
			return ""
		case len(subjects) == 1 && subjects[0] != "":
			return subjects[0]
		}
	}
	return ""
}
