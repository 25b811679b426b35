package outcome

import "cmp"

// This file models groups of goroutines, such as errgroup.Group and sync.WaitGroup:
//
//	group.Go(func() error { return save(o) })
//	err := group.Wait()
//
// A goroutine is evaluated to its end where it is started. Its results are stored under names that are
// derived from the identity of the group, and Wait reads them from there. The goroutine of the subject
// is assumed to belong to any group that the code waits for.

// groupError returns the place in which a group of goroutines holds its first error.
func groupError(group *value) *value { return newSymbol(group.id.named("error"), 0) }

// groupResults is like groupError for a digest of all that the goroutines return.
func groupResults(group *value) *value { return newSymbol(group.id.named("results"), 0) }

// groupContext names the object through which a group cancels its context.
func groupContext(group *value) hash { return group.id.named("context") }

// groupChange names the fact that records which goroutine last called Add or Done on a group before
// the subject was called. Its value is the goroutineDepth of that call.
func groupChange(group *value) hash { return group.id.named("change") }

// failGroup records that a goroutine of a group has returned err. From the subject on, that also cancels
// the context of the group, which can thus carry the outcome before Wait is called.
func (s *state) failGroup(group, err *value) {
	// Either of two errors may be the first.
	if other := s.stored(groupError(group).id); other != nil && other.isSet() == yes && other.id != err.id {
		err = derive(0, other, err)
		err.nonzero = true
	}
	s.store(groupError(group), err)
	if cause := cmp.Or(s.stored(groupContext(group)), zero); s.struck && cause.isSet() != yes { // the first cause stays
		s.alloc(groupContext(group), err)
	}
}

// waitForGroup executes group.Wait(). It cancels the context of the group, and returns what the
// goroutines have stored.
func (c *call) waitForGroup() *value {
	s, group := c.state, c.receiver()
	// Wait ends the race with the goroutine of the subject, unless that goroutine changes the counter
	// before its work. Wait may then return too early:
	//
	//	go func() { wg.Add(1); defer wg.Done(); save(o) }()
	if depth := s.fact(groupChange(group)); depth == nil || int(depth.lo) <= c.goroutineDepth() {
		s.race = nil
	}
	err := s.stored(groupError(group).id)
	s.alloc(groupContext(group), cmp.Or(err, errCanceled))
	results := cmp.Or(s.stored(groupResults(group).id), zero)
	return c.withError(derive(c.fresh(), results), cmp.Or(err, zero))
}
