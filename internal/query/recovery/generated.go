package recovery

import (
	"cmp"
	"go/token"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/code"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file answers whether a program keeps sending the rows of a generated outbox.
//
// The loops inside such a package prove nothing about its caller, so the search starts at the package's
// entry points and climbs through the user's code. Each call path that it finds is a launch. A row is sent
// if one launch has no flaw (lifetime.go), and its program does not give the relay another pool (pools.go).
// A wired outbox must also be started before the row is stored, and have a client for it (intercept.go).

// An outboxAPI names the functions of a generated package, as "Func" or "Type.Method".
type outboxAPI struct {
	// entries send the rows, and stores add one or begin a transaction for that.
	entries, stores []string
}

// runInOrder is the entry point that a fix uses. Each of its relays sends only the rows of one route.
const runInOrder = "Relay.RunInOrder"

var outboxAPIs = map[ir.OutboxKind]outboxAPI{
	ir.CalledOutbox: {entries: []string{"Relay.Run", runInOrder}, stores: []string{"Enqueue"}},
	ir.WiredOutbox:  {entries: []string{"Start"}, stores: []string{"Do", "WithTx", "Begin", "Enqueue"}},
	ir.MongoOutbox:  {entries: []string{"Outbox.Drain"}, stores: []string{"Outbox.Commit", "Outbox.Add"}},
}

// A generatedOutbox is a generated package with the calls that the program makes into it.
type generatedOutbox struct {
	mailbox
	pkg  string
	kind ir.OutboxKind
	// stores are the calls of the package's store functions in code that a program runs.
	stores []ir.Call
	// entries are the calls of its entry points, whether or not they run.
	entries []ir.Call

	launches memo.Map[ir.Call, launchList] // see launchesOf
	unsent   memo.Map[ir.Call, verdict.Reason]
}

// symbol returns the symbol of a function that outboxAPI names.
func (g *generatedOutbox) symbol(name string) string {
	if typ, method, ok := strings.Cut(name, "."); ok {
		return "(*" + g.pkg + "." + typ + ")." + method
	}
	return g.pkg + "." + name
}

func (ix *Index) findGeneratedOutboxes() (all []*generatedOutbox) {
	for _, pkg := range slices.Sorted(maps.Keys(ix.prog.IR.Outboxes)) {
		g := &generatedOutbox{pkg: pkg, kind: ix.prog.IR.Outboxes[pkg]}
		isInside := func(s Statement) bool { return s.Leaf().Func.Package == pkg }
		i := slices.IndexFunc(ix.Mailboxes(), func(m Mailbox) bool { return m.Table.IsOutbox && slices.ContainsFunc(m.Inserts, isInside) })
		if i < 0 { // the package was edited beyond recognition
			continue
		}
		g.mailbox = mailbox{ix, ix.Mailboxes()[i]}
		g.entries = g.callsOf(outboxAPIs[g.kind].entries)
		g.stores = slices.DeleteFunc(g.callsOf(outboxAPIs[g.kind].stores), func(c ir.Call) bool {
			return c.Func.Package == pkg || c.Func.Synthetic || !ix.runs(c.Func)
		})
		all = append(all, g)
	}
	return all
}

// callsOf returns the calls that run, or are given, one of the named functions of g.
func (g *generatedOutbox) callsOf(names []string) (calls []ir.Call) {
	for _, name := range names {
		symbol := g.symbol(name)
		// The call graph leaves out a callee that a comment or the catalog describes.
		calls = append(calls, g.prog.IR.Select(func(n *ir.Node) bool { return n.Static == symbol })...)
		for _, c := range g.Graph().Callers[g.prog.IR.Funcs[symbol]] {
			if c.Node.Static != symbol {
				calls = append(calls, c)
			}
		}
	}
	return calls
}

// runs reports whether a program of the module may run f.
func (ix *Index) runs(f *ir.Func) bool { return f.Synthetic || ix.IsLinked(f) && ix.IsStarted(f) }

// generatedOutboxOf returns the generated outbox in which path stores a row, or nil, and the last call
// of the user's code on the way. If there is none, that is the first call.
func (ix *Index) generatedOutboxOf(path []ir.Call) (*generatedOutbox, ir.Call) {
	for _, g := range ix.generated() {
		for i, at := range path {
			switch {
			case at.Node.Intercept != nil && at.Node.Intercept.Package == g.pkg:
				return g, at
			case at.Func.Package == g.pkg && slices.ContainsFunc(g.box.Inserts, func(s Statement) bool { return slices.Contains(path, s.Leaf()) }):
				return g, path[max(i-1, 0)]
			}
		}
	}
	return nil, ir.Call{}
}

// Unsent returns a reason if path stores a row in a generated outbox, and no program is shown to keep sending
// such rows.
func (ix *Index) Unsent(path []ir.Call) verdict.Reason {
	g, store := ix.generatedOutboxOf(path)
	var why verdict.Reason
	switch {
	case g == nil:
	case !ix.IsLinked(store.Func):
		why = g.leftToImporter(store)
	case len(g.stores) > 0:
		if !g.isRelayedElsewhere() {
			why = memo.Get(&g.unsent, store, g.findUnsent)
		}
		if store.Node.Intercept != nil && !why.IsValid() {
			why = g.bypassed(path[0])
		}
	}
	if why.Code == verdict.RelayNotRunning {
		why.Symbol = g.box.Table.Name
	}
	return why
}

// leftToImporter returns the reason for a call that stores a row, and that no program of the module contains.
// A wired outbox gets none, since it publishes directly until it is started.
func (g *generatedOutbox) leftToImporter(store ir.Call) verdict.Reason {
	if g.kind == ir.WiredOutbox || store.Func.Package == g.pkg || declaredRole(g.mailbox).IsValid() {
		return verdict.Reason{}
	}
	return notRunning(inLibrary, store.Node)
}

// These are the details of the doubts about a relay that may well be running.
const (
	inLibrary      = "no program of this module has the code, so the one that imports it must start the relay"
	inCallback     = "a library calls the function that starts the relay, which may end before the program does"
	foreignContext = "the context of the relay comes from code that may end it early"
	endedGroup     = "the context of the relay ends when Wait of its errgroup returns, and the program goes on"
	otherPool      = "the program opens several database pools, and the relay may not have that of the transaction"
)

var remedies = map[string]string{
	inLibrary:      "start the relay in each program that imports this package, and check the fix there",
	inCallback:     "start the relay in main, or in the function that then serves",
	foreignContext: "give the relay a context that its caller gets from context.Background, signal.NotifyContext or errgroup.WithContext",
	endedGroup:     "give the relay the context from which that of the errgroup is derived",
	otherPool:      "give the relay the very pool on which the transaction begins, and open each pool with a call of its own",
}

// RemedyFor returns the change that removes a doubt of [Index.Unsent], or "" if the advice of its code does.
func RemedyFor(why verdict.Reason) string {
	if why.Code != verdict.RelayNotRunning {
		return ""
	}
	return remedies[why.Detail]
}

// notRunning returns the reason for a relay that has the given flaw at n.
func notRunning(flaw string, n *ir.Node) verdict.Reason {
	return verdict.RelayNotRunning.With(flaw).At(n.Pos.Start())
}

// findUnsent returns a reason unless a launch without a flaw sends the rows that the call store adds.
func (g *generatedOutbox) findUnsent(store ir.Call) (doubt verdict.Reason) {
	var working []launch
	for _, entry := range g.entriesFor(store) {
		launches := g.launchesOf(entry)
		if launches.isPartial {
			doubt = cmp.Or(doubt, verdict.Reached(limit.RelayLaunches, entry.Func.Name))
		}
		for _, l := range launches.list {
			flaw := l.flaw(store)
			if doubt = cmp.Or(doubt, flaw); !flaw.IsValid() {
				working = append(working, l)
			}
		}
	}
	switch {
	case len(working) > 0:
		return cmp.Or(g.lacksClient(store, working), g.lacksPrefix(store, working))
	case !doubt.IsValid():
		return verdict.RelayNotRunning.With("nothing calls " + g.missingCall(store)).At(g.mainOf(store).Start())
	}
	return doubt
}

// routePrefix starts the type of each row of a fix.
const routePrefix = "outbox-call:"

// lacksPrefix returns a reason if store adds the row of a fix, and no working launch selects rows of its type.
func (g *generatedOutbox) lacksPrefix(store ir.Call, working []launch) verdict.Reason {
	prefixesIn := func(f *ir.Func) (prefixes []string) {
		if f.Code.Packed == "" {
			return nil
		}
		for _, in := range f.Code.Unpack() {
			if in.Op == code.Text && strings.HasPrefix(in.Name, routePrefix) {
				prefixes = append(prefixes, in.Name)
			}
		}
		return prefixes
	}
	types := prefixesIn(store.Func)
	selects := func(at ir.Call) bool {
		return slices.ContainsFunc(prefixesIn(at.Func), func(prefix string) bool { return strings.HasPrefix(types[0], prefix) })
	}
	// Only the starter that the fix has written is known to name its prefix itself.
	maySelect := func(l launch) bool {
		return l.entry().Func.Pos.File != store.Func.Pos.File || slices.ContainsFunc(l.path, selects)
	}
	if len(types) == 0 || slices.ContainsFunc(working, maySelect) {
		return verdict.Reason{}
	}
	return notRunning("the TypePrefix of the relay does not select the type of the row", working[0].entry().Node)
}

// isRelayedElsewhere reports whether the settings, or a relay outside the package, account for the rows.
func (g *generatedOutbox) isRelayedElsewhere() bool {
	isOther := func(r *Relay) bool { return r.Func.Package != g.pkg && !slices.ContainsFunc(r.Reads, g.isGenerated) }
	switch {
	case declaredRole(g.mailbox).IsValid():
		return true
	case g.kind == ir.WiredOutbox && g.prog.IR.Catalog.OutboxTable(g.box.Table.Name): // the fix takes this for a relay too
		return true
	}
	return slices.ContainsFunc(g.StartedRelays(g.box), isOther)
}

func (g *generatedOutbox) isGenerated(s Statement) bool { return s.Leaf().Func.Package == g.pkg }

// entriesFor returns the calls of entry points whose relay would send the row of store. A fix
// writes the functions that store and send the rows of a route into one file.
func (g *generatedOutbox) entriesFor(store ir.Call) []ir.Call {
	own := slices.DeleteFunc(slices.Clone(g.entries), func(c ir.Call) bool {
		return c.Node.Static != g.symbol(runInOrder) || c.Func.Pos.File != store.Func.Pos.File
	})
	if len(own) > 0 {
		return own
	}
	return g.entries
}

// A launchList holds the launches that end in one call of an entry point.
type launchList struct {
	list []launch
	// isPartial reports whether the search has stopped at its limit.
	isPartial bool
}

// launchesOf returns the launches of entry, the shortest first.
func (g *generatedOutbox) launchesOf(entry ir.Call) launchList {
	return memo.Get(&g.launches, entry, func(entry ir.Call) (launches launchList) {
		queue := [][]ir.Call{{entry}}
		for i := 0; i < min(len(queue), limit.RelayLaunches.Max()); i++ {
			path, f := queue[i], queue[i][0].Func
			if !g.runs(f) {
				continue
			}
			if len(g.Graph().Callers[f]) == 0 && mayBeRoot(f) {
				launches.list = append(launches.list, launch{g, path})
			}
			for _, c := range g.Graph().Callers[f] {
				if !paths.OnPath(path, c.Func) {
					queue = append(queue, append([]ir.Call{c}, path...))
				}
			}
		}
		launches.isPartial = len(queue) > limit.RelayLaunches.Max()
		return launches
	})
}

// isCalled reports whether a program may make the call entry.
func (g *generatedOutbox) isCalled(entry ir.Call) bool {
	launches := g.launchesOf(entry)
	return len(launches.list) > 0 || launches.isPartial
}

// mayBeRoot reports whether a run may begin in f, which has no caller. The runtime or a library then calls it.
// Of the wrappers that the compiler adds, only that of a method value shows that the program uses it.
func mayBeRoot(f *ir.Func) bool {
	return !f.Synthetic || strings.HasSuffix(f.Symbol, "$bound") || f.Symbol == f.Package+".init"
}

// starterOf returns the outermost function of the user's that would start the relay for store, but that no program runs, or nil.
func (g *generatedOutbox) starterOf(store ir.Call) (starter *ir.Func) {
	callers := func(c ir.Call) []ir.Call { return g.Graph().Callers[c.Func] }
	for c := range cfg.Reachable(callers, g.entriesFor(store)...) {
		if f := c.Func; !f.Synthetic && f.Package != g.pkg && !g.runs(f) && len(g.Graph().Callers[f]) == 0 {
			return g.prog.IR.Outermost(f)
		}
	}
	return nil
}

// missingCall names what a program must call to start the relay for store.
func (g *generatedOutbox) missingCall(store ir.Call) string {
	if starter := g.starterOf(store); starter != nil {
		return starter.Name + ", which would call " + g.entriesFor(store)[0].Node.Text
	}
	return g.entryName()
}

// entryName names the usual entry point of g.
func (g *generatedOutbox) entryName() string {
	name := path.Base(g.pkg)
	switch {
	case g.kind == ir.WiredOutbox:
		return name + ".Start"
	case g.kind == ir.MongoOutbox:
		return "the outbox's Drain"
	case g.prog.IR.Funcs[g.symbol("Relay.Run")] == nil:
		return name + ".NewRelay(...).RunInOrder"
	}
	return name + ".NewRelay(...).Run"
}

// mainOf returns the position of the first main function whose program has the call store.
func (g *generatedOutbox) mainOf(store ir.Call) ir.Position {
	for f := range g.prog.IR.All() {
		if isMain(f) && g.sharesProgram(f, store.Func) {
			return f.Pos
		}
	}
	return ir.Position{}
}

// sharesProgram reports whether some program contains both functions.
func (ix *Index) sharesProgram(f, g *ir.Func) bool {
	return ix.prog.Calls.BinariesOf(f.Package).Intersects(ix.prog.Calls.BinariesOf(g.Package))
}

// An UnstartedRelay is a relay of a generated outbox that no program starts, although events wait for it.
type UnstartedRelay struct {
	Kind ir.OutboxKind
	// Call names the function that would start it, and Missing says the same as a phrase after "nothing calls".
	Call, Missing string
	// Stores are the calls of the user's code that store its events.
	Stores []ir.Call
	// Starter is the position of that function if it is the user's, and Main that of a program that should call it.
	Starter, Main ir.Position
}

// UnstartedRelays returns the relays that m lacks, if it is a generated outbox.
func (ix *Index) UnstartedRelays(m Mailbox) (unstarted []UnstartedRelay) {
	for _, g := range ix.generated() {
		if !slices.ContainsFunc(m.Inserts, g.isGenerated) || !g.box.Table.Is(m.Table) {
			continue
		}
		stores := slices.DeleteFunc(slices.Clone(g.stores), g.mayBeSent)
		if len(stores) == 0 || g.isRelayedElsewhere() || g.mayBeRelayedUnseen() {
			continue
		}
		for _, ofRelay := range slicex.Group(stores, g.starterOf) {
			u := UnstartedRelay{Kind: g.kind, Call: g.entryName(), Missing: g.missingCall(ofRelay[0]), Stores: ofRelay, Main: g.mainOf(ofRelay[0])}
			if starter := g.starterOf(ofRelay[0]); starter != nil {
				if g.isForImporters(starter) { // [Index.Unsent] has a doubt
					continue
				}
				u.Call, u.Starter = starter.Name, starter.Pos
			}
			unstarted = append(unstarted, u)
		}
	}
	return unstarted
}

// isForImporters reports whether f is exported for other modules by a library, whose own programs are only tools.
func (ix *Index) isForImporters(f *ir.Func) bool {
	for main := range ix.prog.IR.All() {
		if isMain(main) && main.Any(func(n *ir.Node) bool { return ix.activity().serves[n] }) {
			return false
		}
	}
	name := f.Symbol[strings.LastIndexByte(f.Symbol, '.')+1:]
	return token.IsExported(name) && !slices.Contains(strings.Split(f.Package, "/"), "internal") && !ix.IsLinked(f)
}

// mayBeSent reports whether something calls an entry point for the rows of store, or store adds none.
func (g *generatedOutbox) mayBeSent(store ir.Call) bool {
	isWrapped := func(n *ir.Node) bool { return n.Intercept != nil && n.Intercept.Package == g.pkg }
	// A library may call a method of a value that it is given.
	isExposed := func(name string) bool {
		entry := g.prog.IR.Funcs[g.symbol(name)]
		return entry != nil && entry.Method && g.IsStarted(entry) && len(g.callsOf([]string{name})) == 0
	}
	switch {
	case slices.ContainsFunc(g.entriesFor(store), g.isCalled):
		return true
	case g.kind == ir.WiredOutbox && store.Node.Static != g.symbol("Enqueue"):
		return len(g.prog.IR.Select(isWrapped)) == 0
	}
	return len(g.entries) == 0 && slices.ContainsFunc(outboxAPIs[g.kind].entries, isExposed)
}

// mayBeRelayedUnseen reports whether code that is no known relay may send the rows.
func (g *generatedOutbox) mayBeRelayedUnseen() bool {
	takesRows := func(s Statement) bool {
		return s.Changes() && !s.Inserts() && !isUpkeep(s) && !g.isGenerated(s) && g.runsOutsideRelays(s)
	}
	return len(g.StatementsOn(g.box.Table, takesRows)) > 0 || g.relayedInOtherFile(g.pkg).IsValid()
}
