package outcome

import "slices"

// This file models a timer that answers in place of a goroutine:
//
//	go func() { result <- send(m) }()
//	time.AfterFunc(timeout, func() { result <- errTimeout })
//	err := <-result
//
// A receive may take any value in the queue. So it suffices to add the values of the timer to those
// that are waiting, and no path needs to tell whether the timer has fired.

// startsTimer reports whether c has t run after a delay, while the subject's own item is at hand.
func (c *call) startsTimer(t task) bool {
	return c.in.Name == "time.AfterFunc" && t.value != nil && c.state.struck && !c.state.isAtOtherItem()
}

// raceWithTimer adds what t may send to each channel that already holds a value.
func (c *call) raceWithTimer(t task) {
	s := c.state
	race := s.race
	s.race = nil // the order of the values does not matter
	defer func() { s.race = race }()

	var channels []*value
	s.inspect(t.value, func(v *value) {
		if v.kind == pointer && s.load(v).kind == queue && len(s.load(v).elems) > 0 {
			channels = append(channels, v)
		}
	})
	if len(channels) == 0 {
		return
	}
	fired, ok := c.by(s.clone()).runTask(t, nil)
	for _, channel := range channels {
		q := s.load(channel)
		elems, isKnown := slices.Clone(q.elems), ok
		for _, after := range fired {
			later := after.load(channel)
			isKnown = isKnown && later.kind == queue
			for _, sent := range later.elems {
				if !slices.ContainsFunc(elems, func(v *value) bool { return v.id == sent.id }) {
					elems = append(elems, sent)
				}
			}
		}
		if isKnown {
			s.store(channel, q.holding(elems))
		} else {
			s.store(channel, newSymbol(c.fresh(), told))
		}
	}
}
