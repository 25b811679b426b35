package checkthenact

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file recognizes a handler that marks a message as seen in process memory before it does the work:
//
//	if _, seen := recent.Get(e.EventID); seen { return nil }
//	recent.Set(e.EventID, true)
//	return save(e)
//
// If save fails, the mark stays, so the redelivery is skipped and the message is lost.

// marksMessageID reports whether s sets a key before the work, and that key is named like the ID of a message.
func marksMessageID(s *paths.Candidate) bool {
	access := s.First.Leaf().KeyAccess
	if s.Category != markBefore || access == nil || access.Key == nil {
		return false
	}
	isID := func(field string) bool { return heuristic.MessageIDColumn.Matches(heuristic.Unqualified(field)) }
	refersToID := func(ref ir.LineageRef) bool { return isID(ref.Field) }
	return isID(access.Key.MessageField()) || slices.ContainsFunc(access.Key.Refs, refersToID)
}

// losesOnlyRetry reports whether a skipped redelivery is the only harm shown for v. A mark in memory
// is normally reported because a restart erases it, so that the work is applied twice. That
// explanation would be wrong if the work is idempotent, or has a claim of its own in the database.
func (c *checker) losesOnlyRetry(g *guard.Check, v violation) bool {
	work := v.Second
	switch {
	case v.reportedAs != volatile, v.Category != markBefore: // not a volatile mark before the work
		return false
	case work.Effect == nil: // the work is unknown
		return false
	case c.hasAccess(g, ir.KeyDelete): // the mark may be removed after a failure
		return false
	case work.Effect.Kind == catalog.Commit:
		return work.ReportedFrame().Func.Any(func(n *ir.Node) bool { return n.HasEffect(guard.IsClaimingInsert) })
	case !paths.IsWrite(work.Effect):
		return false
	}
	repeat, why := c.p.Store.RepeatOf(work.Effect, c.guards.FromFrames(work.Path))
	return repeat == nil && why.IsSafe()
}
