package protection

import (
	"fmt"
	"math/bits"
	"slices"

	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds the keys that a duplicate no longer shares with the first delivery or request; see dedupekeys.go.

// String names the first member of v.
func (v variation) String() string {
	return [...]string{
		"a random value or the time", "the host or process", "the client's address", "the delivery attempt", "the message's position",
	}[bits.TrailingZeros8(uint8(v))]
}

// compareDedupeKeys reports a key that has gained a part which differs between attempts or instances.
func (c *comparison) compareDedupeKeys() {
	if c.old.Entry != c.now.Entry || c.gainsClaim() { // see compareStep
		return
	}
	gone, added := slices.Clone(c.old.DedupeKeys), []DedupeKey(nil)
	for _, is := range c.now.DedupeKeys {
		if i := slices.IndexFunc(gone, is.isLike); i >= 0 {
			gone = slices.Delete(gone, i, i+1)
		} else {
			added = append(added, is)
		}
	}
	for _, was := range gone {
		isSuccessor := func(is DedupeKey) bool { return is.replaces(was) && is.Varies&^was.Varies != 0 }
		i := slices.IndexFunc(added, isSuccessor)
		switch {
		case i < 0, was.Purpose == anyPurpose:
		case was.Varies&byGeneration != 0 && was.Fallbacks == 0: // it has never recognized a duplicate
		case slices.ContainsFunc(c.now.DedupeKeys, func(other DedupeKey) bool { return other.backsUp(added[i], was) }):
		default:
			c.reportVariation(was, added[i])
		}
	}
}

func (c *comparison) reportVariation(was, is DedupeKey) {
	isReported := func(l Loss) bool {
		return !l.IsNote && l.Rule == rulename.MissingInbox && slices.Equal(l.Path, is.Path)
	}
	if slices.ContainsFunc(c.losses, isReported) {
		return
	}
	gained := is.Varies &^ was.Varies
	l := Loss{
		Rule: rulename.MissingInbox, Subject: is.Subject, Path: is.Path, Related: is.Via,
		Before: fmt.Sprintf("%s had a stable key", is.Subject), After: "it includes " + gained.String(), Harm: "duplicates pass",
	}
	if is.Access != "" {
		l.Before = fmt.Sprintf("%s by %s had a stable key", is.Subject, is.Access)
	}
	mayNameMessage := func(o valueflow.Origin) bool {
		return namesIdentity(nameOf(o)) || heuristic.PrimaryKeyColumn.Matches(nameOf(o))
	}
	switch {
	case is.Fallbacks > was.Fallbacks: // the new part may only stand in for an invalid key
		l.IsNote = true
	case was.Purpose == claimsRequest && gained&^(byGeneration|byConnection) == 0: // it may now be allowed once a day, or for each address
		l.IsNote = true
	case was.Purpose == keepsFirstRow && gained == byGeneration: // there may now be a row for each day
		l.IsNote = len(was.without(is.Key)) == 0
	case gained == byPosition && len(was.without(is.Key)) == 0: // the producer may number the events of an entity by such a field
		l.IsNote = !slices.ContainsFunc(was.Fields, mayNameMessage)
	}
	c.losses = append(c.losses, l)
}

// isLike reports whether k is what was has been, as far as a duplicate is concerned.
func (k DedupeKey) isLike(was DedupeKey) bool {
	return k.Store == was.Store && k.Subject == was.Subject && k.Varies == was.Varies && len(k.without(was.Key))+len(was.without(k.Key)) == 0
}

// replaces reports whether k serves the same operation as a key that is gone.
func (k DedupeKey) replaces(was DedupeKey) bool {
	hasItsFields := len(was.Fields) > 0 && len(was.without(k.Key)) == 0
	isInPlace := k.Path[len(k.Path)-1].sharesFunc(was.Path[len(was.Path)-1])
	return k.Store == was.Store && k.Subject == was.Subject && (hasItsFields || isInPlace)
}

// backsUp reports whether k, a unique key, still stops the duplicates that is lets pass, and that was did not.
// That may be another key of the same insert, or the inbox behind a shortcut in Redis or in memory, or around an insert.
func (k DedupeKey) backsUp(is, was DedupeKey) bool {
	isBehind := is.Store != inTable || slices.Equal(k.Path, is.Path) || was.Purpose == keepsFirstRow && k.Purpose == dedupes
	return k.Store == inTable && k.Purpose >= min(was.Purpose, keepsFirstRow) && k.Varies&^was.Varies == 0 && isBehind
}
