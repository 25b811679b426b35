package protection

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds the keys that now come from another field, and those that no longer agree with each other.

const (
	harmReordered = "messages about one entity may be reordered"
	harmSkipped   = "a new message is taken for a duplicate"
)

func nameOf(o valueflow.Origin) string { return heuristic.Unqualified(o.Path) }

// describeOrigin names a column with its table, and a field with the fields around it.
func describeOrigin(o valueflow.Origin) string {
	switch {
	case o.IsStored && o.Table != "":
		return o.Table + "." + nameOf(o)
	case o.IsStored:
		return "the stored " + nameOf(o)
	}
	if body, field, isNested := strings.Cut(o.Path, "."); isNested && catalog.BodyFields.Has(body) { // it was decoded from there
		return field
	}
	return o.Path
}

// mayBeSame reports whether two origins may hold the same value, as order.ID, OrderID and orders.id do.
func mayBeSame(a, b valueflow.Origin) bool {
	x, y := normalize(a.Path), normalize(b.Path)
	endsWith := func(o valueflow.Origin, name string) bool {
		return strings.HasSuffix(heuristic.Normalize(strings.ReplaceAll(o.Path, ".", "")), name)
	}
	switch {
	case x == y:
		return true
	case a.IsStored != b.IsStored, a.Table != b.Table: // a row was looked up by the other value
		return strings.HasSuffix(x, y) || strings.HasSuffix(y, x)
	}
	return len(x) > len(y) && endsWith(b, x) || len(y) > len(x) && endsWith(a, y)
}

// without returns the fields of k that other lacks.
func (k Key) without(other Key) []valueflow.Origin {
	return slices.DeleteFunc(slices.Clone(k.Fields), func(a valueflow.Origin) bool {
		return slices.ContainsFunc(other.Fields, func(b valueflow.Origin) bool { return mayBeSame(a, b) })
	})
}

// hasTypeBeyond reports whether the code of k uses a type that the code of other does not.
func (k Key) hasTypeBeyond(other Key) bool {
	return slices.ContainsFunc(k.Types, func(name string) bool { return !slices.Contains(other.Types, name) })
}

// isPosition reports whether a field differs between two copies of one message.
func isPosition(o valueflow.Origin) bool {
	if o.IsStored || o.InBody {
		return false
	}
	parts := strings.Split(o.Path, ".")
	lastTwo := strings.Join(parts[max(0, len(parts)-2):], ".")
	return catalog.PositionFields.Has(nameOf(o)) || catalog.PositionFields.Has(lastTwo) || catalog.AttemptFields.Has(nameOf(o))
}

func isMessageID(o valueflow.Origin) bool { return heuristic.UniqueMessageField.Matches(o.Path) }

func isIdentity(o valueflow.Origin) bool { return namesIdentity(nameOf(o)) }

// renamesColumn reports whether a key has lost a column that has left its table, and gained one that is new there.
func renamesColumn(was, is Key) bool {
	isOnlyIn := func(k, other Key) func(valueflow.Origin) bool {
		return func(o valueflow.Origin) bool {
			return slices.Contains(k.Columns, o) && len(other.Columns) > 0 && !slices.Contains(other.Columns, o)
		}
	}
	return slices.ContainsFunc(was.without(is), isOnlyIn(was, is)) && slices.ContainsFunc(is.without(was), isOnlyIn(is, was))
}

// changeOfKey returns a loss that says how a key has changed, given the fields that it has lost and gained.
func changeOfKey(what string, was, is Key, lost, gained []valueflow.Origin) Loss {
	list := func(fields []valueflow.Origin) string {
		names := slices.Compact(slicex.Map(fields, describeOrigin))
		return strings.Join(names[:min(len(names), 2)], " and ")
	}
	l := Loss{Before: fmt.Sprintf("%s came from %s", what, list(was.Fields)), Related: is.Via}
	newTypes := slices.DeleteFunc(slices.Concat(is.Types, is.Results), func(name string) bool {
		return slices.Contains(was.Types, name) || slices.Contains(was.Results, name)
	})
	for _, from := range lost {
		for _, to := range gained {
			l.Moves = append(l.Moves, Move{nameOf(from), strings.Split(to.Path, "."), newTypes})
		}
	}
	switch {
	case len(lost) == 0:
		l.After = "it includes " + list(gained)
	case len(gained) > 0:
		l.Before, l.After, l.Clue = fmt.Sprintf("%s came from %s", what, list(lost)), "it comes from "+list(gained), nameOf(lost[0])
		l.IsNote = is.hasTypeBeyond(was) && was.hasTypeBeyond(is) // one type has replaced another, and may name the same value differently
	default:
		l.After, l.Clue = "it lacks "+list(lost), nameOf(lost[0])
	}
	return l
}

// compareIdentity reports a claim or insert that recognizes a duplicate by other fields.
func (c *comparison) compareIdentity(step, successor *Step) {
	was, is := step.Identity, successor.Identity
	if len(was.Fields) == 0 || len(is.Fields) == 0 || slices.ContainsFunc(was.Fields, isPosition) || c.gainsClaim() {
		return
	}
	lost, gained := was.without(is), is.without(was)
	l := changeOfKey("the key of "+successor.String(), was, is, lost, gained)
	l.Rule, l.Harm = rulename.MissingInbox, harmRepeated
	switch {
	case slices.ContainsFunc(gained, isPosition) && len(lost) > 0: // compareDedupeKeys judges a further part
	case slices.ContainsFunc(gained, isIdentity) && !slices.ContainsFunc(was.Fields, isIdentity): // a better key
		return
	case renamesColumn(was, is):
		return
	case len(lost) == 0, is.IsPartial && (!was.IsPartial || len(gained) == 0): // the old field may be among those that were not traced
		return
	case len(gained) > 0:
		l.Harm = "duplicates pass, or new messages are skipped"
	case was.HasFallback, slices.ContainsFunc(is.Fields, isMessageID): // what is left may identify the message
		return
	default:
		l.Harm = harmSkipped
	}
	c.report(successor, l)
}

// comparePartition reports a message whose partition now depends on other fields.
func (c *comparison) comparePartition(step, successor *Step) {
	was, is := step.Partition, successor.Partition
	isPerMessage := func(o valueflow.Origin) bool {
		isRowID := o.IsStored && heuristic.PrimaryKeyColumn.Matches(o.Path) && step.relays()
		return isMessageID(o) || isRowID
	}
	splitsEntity := func(o valueflow.Origin) bool { return isPerMessage(o) || heuristic.MessageTypeName.Matches(nameOf(o)) }
	if step.Target != successor.Target { // it is another message
		return
	}
	if c.gains(func(s *Step) bool { return s.Target == step.Target && s.Partition.agrees(was) }) { // that may be the old message
		return
	}
	if len(was.Fields) == 0 || was.IsGenerated || slices.ContainsFunc(was.Fields, splitsEntity) { // it kept no order
		return
	}
	lost, gained := was.without(is), is.without(was)
	l := changeOfKey("the partition key of "+successor.String(), was, is, lost, gained)
	l.Rule, l.Harm = rulename.AssignState, harmReordered
	switch {
	case is.IsPartial && len(lost) > 0, renamesColumn(was, is):
		return
	case is.IsGenerated && (len(is.Fields) == 0 || !is.HasFallback && len(lost) == len(was.Fields)):
		l.After = "it is generated"
	case len(gained) == 0: // a key with fewer parts keeps more messages together, and publishunkeyed reports a missing one
		return
	case len(lost) > 0:
	case is.HasFallback, !slices.ContainsFunc(gained, splitsEntity): // such as the tenant of the entity
		return
	default: // the further fields may only share a map with the key
		l.IsNote = true
	}
	c.report(successor, l)
}

// agrees reports whether two keys are known to be equal, and differs whether they are known not to be.
func (k Key) agrees(other Key) bool {
	if len(k.Fields)+len(other.Fields) == 0 {
		return len(k.Consts) > 0 && slices.Equal(k.Consts, other.Consts)
	}
	return len(k.without(other)) == 0 && len(other.without(k)) == 0
}

func (k Key) differs(other Key) bool {
	isShared := func(c string) bool { return slices.Contains(other.Consts, c) }
	switch {
	case k.IsPartial, other.IsPartial, k.HasFallback, other.HasFallback:
		return false
	case len(k.Fields)+len(other.Fields) == 0:
		return len(k.Consts) > 0 && len(other.Consts) > 0 && !slices.ContainsFunc(k.Consts, isShared)
	}
	return len(k.Fields) > 0 && len(other.Fields) > 0 && !k.agrees(other)
}

// finds reports whether the lookup s is known to find the row of an insert.
func (s *Step) finds(insert *Step) bool {
	return insert.Verb == verbInsert && insert.Target == s.Target && !slices.ContainsFunc(s.Record, func(k ColumnKey) bool {
		stored, _ := insert.recordOf(k.Column)
		return !k.agrees(stored)
	})
}

// compareLookup reports a lookup that found the row which its handler inserts, and may now miss it.
func (c *comparison) compareLookup(was, is *Step) {
	if was.Role != read || len(was.Record) == 0 || c.gainsClaim() {
		return
	}
	insert := c.remaining(was.finds)
	if insert == nil {
		return
	}
	l := Loss{
		Rule: rulename.MissingInbox, Before: fmt.Sprintf("%s found the handler's own record", is),
		Harm: harmRepeated, Related: c.now.callsOf(insert),
	}
	if is.Window != "" && was.Window == "" {
		l.After, l.Clue = "it needs a recent "+is.Window, is.Window
		c.report(is, l)
		return
	}
	if slices.ContainsFunc(c.now.Steps, func(s Step) bool { return is.finds(&s) }) {
		return
	}
	for _, k := range is.Record {
		if stored, _ := insert.recordOf(k.Column); k.differs(stored) {
			l.After, l.Related = "the two differ in "+k.Name, slices.Concat(l.Related, k.Via, stored.Via)
			c.report(is, l)
			return
		}
	}
}

// A scoped is a claim of a handler in both revisions.
type scoped struct{ was, is located }

func (s scoped) isEdited() bool {
	return !slices.Equal(s.was.step.Identity.Consts, s.is.step.Identity.Consts)
}

// claims returns the claims whose old key has a constant. It returns nil if no such constant has changed.
func (ch *Change) claims() (claims []scoped) {
	isScoped := func(s *Step) bool { return s.Handled && len(s.Identity.Consts) > 0 }
	scopes := func(flows []Flow) (list []string) {
		for _, l := range find(flows, isScoped) {
			list = append(list, strings.Join(l.step.Identity.Consts, " "))
		}
		return sorted(list)
	}
	if slices.Equal(scopes(ch.old), scopes(ch.now)) {
		return nil
	}
	for i, j := range ch.flows().forward {
		if j < 0 || len(find(ch.old[i:i+1], isScoped)) == 0 {
			continue
		}
		old, now := &ch.old[i], &ch.now[j]
		for k, successor := range matchSteps(old, now).forward {
			if successor >= 0 && isScoped(&old.Steps[k]) {
				claims = append(claims, scoped{located{old, &old.Steps[k]}, located{now, &now.Steps[successor]}})
			}
		}
	}
	return claims
}

// sharedScopes returns a loss for each claim that a constant kept apart from that of another handler, and no longer does:
//
//	INSERT INTO inbox (consumer, message_id) VALUES ('meters', $1) // was 'bills'
func sharedScopes(claims []scoped) (losses []Loss) {
	for i, a := range claims {
		for j, b := range claims {
			if i == j || !a.isEdited() || !a.was.isApartFrom(b.was) || !a.is.sharesScope(b.is) {
				continue
			}
			// Handlers may give up their scopes together if they get different events.
			mayDiffer := a.is.step.Topics == nil || b.is.step.Topics == nil
			losses = append(losses, Loss{
				Rule: rulename.CheckThenAct, Subject: a.is.step.String(), Path: a.is.calls(), Related: a.is.step.Identity.Via,
				Before: fmt.Sprintf("%s had a scope of its own", a.is.step), After: "another handler shares it",
				Harm: "one of them skips each message", Clue: a.was.step.Identity.Consts[0],
				IsNote: mayDiffer && b.isEdited(),
			})
			break
		}
	}
	return losses
}

// isApartFrom reports whether the keys of two claims in one store differ by a constant.
func (l located) isApartFrom(other located) bool {
	a, b := l.step.Identity.Consts, other.step.Identity.Consts
	return l.step.String() == other.step.String() && len(a) > 0 && len(b) > 0 && !slices.Equal(a, b)
}

// sharesScope reports whether two claims may be given the same message, and then have the same key.
func (l located) sharesScope(other located) bool {
	a, b := l.step, other.step
	isShared := func(topic string) bool { return slices.Contains(b.Topics, topic) }
	switch {
	case a.String() != b.String(), a.Handler == b.Handler, a.Identity.IsPartial, b.Identity.IsPartial:
		return false
	case a.Topics != nil && b.Topics != nil && !slices.ContainsFunc(a.Topics, isShared):
		return false
	}
	return len(a.Identity.Fields) > 0 && a.Identity.agrees(b.Identity) && slices.Equal(a.Identity.Consts, b.Identity.Consts)
}
