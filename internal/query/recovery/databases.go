package recovery

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file finds the rows that are stored in another database than the one that their relay reads.
//
// A database is known by its address: a constant connection string, or the name of the environment variable
// that holds one. A program whose address is not known may use any.

// otherDatabase returns a reason if a run gets to site after it has opened a database, and none that a working launch has opened.
func (g *generatedOutbox) otherDatabase(site ir.Call, working []launch) verdict.Reason {
	if len(g.openings()) < 2 || len(working) == 0 {
		return verdict.Reason{}
	}
	var relayed []string
	for _, l := range working {
		known := len(relayed)
		for _, at := range l.path {
			relayed = append(relayed, g.addressesBefore(at)...)
		}
		if len(relayed) == known {
			return verdict.Reason{}
		}
	}
	type step struct {
		ir.Call
		// hasOther reports whether another database is opened below the call.
		hasOther bool
	}
	isRelayed := func(at step) bool {
		return slices.ContainsFunc(g.addressesBefore(at.Call), func(address string) bool { return slices.Contains(relayed, address) })
	}
	hasOther := func(at step) bool { return at.hasOther || len(g.addressesBefore(at.Call)) > 0 }
	callers := func(at step) (above []step) {
		if isRelayed(at) {
			return nil
		}
		for _, c := range g.Graph().Callers[at.Func] {
			above = append(above, step{c, hasOther(at)})
		}
		return above
	}
	for at := range cfg.Reachable(callers, step{Call: site}) {
		if isMain(at.Func) && g.sharesProgram(at.Func, site.Func) && hasOther(at) && !isRelayed(at) {
			return notRunning("the relay appears to connect to another database than the program that stores the event", at.Node)
		}
	}
	return verdict.Reason{}
}

// addressesBefore returns those of the databases that the function of c may open before that call, also in a helper.
func (ix *Index) addressesBefore(c ir.Call) (addresses []string) {
	for address, opens := range ix.openings() {
		if c.Func.Any(func(n *ir.Node) bool { return opens[n] && n != c.Node && cfg.GraphOf(c.Func).Precedes(n, c.Node) }) {
			addresses = append(addresses, address)
		}
	}
	return addresses
}

// findOpenings returns the calls that open a database, or lead to one that does, by its address.
func (ix *Index) findOpenings() map[string]map[*ir.Node]bool {
	opens := map[string][]ir.Call{}
	for f := range ix.prog.IR.All() {
		for _, open := range poolOpeners(f) {
			for _, address := range addressesOf(f, open) {
				opens[address] = append(opens[address], ir.Call{Func: f, Node: open})
			}
		}
	}
	openings := map[string]map[*ir.Node]bool{}
	for address, calls := range opens {
		openings[address] = ix.leadingTo(calls, ix.runsNow)
	}
	return openings
}

// addressesOf returns the addresses that the arguments of open, a call of f, are computed from.
func addressesOf(f *ir.Func, open *ir.Node) (addresses []string) {
	inputs := func(user *ir.Node) (calls []*ir.Node) {
		for n := range f.Calls() {
			isOption := slices.ContainsFunc(user.Args, func(arg *ir.Value) bool { return arg.HoldsCall(n.ID) })
			if isOption || user.UsesResultOf(n) {
				calls = append(calls, n)
			}
		}
		return calls
	}
	for n := range cfg.Reachable(inputs, open) {
		for _, arg := range n.Args {
			if arg == nil || arg.Kind != ir.ValueConst {
				continue
			}
			readsVariable := n.Static == "os.Getenv" || n.Static == "os.LookupEnv"
			isConnectionString := strings.Contains(arg.Name, "://") || strings.ContainsAny(arg.Name, "=@") // unlike the name of a driver
			if readsVariable || isConnectionString {
				addresses = append(addresses, arg.Name)
			}
		}
	}
	return addresses
}

// poolOpeners returns the calls of f that return a pool which f then uses or returns.
func poolOpeners(f *ir.Func) (openers []*ir.Node) {
	collect := func(v *ir.Value) bool {
		if v.Kind == ir.ValueCall && v.Class == catalog.Pool && f.Node(v.Index) != nil && !slices.Contains(openers, f.Node(v.Index)) {
			openers = append(openers, f.Node(v.Index))
		}
		return false // so that the search goes on
	}
	for n := range f.All() {
		for _, v := range slices.Concat(n.Args, n.Results) {
			v.Contains(collect)
		}
	}
	return openers
}
