package recovery

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/producer"
)

// This file checks that a relay sends the rows that share an ordering key in their order, even if a send fails.

// IsOvertaken reports whether a row whose send fails is sent again only after a later row with its key:
//
//	for _, row := range rows {
//		if publish(row.Key, row.Body) != nil { continue }
//		mark(row)
//	}
func (s *Steps) IsOvertaken(send Query) bool {
	read := s.Reads[0]
	switch sql := read.Effect.Statement; {
	case !read.Many: // there is no later row in the batch
		return false
	case !s.isKeyedByEntity(send): // the messages ask for no order
		return false
	case sql != nil && (sql.Partial || sql.PicksFromGroups): // a batch may have only the first row of each key
		return false
	case s.Marking(send).Fault != NoFault, s.givesUp(send): // the row is not sent again
		return false
	}
	return s.sendsNextRowAfterFailure(send)
}

// sendsNextRowAfterFailure reports whether the loop over the rows goes on to send the next row when send fails.
// That loop is the innermost one around send that continues after a success, which a retry loop does not.
func (s *Steps) sendsNextRowAfterFailure(send Query) bool {
	for level, at := range slices.Backward(send.Path) {
		if !at.Node.InLoop {
			continue
		}
		inLoop := send
		inLoop.Path = send.Path[level:]
		afterFailure := s.after(inLoop, outcome.Fails)
		if !afterFailure.IsComplete() || maySkipRows(at) {
			return false // the relay may hold the later rows back
		}
		if isRowLoop := s.after(inLoop, outcome.Succeeds).MovesOn(at); isRowLoop {
			return afterFailure.MovesOn(at) && afterFailure.TakesNextItem() && !repeatsQuery(at, s.Reads[0])
		}
	}
	return false
}

// isKeyedByEntity reports whether send has an ordering key that takes effect, and that several rows may share.
func (s *Steps) isKeyedByEntity(send Query) bool {
	sender := s.index.producers().At(send.Library)
	if sender == nil {
		return false
	}
	return slices.ContainsFunc(sender.Keys(), func(key producer.Key) bool {
		switch {
		case len(key.Path) == 0, !slices.Contains(send.Path, key.Path[0]): // the key is not set on this path
			return false
		case key.Kind != ir.OrderingVariable:
			return false
		case sender.KeepsTogether(key) == ir.No: // messages with one key are spread anyway
			return false
		}
		return !slices.ContainsFunc(key.Text, isUniquePerRow)
	})
}

// isUniquePerRow reports whether a part of a key is named like the ID of a row or message, as row.ID is.
func isUniquePerRow(part ir.TextPart) bool {
	field := strings.ToLower(heuristic.Unqualified(part.Location))
	return heuristic.PrimaryKeyColumn.Matches(field) || heuristic.MessageIDColumn.Matches(field)
}

// maySkipRows reports whether the loop around a call may skip it for a reason other than an error or a shutdown:
//
//	if failedKeys[row.Key] { continue }
func maySkipRows(at ir.Call) bool {
	f := at.Func
	head := cfg.InnermostLoop(f, f.BlockOf(at.Node))
	return slices.ContainsFunc(cfg.GraphOf(f).Decisions(at.Node), func(d cfg.Decision) bool {
		isInBody := d.Index != head && cfg.InLoop(f, d.Index, head)
		return isInBody && !d.If.TestsError() && !d.If.Is(ir.TestsContextDone)
	})
}

// repeatsQuery reports whether the loop around a call also runs read, and so starts again at the failed row.
func repeatsQuery(at ir.Call, read Statement) bool {
	f := at.Func
	return slices.ContainsFunc(read.Path, func(c ir.Call) bool {
		return c.Func == f && cfg.InLoop(f, f.BlockOf(c.Node), cfg.InnermostLoop(f, f.BlockOf(at.Node)))
	})
}
