package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// Recoverers returns each function that may send or process rows later, with the queries that select them.
// It covers the relays, forwarders, pollers and sweepers, and the timers that catch up on lost work.
func (p *Index) Recoverers() map[*ir.Func][]Statement {
	all := map[*ir.Func][]Statement{}
	add := func(f *ir.Func, reads ...Statement) { all[f] = append(all[f], reads...) }
	for _, r := range p.Relays() {
		add(r.Func, r.Reads...)
	}
	for _, pollers := range p.pollers() {
		for _, x := range pollers {
			add(x.Func, x.Reads...)
		}
	}
	for _, r := range p.rounds() {
		add(r.call.Func, r.read)
	}
	for _, w := range p.Workers() {
		for _, read := range w.Reads {
			worksOnRows := func(c ir.Call) bool { return p.RunsPerRow(read, c) }
			if p.Forwarders().members[w] || p.maySweep(w) && slices.ContainsFunc(w.Func.CallSites(), worksOnRows) {
				add(w.Func, read)
			}
		}
	}
	return all
}
