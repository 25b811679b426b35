package protection

import (
	"fmt"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file checks the obligations of a repair that no single site shows.

// stepsAt returns the steps whose paths have a call on the line of pos.
func stepsAt(flows []Flow, pos token.Position) []located {
	all := find(flows, func(s *Step) bool { return !s.Dead })
	return slices.DeleteFunc(all, func(l located) bool { return !l.isAt(pos) })
}

func (l located) isAt(pos token.Position) bool {
	return slices.ContainsFunc(l.step.Path, func(i int) bool { return l.flow.Calls[i].IsOnLine(pos) })
}

// WithoutUncalled returns the flows that a program is known to run.
func WithoutUncalled(flows []Flow) []Flow {
	return slices.DeleteFunc(slices.Clone(flows), func(f Flow) bool { return f.IsUncalled })
}

// IsUncalledAt reports whether the call at pos has steps, but only in flows that no program is known to run.
func IsUncalledAt(flows []Flow, pos token.Position) bool {
	steps := stepsAt(flows, pos)
	return len(steps) > 0 && !slices.ContainsFunc(steps, func(l located) bool { return !l.flow.IsUncalled })
}

// FollowsClaim reports whether a duplicate skips each step at pos, because an earlier step has recorded the message.
func FollowsClaim(flows []Flow, pos token.Position) bool {
	return !slices.ContainsFunc(stepsAt(flows, pos), func(l located) bool {
		return l.step.Handled && l.step.Role == change && !l.flow.claimSkips(l.step)
	})
}

// claimSkips reports whether a claim of f keeps a duplicate from work.
func (f *Flow) claimSkips(work *Step) bool {
	return slices.ContainsFunc(f.Steps, func(s Step) bool { return s.isClaim() && s.skipsOnRefusal(work) })
}

// rejectsBy reports whether k, a condition of s, tests a column that s replaces.
func (s *Step) rejectsBy(k Condition) bool {
	return !k.Partial && (s.sets(k.Column) || len(s.Sets) == 0)
}

// RejectsExistingRows returns a column that the write at is compares, and that is null in the existing rows because the
// change has added it to the table of the old write at was. It returns "" if there is none.
func RejectsExistingRows(old, now []Flow, was, is token.Position) string {
	for _, after := range stepsAt(now, is) {
		for _, column := range after.step.RejectsNull {
			lacksColumn := func(before located) bool {
				return sameTable(before.step.Table, after.step.Table) && len(before.step.Columns) > 0 && !slices.Contains(before.step.Columns, column)
			}
			if slices.ContainsFunc(stepsAt(old, was), lacksColumn) {
				return column
			}
		}
	}
	return ""
}

// DroppedInsert describes an upsert at was whose handler no longer creates a row in that table. The
// first message about each entity is then acknowledged, and stores nothing. It returns "" if there is none.
func DroppedInsert(old, now []Flow, was, is token.Position) string {
	// A site without a step assigns a field of an entity, which a later call saves.
	former, current := stepsAt(old, was), stepsAt(now, is)
	if len(current) == 0 {
		current = stepsBehind(now, is)
	}
	if len(former) == 0 {
		former = formerSteps(old, current)
	}
	for _, before := range former {
		isPlainInsert := before.step.Verb == verbInsert && before.step.Conflict == sqltext.ConflictNone
		if !before.step.Creates || isPlainInsert || before.step.Role != change {
			continue
		}
		isOnTable := func(s *Step) bool {
			return s.Target == before.step.Target || ir.TableLike(s.Target).MayBe(ir.TableLike(before.step.Target))
		}
		for _, after := range current {
			creates := func(s Step) bool { return s.Creates && isOnTable(&s) }
			if after.step.Role == change && isOnTable(after.step) && !slices.ContainsFunc(after.flow.Steps, creates) {
				return fmt.Sprintf("%s stores nothing for a new row, which the old write inserted", after.step)
			}
		}
	}
	return ""
}

// stepsBehind returns the steps that have a call after pos, in the function of the first such call in its file.
func stepsBehind(flows []Flow, pos token.Position) []located {
	follows := func(c Call) bool { return c.Pos.File == pos.Filename && c.Pos.Line > pos.Line }
	var next Call
	for i := range flows {
		for _, c := range flows[i].Calls {
			if follows(c) && (!follows(next) || c.Pos.Line < next.Pos.Line) {
				next = c
			}
		}
	}
	isBehind := func(c Call) bool { return follows(c) && c.Function == next.Function }
	all := find(flows, func(s *Step) bool { return !s.Dead })
	return slices.DeleteFunc(all, func(l located) bool { return !slices.ContainsFunc(l.flow.callsOf(l.step), isBehind) })
}

// formerSteps returns the steps of old that have the entry point, and seem to have the table, of one of the given steps.
func formerSteps(old []Flow, steps []located) []located {
	return slices.DeleteFunc(find(old, func(s *Step) bool { return !s.Dead }), func(before located) bool {
		return !slices.ContainsFunc(steps, func(l located) bool {
			return l.flow.Entry == before.flow.Entry && sameTable(l.step.Target, before.step.Target)
		})
	})
}

// LeavesRelayToImporter reports whether the row that is stored at pos is sent only if another module starts the relay.
func LeavesRelayToImporter(flows []Flow, pos token.Position) bool {
	return slices.ContainsFunc(stepsAt(flows, pos), func(l located) bool { return l.flow.HasUnlinkedRelay })
}

// WritesTogether reports whether the call at pos makes a write in a transaction that writes all the tables.
func WritesTogether(flows []Flow, pos token.Position, tables []string) bool {
	return slices.ContainsFunc(stepsAt(flows, pos), func(l located) bool {
		isLeftOut := func(table string) bool {
			return !slices.ContainsFunc(l.flow.Steps, func(s Step) bool {
				isJoined := s.Tx > 0 && s.Tx == l.step.Tx || slices.Equal(s.Path, l.step.Path)
				return s.Role.writes() && isJoined && sameTable(s.Table, table)
			})
		}
		return !slices.ContainsFunc(tables, isLeftOut)
	})
}

// ClaimsWriteOutsideTx reports whether the handler of the call at pos makes a write that relies on
// a claim, but is outside any transaction.
func ClaimsWriteOutsideTx(flows []Flow, pos token.Position) bool {
	return slices.ContainsFunc(stepsAt(flows, pos), func(l located) bool {
		return slices.ContainsFunc(l.flow.Steps, func(s Step) bool {
			return s.Role == change && s.Place == paths.Outside && l.flow.claimSkips(&s)
		})
	})
}

// RetriesFailure reports whether the steps of the old call at pos all remain, and their failure, which
// could be acknowledged, now leaves the message with its sender.
// A step whose error is dropped again further down, at one of others, is left to that finding.
// Nor does a step count whose error never got to that call in the old revision; see [Retry.Caveats].
func (ch *Change) RetriesFailure(pos token.Position, others []token.Position) (found bool) {
	old, now := ch.old, ch.now
	isHandled := slices.ContainsFunc(stepsAt(old, pos), func(l located) bool { return l.step.Handled })
	for i, j := range ch.flows().forward {
		steps := stepsAt(old[i:i+1], pos)
		onlyReads := !slices.ContainsFunc(steps, func(l located) bool { return l.step.Role != read })
		seesAck := slices.ContainsFunc(steps, func(l located) bool { return l.step.hasAck() })
		steps = slices.DeleteFunc(steps, func(l located) bool {
			isAckedByDefault := !seesAck && l.step.Role.isEffect() && !l.step.IsKept
			isPassedOver := l.step.ackOnFailure() == skipped && !l.step.IsKept && !l.step.IsRetried // a later commit covers it
			mayBeAcked := l.step.ackOnFailure() >= mayRun || isAckedByDefault || isPassedOver || onlyReads && !l.step.IsRetried
			mayBeLost := l.step.Handled && mayBeAcked || l.step.mayForwardRequest() && !l.step.IsKept && !isHandled
			return !mayBeLost || l.step.Auxiliary || l.passesBelow(pos, others) || l.isDroppedBelow(pos)
		})
		if len(steps) == 0 {
			continue
		}
		if j < 0 {
			return false
		}
		for was, is := range matchSteps(&old[i], &now[j]).forward {
			switch {
			case !slices.Contains(steps, located{&old[i], &old[i].Steps[was]}): // the finding is not about this step
			case is < 0: // the work was removed
				return false
			case now[j].Steps[is].IsKept: // the sender keeps the message
			case now[j].Steps[is].IsForwarded && !old[i].Steps[was].IsForwarded: // a dead-letter topic now keeps it
			case !now[j].Steps[is].IsRetried:
				return false
			case !onlyReads && now[j].Steps[is].ackOnFailure() != skipped: // some failures are still acknowledged
				return false
			}
		}
		found = true
	}
	return found
}

// passesBelow reports whether the path of l goes on from the line of pos to one of others.
func (l located) passesBelow(pos token.Position, others []token.Position) bool {
	for _, c := range slices.Backward(l.flow.callsOf(l.step)) {
		if c.IsOnLine(pos) {
			break
		}
		if slices.ContainsFunc(others, c.IsOnLine) {
			return true
		}
	}
	return false
}

// isDroppedBelow reports whether the error of l is dropped before it gets to the call on the line of pos.
func (l located) isDroppedBelow(pos token.Position) bool {
	calls := l.flow.callsOf(l.step)
	isAtPos := func(c Call) bool { return c.IsOnLine(pos) }
	return slices.ContainsFunc(calls[:l.step.Unaware], isAtPos) && !slices.ContainsFunc(calls[l.step.Unaware:], isAtPos)
}

// ackOnFailure returns whether the message is acknowledged if s fails.
func (s *Step) ackOnFailure() fate {
	if i := slices.IndexFunc(s.Sequels, func(q Sequel) bool { return q.Role == ack }); i >= 0 {
		return s.Sequels[i].OnFailure
	}
	return unrelated
}

// hasAck reports whether an acknowledgement is known to precede or follow s.
func (s *Step) hasAck() bool {
	return slices.ContainsFunc(s.Sequels, func(q Sequel) bool { return q.Role == ack })
}

func (s *Step) isAckedFirst() bool {
	return slices.ContainsFunc(s.Sequels, func(q Sequel) bool { return q.Role == ack && q.Earlier })
}

// mayForwardRequest reports whether s may turn the request of an ordinary endpoint into a message.
func (s *Step) mayForwardRequest() bool { return s.Role == publish && !s.Handled }

// RetriesAllWork reports whether, in the flows through a function, each failure of an effect
// leaves the message with its sender. Logs and caches do not count. A step whose error a callee
// dropped in the old revision too need only precede the acknowledgement.
func (ch *Change) RetriesAllWork(function string) (found bool) {
	dropped := ch.dropped()
	for _, f := range ch.now {
		if !slices.ContainsFunc(f.Calls, func(c Call) bool { return c.Package+"."+c.Function == function }) {
			continue
		}
		for i, s := range f.Steps {
			isExcused := dropped[&f.Steps[i]] && !s.isAckedFirst()
			if !s.Handled || s.Auxiliary || !s.Role.isEffect() || isExcused {
				continue
			}
			if found = s.IsKept || (s.IsForwarded || s.IsRetried && s.ackOnFailure() == skipped) && !s.isAckedFirst(); !found {
				return false
			}
		}
	}
	return found
}

// stillDropped returns the steps of now whose error a callee of the handler drops in both revisions.
func (ch *Change) stillDropped() map[*Step]bool {
	old, now := ch.old, ch.now
	dropped := map[*Step]bool{}
	isDropped := func(s Step) bool { return s.Unaware > 0 && !s.Auxiliary }
	for i, j := range ch.flows().forward {
		if j < 0 || !slices.ContainsFunc(old[i].Steps, isDropped) {
			continue
		}
		for was, is := range matchSteps(&old[i], &now[j]).forward {
			if is >= 0 && isDropped(old[i].Steps[was]) && isDropped(now[j].Steps[is]) {
				dropped[&now[j].Steps[is]] = true
			}
		}
	}
	return dropped
}

// UnversionedEnd describes a write of the same handler that stores a final state, but not the version that the
// write at pos compares. A late message then passes the guard and undoes it. It returns "" if there is none.
func UnversionedEnd(flows []Flow, pos token.Position) string {
	for _, l := range stepsAt(flows, pos) {
		isState := func(k Condition) bool { return !directionOf(k.Op).orders() && k.Literal != "null" }
		i := slices.IndexFunc(l.step.Conditions, func(k Condition) bool { return directionOf(k.Op).orders() && l.step.sets(k.Column) })
		if i < 0 || slices.ContainsFunc(l.step.Conditions, isState) {
			continue
		}
		version := l.step.Conditions[i].Column
		isShared := func(set string) bool {
			column, _, _ := strings.Cut(set, "=")
			return heuristic.StateColumn.Matches(column) && l.step.sets(column)
		}
		for _, s := range l.flow.Steps {
			isRival := s.Handled && s.Target == l.step.Target && slices.ContainsFunc(s.Sets, isShared)
			if isRival && !s.sets(version) && heuristic.FinalState.Find(s.Stored...).OK() {
				return fmt.Sprintf("another update of %s does not advance %s, so an out-of-order message still undoes it", s.Target, version)
			}
		}
	}
	return ""
}
