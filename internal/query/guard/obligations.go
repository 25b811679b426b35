package guard

import (
	"fmt"
	"iter"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file verifies a claim in a table against its obligations:
//
//  1. the key is the same in each delivery,
//  2. a unique key or a condition admits only one of them,
//  3. the outcome is tested, so that the first delivery does the work and a duplicate does not, and
//  4. the claim and the work share one transaction.

// A Claim is an insert or a conditional update, on one call chain, that may take effect only for
// the first delivery of a message.
type Claim struct {
	Chain  *paths.Chain
	Effect *ir.Effect
	// IsInbox reports whether the row has no other purpose than to record the message.
	IsInbox bool
	// alwaysSucceeds reports whether a duplicate gets the same result as the first delivery.
	alwaysSucceeds bool
	key            func() store.KeyState
	lost           []*lostClaim // by level; see lostAt
}

// A Defect is the way in which a claim fails to stop a duplicate.
type Defect uint8

// The defects, in the order of the obligations.
const (
	NoDefect Defect = iota
	UnstableKey
	NoUniqueKey
	AlwaysSucceeds
	Unheeded
	Reversed
)

// Describe returns a clause that says what is wrong with c. It returns "" for NoDefect.
func (c *Claim) Describe(d Defect) string {
	table := tableOf(c.Effect)
	switch d {
	case UnstableKey:
		return fmt.Sprintf("the key in %s is new in each delivery", table)
	case NoUniqueKey:
		return fmt.Sprintf("%s has no unique key for the message", table)
	case AlwaysSucceeds:
		return fmt.Sprintf("the upsert into %s affects a row in each delivery", table)
	case Unheeded:
		return fmt.Sprintf("the write to %s does not stop a duplicate", table)
	case Reversed:
		return fmt.Sprintf("the test of the claim in %s is reversed", table)
	}
	return ""
}

// KeyDefect returns the defect that c has whatever work follows it.
func (c *Claim) KeyDefect() Defect {
	if c.alwaysSucceeds {
		return AlwaysSucceeds
	}
	switch c.key() {
	case store.KeyUnstable:
		return UnstableKey
	case store.KeyAbsent:
		return NoUniqueKey
	}
	return NoDefect
}

// HasUntracedKey reports whether a part of the key of c may differ between two deliveries: it is
// not traced, or combines the message with a new value. A column for the name of the consumer
// is taken to be configured. The key of an inbox must also appear to identify the message.
func (fd *claimFinder) HasUntracedKey(c *Claim) bool {
	values := attemptResolver{c.Chain, fd.code}
	if c.IsInbox && !store.MayNameMessage(c.Effect, values) { // a constant, or a value of a context
		return true
	}
	isUnfit := func(key []ir.FieldLineage) bool { return fd.isUnfitKey(c, key) }
	if c.IsInbox && slices.ContainsFunc(fd.prog.Store.KeyValues(c.Effect), isUnfit) {
		return true
	}
	if c.key() != store.KeyUntraced {
		return false
	}
	e := *c.Effect
	if e.Statement != nil {
		e.Statement = new(*e.Statement)
		e.Statement.Set = slices.Clone(e.Statement.Set)
		for i, column := range e.Statement.Set {
			isNew := c.Chain.Sources(e.LineageOf(column)).Has(ir.FromNondeterministic)
			if heuristic.ConsumerColumn.Matches(column.Name) && !isNew {
				e.Statement.Set[i].From = sqltext.FromLiteral
			}
		}
	}
	mayDiffer := func(value *ir.Lineage) bool {
		from := values.Sources(value)
		return from.Has(ir.FromUnknown) || from.Has(ir.FromMessage|ir.FromNondeterministic)
	}
	return fd.prog.Store.KeyOf(&e, values) == store.KeyUntraced && slices.ContainsFunc(e.Data.All(), mayDiffer)
}

// isUnfitKey reports whether a unique key of the inbox c may be the same for different messages, of which
// all but the first are lost, or includes a total that the first delivery changes.
func (fd *claimFinder) isUnfitKey(c *Claim, key []ir.FieldLineage) bool {
	increments := fd.stepsWith(c.Chain, fd.indexed(otherIncrementSteps.onTableOf(c.Effect), func(x Access) bool {
		return x.Effect != nil && !x.seemsToHaveTableOf(c.Effect) && len(store.IncrementedColumns(x.Effect)) > 0
	}))
	key = slices.DeleteFunc(key, func(part ir.FieldLineage) bool { return c.Chain.Sources(part.Of) == ir.FromConst })
	isShared := true
	for _, part := range key {
		value := operand{c.Chain.Path, part.Of}
		fields := fd.fieldsOf(value)
		mayIdentify := func(field string) bool { return !heuristic.SharedMessageField.Matches(field) }
		isShared = isShared && len(fields) > 0 && !slices.ContainsFunc(fields, mayIdentify)

		// All messages about an account have its ID, as in event_id = e.AccountID.
		standsForID := len(key) == 1 && len(fields) == 1 && heuristic.MessageIDColumn.Matches(part.Name) &&
			!heuristic.MessageIDColumn.Matches(fields[0]) && !heuristic.PrimaryKeyColumn.Matches(fields[0])
		selectsRow := func(column rowColumn) bool { return slices.Equal(fd.fieldsOf(column.operand), fields) }
		for _, s := range increments {
			totals := store.IncrementedColumns(s.effect())
			isTotal := func(r valueflow.Read) bool { return slices.Contains(totals, r.Field) }
			namesRow := standsForID && slices.ContainsFunc(s.row(), selectsRow)
			if namesRow || slices.ContainsFunc(c.Chain.Reads(part.Of), isTotal) {
				return true
			}
		}
	}
	return isShared
}

// IsDeliberate reports whether the statement shows that its author expects duplicates. A plain
// insert of business data does not.
func (c *Claim) IsDeliberate() bool { return c.IsInbox || !isPlainInsert(c.Effect) }

func isPlainInsert(e *ir.Effect) bool {
	return e.Op == catalog.Insert && !IsClaimingInsert(e) && !handlesConflict(e)
}

// handlesConflict reports whether the insert e says what to do with an existing row, and so
// does not fail for one.
func handlesConflict(e *ir.Effect) bool {
	return e.Data.OnConflict || e.Statement != nil && e.Statement.Conflict != sqltext.ConflictNone
}

// A Protection is what a claim does for one effect of the same delivery.
type Protection struct {
	*Claim
	// At and Work are the calls of one function that lead to the claim and to the effect.
	At, Work ir.Call
	// Precedes reports whether the claim comes first.
	Precedes bool
	// Sharing says whether the claim and the effect commit together.
	Sharing paths.Sharing

	fd       *claimFinder
	toEffect *paths.Chain
}

// Outcome returns Unheeded, Reversed or NoDefect. Like Stops, it may have to evaluate the code, so
// test the other properties first.
func (p Protection) Outcome() Defect {
	switch lost, work := p.lostClaim(), onward(p.Work, p.toEffect); {
	case lost.by&byAbort != 0 && p.Sharing != paths.Apart, lost.reactionTo(work...) != proceeds:
		return NoDefect
	case lost.isRequiredFor(work...):
		return Reversed
	}
	return Unheeded
}

// Stops reports whether a delivery that loses the claim is known to skip or undo the effect.
func (p Protection) Stops() bool {
	return p.lostClaim().reactionTo(onward(p.Work, p.toEffect)...) == stops
}

func (p Protection) lostClaim() *lostClaim {
	return p.fd.lostAt(p.Claim, slices.Index(p.Chain.Path, p.At))
}

// Defect returns the first reason why p does not stop a duplicate.
func (p Protection) Defect() Defect {
	if d := p.KeyDefect(); d != NoDefect {
		return d
	}
	return p.Outcome()
}

// A claimIndex holds the claims that handlers make.
type claimIndex struct {
	all    []*Claim
	byCall map[*ir.Node][]*Claim // under each call of their chains
}

// Claims returns the claims that handlers make in tables.
func (fd *claimFinder) Claims() []*Claim { return fd.claimIndex().all }

func (fd *claimFinder) indexClaims() claimIndex {
	index := claimIndex{byCall: map[*ir.Node][]*Claim{}}
	fd.EachWrite(func(f *ir.Func, n *ir.Node, e *ir.Effect) {
		if len(n.Effects) > 1 { // the outcome of a WITH query may be that of another part
			return
		}
		for _, chain := range fd.To(f, n) {
			if c := fd.newClaim(&chain, e); c != nil {
				index.all = append(index.all, c)
				for _, at := range chain.Path {
					index.byCall[at.Node] = append(index.byCall[at.Node], c)
				}
			}
		}
	})
	return index
}

// newClaim returns the claim that e makes at the end of chain, or nil.
func (fd *claimFinder) newClaim(chain *paths.Chain, e *ir.Effect) *Claim {
	effects, _, data := chain.Statements(e)
	if len(effects) != 1 || AtomicClaim(chain.Path).IsValid() {
		return nil
	}
	leaf := chain.Path[len(chain.Path)-1]
	switch e = &effects[0]; {
	case e.Kind != catalog.Write, e.Incomplete, e.Annotated && !fd.prog.IR.Whole:
		return nil
	case e.ByName && e.Statement == nil, e.Inferred && !e.ByName, e.Data.Request.IsPartiQL: // its keys are not known
		return nil
	case isPlainInsert(e), IsClaimingInsert(e), fd.isClaimingUpsert(leaf, e), fd.hidesDuplicate(leaf.Func, e) && fd.expectsNoRow(chain, e):
		key := sync.OnceValue(func() store.KeyState { return fd.keyOf(chain, e, attemptResolver{data, fd.code}) })
		// Code that asks whether a message is new keeps an inbox, whatever else the row holds.
		asksIfNew := IsClaimingInsert(e) && !leaf.Node.ResultsIgnored && fd.checks.IsKeyedByMessage(e)
		return &Claim{Chain: chain, Effect: e, IsInbox: asksIfNew || fd.isInboxRow(e), alwaysSucceeds: fd.hidesDuplicate(leaf.Func, e), key: key}
	case store.IsStateTransition(e):
		return &Claim{Chain: chain, Effect: e, key: func() store.KeyState { return store.KeyStable }}
	}
	return nil
}

// expectsNoRow reports whether a function on chain tests the row count of the upsert e to recognize
// a duplicate. Outside an inbox, a test that fails is a mere assertion.
func (fd *claimFinder) expectsNoRow(chain *paths.Chain, e *ir.Effect) bool {
	for _, at := range slices.Backward(chain.Path) {
		switch {
		case at.Node.ResultsIgnored:
			return false
		case e.Statement.OnDuplicateKey && fd.isInboxRow(e): // its count has no other use
			return true
		case isTested(at.Func, at.Node, ir.TestsBool, ir.TestsPresence):
			return fd.isInboxRow(e) || !FailsOnResult(at.Func, at.Node)
		}
	}
	return false
}

// isInboxRow reports whether the insert e only records a message. A name needs support from the
// columns, since users have inboxes too.
func (fd *claimFinder) isInboxRow(e *ir.Effect) bool {
	columns := insertedColumns(e)
	namesMessage := slices.ContainsFunc(columns, heuristic.MessageIDColumn.Matches)
	switch {
	case slices.ContainsFunc(e.TableNames(), fd.prog.IR.Catalog.InboxTable):
		return true
	case heuristic.InboxTable.Matches(tableOf(e)):
		return namesMessage || heuristic.IsInboxRecord(columns)
	}
	// With a further ID, the row links an event of the domain to something else.
	isLink := slices.ContainsFunc(columns, func(c string) bool {
		return heuristic.ReferenceColumn.Matches(c) && !heuristic.MessageIDColumn.Matches(c) && !heuristic.PrimaryKeyColumn.Matches(c)
	})
	return IsClaimingInsert(e) && namesMessage && heuristic.IsInboxRecord(columns) && !isLink
}

// Protections yields what each claim of the same delivery does for the effect that ends chain.
func (fd *claimFinder) Protections(chain *paths.Chain) iter.Seq[Protection] {
	return func(yield func(Protection) bool) {
		for _, upper := range fd.withMiddleware(chain) {
			for n := range upper[len(upper)-1].Func.Calls() {
				for p := range fd.protectionsBy(n, upper, chain) {
					if !yield(p) {
						return
					}
				}
			}
		}
	}
}

// BrokenClaim returns a claim that lets a duplicate repeat the effect that ends chain. The claim is
// deliberate, or has the ID of the message as its unique key.
func (fd *claimFinder) BrokenClaim(chain *paths.Chain) (Protection, bool) {
	for p := range fd.Protections(chain) {
		recordsMessage := p.IsDeliberate() || p.key() == store.KeyStable && fd.checks.IsKeyedByMessage(p.Effect)
		if recordsMessage && (p.Precedes || p.Sharing == paths.Together) && p.Defect() != NoDefect {
			return p, true
		}
	}
	return Protection{}, false
}

// protectionsBy yields the protections by the claims in and below n, a call in the last function
// of upper. That path leads to the effect of chain, or is a call in its middleware.
func (fd *claimFinder) protectionsBy(n *ir.Node, upper []ir.Call, chain *paths.Chain) iter.Seq[Protection] {
	return func(yield func(Protection) bool) {
		claims, work := fd.claimIndex().byCall[n], upper[len(upper)-1]
		g := cfg.GraphOf(work.Func)
		if len(claims) == 0 || n == work.Node || !g.Precedes(n, work.Node) && !g.Precedes(work.Node, n) {
			return
		}
		// A chain may pass through an implementation that these calls never run.
		var ofCalls lazy[paths.Sharing]
		shareCalls := func() paths.Sharing {
			return paths.TransactionsOf(fd.prog).Share(endingIn(fd.FromFrames(upper), n).Path, upper)
		}
		precedes := runsBefore(n, work)
		for _, c := range claims {
			p := Protection{Claim: c, At: ir.Call{Func: work.Func, Node: n}, Work: work, Precedes: precedes, Sharing: paths.MayShare, fd: fd, toEffect: chain}
			if startsChain(upper, chain) {
				if level := slices.Index(c.Chain.Path, p.At); !slices.Equal(c.Chain.Path[:level], upper[:len(upper)-1]) {
					continue
				}
				if p.Sharing = paths.TransactionsOf(fd.prog).Share(c.Chain.Path, chain.Path); p.Sharing == paths.MayShare {
					p.Sharing = ofCalls.get(shareCalls)
				}
			}
			if !yield(p) {
				return
			}
		}
	}
}

// startsChain reports whether upper begins in the handler of chain, rather than in its middleware.
func startsChain(upper []ir.Call, chain *paths.Chain) bool {
	return len(chain.Path) > 0 && upper[0] == chain.Path[0]
}

// lostAt returns how the call at the given level of the chain of c tells of a duplicate.
func (fd *claimFinder) lostAt(c *Claim, level int) *lostClaim {
	path := c.Chain.Path
	if c.lost == nil {
		c.lost = make([]*lostClaim, len(path))
	}
	if c.lost[level] == nil {
		leaf := path[len(path)-1]
		by := fd.checks.signalOf(leaf.Func, leaf.Node, c.Effect)
		for _, at := range slices.Backward(path[level+1:]) {
			by = fd.signalToCallers(at.Func, at.Node, by)
		}
		c.lost[level] = &lostClaim{cs: fd.checks, path: path[level:], by: by}
	}
	return c.lost[level]
}

// IsLookedUp reports whether a function on the chain of c branches on a query of its table, which
// may stop a duplicate in place of the outcome.
func (fd *claimFinder) IsLookedUp(c *Claim) bool {
	readsTable := func(x Access) bool { return isLookup(x) && x.seemsToHaveTableOf(c.Effect) }
	for _, at := range c.Chain.Path {
		for _, b := range at.Func.Blocks {
			for _, test := range b.CallTests() {
				n := at.Func.Nodes[test.Node]
				if n != at.Node && fd.checks.callAccesses(at.Func, n).has(readsTable) && (test.Kind != ir.TestsSuccess || !n.BoolResult) {
					return true
				}
			}
		}
	}
	return false
}

// ReversedLookup finds a query of the table of c that lets a delivery make the claim only if it is
// there already. It returns that call and the one that leads to the claim.
func (fd *claimFinder) ReversedLookup(c *Claim) (lookup, claim ir.Call, ok bool) {
	for _, at := range c.Chain.Path {
		for n := range at.Func.Calls() {
			accesses := fd.checks.callAccesses(at.Func, n)
			if len(accesses) != 1 || !accesses[0].seemsToHaveTableOf(c.Effect) || !asksForRow(accesses[0]) {
				continue
			}
			if fd.checks.claimBelow(at.Func, n, accesses[0]).isRequiredFor(at) {
				return ir.Call{Func: at.Func, Node: n}, at, true
			}
		}
	}
	return lookup, claim, false
}

// asksForRow reports whether x is a query whose result is true or not zero if it finds a row.
func asksForRow(x *Access) bool {
	mayNegate := func(v *ir.Value) bool { return v != nil && v.Kind == ir.ValueSQL && negation.MatchString(v.Name) }
	return isLookup(*x) && !slices.ContainsFunc(x.Node.Args, mayNegate)
}

// negation matches the SQL that may turn the absence of a row into true.
var negation = regexp.MustCompile(`(?i)\b(not|null|case)\b|=\s*0|<`)

// isBrokenClaim reports whether n makes only claims that fail an obligation. Such a call is no guard,
// whatever its name and however its result is tested.
func (c *guardedCall) isBrokenClaim(n *ir.Node) bool {
	if !c.fd.onlyClaims(ir.Call{Func: c.Func, Node: n}) { // this spares the evaluation of most large callees
		return false
	}
	var broken []*ir.Node
	for p := range c.fd.protectionsBy(n, c.upper.Path, c.chain) {
		if p.Defect() == NoDefect {
			return false
		}
		broken = append(broken, p.Chain.Path[len(p.Chain.Path)-1].Node)
	}
	mayGuard := func(x Access) bool { return !slices.Contains(broken, x.Node) }
	return len(broken) > 0 && !c.fd.checks.callAccesses(c.Func, n).has(mayGuard)
}

// onlyClaims reports whether a call makes claims, and accesses no store in any other way.
func (fd *claimFinder) onlyClaims(at ir.Call) bool {
	claims := fd.claimIndex().byCall[at.Node]
	return len(claims) > 0 && memo.Get(&fd.mereClaims, at, func(at ir.Call) bool {
		return !fd.checks.callAccesses(at.Func, at.Node).has(func(x Access) bool {
			return !slices.ContainsFunc(claims, func(c *Claim) bool { return c.Chain.Path[len(c.Chain.Path)-1].Node == x.Node })
		})
	})
}

// testsBrokenClaim reports whether branch depends only on calls that satisfy isBrokenClaim.
func (c *guardedCall) testsBrokenClaim(branch *ir.Predicate) bool {
	mayGuard := func(t ir.CallTest) bool { return !c.isBrokenClaim(c.Func.Nodes[t.Node]) }
	return len(branch.Calls) > 0 && !slices.ContainsFunc(branch.Calls, mayGuard)
}

// intactClaim returns the protection by n that shows the most obligations and has no defect.
func (c *guardedCall) intactClaim(n *ir.Node) (best Protection, ok bool) {
	shown := func(p Protection) int {
		return ir.Btoi(p.Sharing == paths.Together) + ir.Btoi(p.key() != store.KeyUnlisted)
	}
	for p := range c.fd.protectionsBy(n, c.upper.Path, c.chain) {
		if (!ok || shown(p) > shown(best)) && p.Defect() == NoDefect {
			best, ok = p, true
		}
	}
	return best, ok
}

// CoarseKey returns a unique key of the insert e, at the end of path, that different messages appear to share, or "".
// One row for each user is plausible only if the row tells nothing else apart, such as a payment.
func (fd *claimFinder) CoarseKey(path []ir.Call, e *ir.Effect) string {
	isOwnID := func(set valueflow.Assignment) bool {
		isID := heuristic.IdentifierColumn.Matches(strings.ToLower(set.Name)) && !heuristic.PartyField.Matches(set.Name)
		return isID && set.From&(ir.FromMessage|ir.FromStored) != 0
	}
	for _, key := range fd.prog.Store.KeyValues(e) {
		if !fd.isCoarse(path, key) {
			continue
		}
		if fd.isInboxRow(e) || slices.ContainsFunc(store.AssignedColumns(e, &paths.Chain{Path: path, Tracer: fd.tracer}), isOwnID) {
			return strings.Join(slicex.Map(key, func(part ir.FieldLineage) string { return part.Name }), ", ")
		}
	}
	return ""
}

// isCoarse reports whether the variable parts of a key only name a party, a kind of event or the like.
func (fd *claimFinder) isCoarse(path []ir.Call, key []ir.FieldLineage) bool {
	isShared := func(name string) bool {
		return heuristic.SharedMessageField.Matches(name) || heuristic.CreationTimeField.Matches(name) || heuristic.PartyField.Matches(name)
	}
	parts := slices.DeleteFunc(slices.Clone(key), func(part ir.FieldLineage) bool { return fd.sourcesOf(operand{path, part.Of})&^ir.FromConst == 0 })
	if len(parts) == 1 { // its column may be named for another value
		fields := fd.fieldsOf(operand{path, parts[0].Of})
		return isShared(parts[0].Name) || len(fields) == 1 && isShared(fields[0])
	}
	identifies := func(part ir.FieldLineage) bool {
		return heuristic.VersionColumn.Matches(part.Name) || !isShared(part.Name)
	}
	return len(parts) > 0 && !slices.ContainsFunc(parts, identifies)
}
