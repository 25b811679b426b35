package protection

import (
	"go/token"
	"slices"
	"sync"
)

// LostAlready reports whether a failure below the call at pos has lost its message in the
// old revision too, and no other is handled worse now. A rule may have passed over it, as it does for a discarded error:
//
//	_ = park(m); m.Ack()                                       // before
//	if err := park(m); err != nil { log.Print(err) }; m.Ack()  // after, and no worse
func (ch *Change) LostAlready(pos token.Position) (found bool) {
	old, now := ch.old, ch.now
	isAt := func(c Call) bool { return c.IsOnLine(pos) }
	for j := range now {
		f, i := &now[j], ch.flows().backward[j]
		steps := sync.OnceValue(func() matching { return matchSteps(&old[i], f) })
		for k := range f.Steps {
			switch s := &f.Steps[k]; {
			case !s.Handled, !slices.ContainsFunc(f.callsOf(s), isAt):
			case i < 0, steps().backward[k] < 0: // the handler or the step is new
				return false
			case old[i].Entry != f.Entry && hasEntry(now, old[i].Entry): // it only resembles a handler that is still there
				return false
			case old[i].Steps[steps().backward[k]].InOutage == alwaysLost:
				found = true
			case s.InOutage.isWorseThan(old[i].Steps[steps().backward[k]].InOutage):
				return false
			}
		}
	}
	return found
}

func hasEntry(flows []Flow, entry string) bool {
	return slices.ContainsFunc(flows, func(f Flow) bool { return f.Entry == entry })
}
