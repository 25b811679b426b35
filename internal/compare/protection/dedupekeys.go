package protection

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file records the keys by which a flow may recognize a duplicate, in any store, and whether a retry has the same key:
//
//	INSERT INTO payments (idempotency_key, ...)        // a unique key
//	SELECT 1 FROM inbox WHERE id = $1                  // a lookup before an insert
//	if s.seen[e.ID] { return nil }                     // a test of a map, or of Redis, that decides an effect

// A DedupeKey is a value by which a flow may recognize a duplicate.
type DedupeKey struct {
	// Key has only what [Key.addFields] sets, and Via if the key varies or dedupes. A program may test
	// thousands of other keys in maps, each computed by hundreds of functions.
	Key
	// Subject names the operation that uses it, and Path leads to that.
	Subject string
	Path    []Call
	// Access names the call or map by which a key-value store is tested. Only messages use it.
	Access  string
	Store   keyStore
	Purpose keyPurpose
	Varies  variation
	// Fallbacks measures the code by which one value may stand in for another, as for a missing key.
	Fallbacks int

	funcs []*ir.Func `cache:"-"` // become Via, once the purpose is known
}

type keyStore uint8

const (
	inTable keyStore = iota
	inKeyValueStore
	inMemory
)

// A keyPurpose is the evidence that a key serves to recognize duplicates.
type keyPurpose uint8

const (
	anyPurpose    keyPurpose = iota // such as a unique name, a cache or a rate limit
	claimsRequest                   // it admits one request, which may also be a rule of the business
	keepsFirstRow                   // a handler stores one row for it, which may be one for each user or device
	dedupes
)

// A variation is a set of the reasons why a duplicate may have another key.
type variation uint8

const (
	byGeneration variation = 1 << iota // a random value or the time
	byInstance
	byConnection
	byAttempt
	byPosition
)

// dedupeKeys returns the keys of the flow, once the sequels of its steps are set.
func (b *builder) dedupeKeys() (keys []DedupeKey) {
	indexOf := map[string]int{}
	keyTests := levelCache[[]keyTest]{compute: b.keyTestsAt}
	for _, o := range slices.Concat(b.steps, b.ends) {
		switch {
		case o.effect == nil, o.Role == outbox:
		case o.Verb == verbInsert:
			keys = append(keys, b.keysOfInsert(o)...)
		case o.Role == read:
			keys = append(keys, b.keyOfLookup(o)...)
		}
		if !o.Role.isEffect() && o.Role != ack || o.Auxiliary {
			continue
		}
		for _, tests := range keyTests.along(o.path) {
			for _, t := range tests {
				if o.Role == work && t.local[0].Node.DataResult { // it may be a cache, whose hit spares the call
					continue
				}
				i, isSeen := indexOf[t.id]
				if !isSeen {
					i = len(keys)
					keys, indexOf[t.id] = append(keys, b.keyOfAccess(t.path)), i
				}
				if k := &keys[i]; k.Purpose != dedupes && t.isHandled && b.marksMessage(t.path, t.local, k.Key, o) {
					k.Purpose = dedupes
				}
			}
		}
	}
	for i := range keys {
		k := &keys[i]
		if k.Varies != 0 || k.Purpose == dedupes {
			k.Via = b.appendPlaces(nil, k.funcs)
		}
		k.funcs = nil
	}
	return keys
}

// A keyTest is a lookup or claim of a key, at the end of path.
type keyTest struct {
	// local is the part of path that starts in the function which acts on the answer.
	path, local []ir.Call
	id          string // of path
	isHandled   bool
}

// keyTestsAt returns the tests of keys that decide whether the last call of path runs.
func (x *extractor) keyTestsAt(path []ir.Call) []keyTest {
	c := last(path)
	at := basicBlock{c.Func, cfg.GraphOf(c.Func).BlockOf(c.Node)}
	return slicex.Map(memo.Get(&x.keyTests, at, x.keyTestsBefore), func(local []ir.Call) keyTest {
		whole := slices.Concat(path[:len(path)-1], local)
		return keyTest{whole, local, settlement.PathKey(whole), x.isHandled(whole)}
	})
}

// keysOfInsert returns the unique keys that the insert o supplies, and the idempotency key that only a lookup may keep unique.
func (b *builder) keysOfInsert(o *occurrence) (keys []DedupeKey) {
	unique := slices.Concat(o.Declared, o.Keys, [][]string{conflictTarget(o.effect)})
	columns, _ := o.effect.Columns()
	for _, column := range columns {
		isRecord := heuristic.IdempotencyKeyName.Matches(column) || o.Role == inbox && heuristic.MessageIDColumn.Matches(column)
		if isRecord && !slices.Contains(slices.Concat(unique...), column) {
			unique = append(unique, []string{column})
		}
	}
	slices.SortFunc(unique, slices.Compare)
	for _, key := range slices.CompactFunc(unique, slices.Equal) {
		values := slices.DeleteFunc(slicex.Map(key, func(column string) *ir.Lineage { return b.valueOf(o, column) }), (*ir.Lineage).IsEmpty)
		if len(values) == 0 { // the database supplies them
			continue
		}
		k, isNamed := b.dedupeKeyAt(o.data, values...)
		k.Subject, k.Path = o.String(), b.places(o.path)
		keepsRow := o.Handled && (o.detectsDuplicate() || o.Conflict == sqltext.ConflictNothing) && b.mayBeOfMessage(o.data, k.Key, values...)
		switch {
		case o.Auxiliary && !o.isClaim():
		case isNamed, slices.ContainsFunc(key, namesIdentity), o.Role == inbox:
			k.Purpose = dedupes
		case keepsRow && (o.detectsDuplicate() || slices.ContainsFunc(k.Fields, mayIdentifyMessage)):
			k.Purpose = dedupes
		case keepsRow:
			k.Purpose = keepsFirstRow
		case o.isClaim():
			k.Purpose = claimsRequest
		}
		keys = append(keys, k)
	}
	return keys
}

// conflictTarget returns the sorted columns that the conflict clause of e names.
func conflictTarget(e *ir.Effect) []string {
	if e.Statement != nil {
		return sorted(e.Statement.ConflictColumns)
	}
	return sorted(e.Data.ConflictColumns)
}

// keyOfLookup returns the key that the query o looks for, if the flow goes on to insert into its table.
func (b *builder) keyOfLookup(o *occurrence) []DedupeKey {
	isRecord := func(next *occurrence) bool {
		return next.Verb == verbInsert && next.Target == o.Target && b.leadsTo(o, next)
	}
	if o.Target == "" || !slices.ContainsFunc(b.steps, isRecord) {
		return nil
	}
	var values []*ir.Lineage
	hasName := b.isInbox(o.Target)
	for _, c := range store.FilterOf(o.effect).Comparisons {
		if c.Op == "=" && c.From == sqltext.FromParam && c.Bypass == sqltext.NoBypass {
			values, hasName = append(values, c.Value), hasName || namesIdentity(c.Name)
		}
	}
	k, isNamed := b.dedupeKeyAt(o.data, values...)
	k.Subject, k.Path = o.String(), b.places(o.path)
	if hasName || isNamed {
		k.Purpose = dedupes
	}
	return []DedupeKey{k}
}

// keyOfAccess returns the key that the last call of path tests in a key-value store.
func (b *builder) keyOfAccess(path []ir.Call) DedupeKey {
	access := last(path).Node.KeyAccess
	k, isNamed := b.dedupeKeyAt(path, access.Key)
	k.Subject, k.Path, k.Store = "the check for duplicates", b.places(path), inKeyValueStore
	if k.Access = last(path).Node.Text; last(path).Node.Kind == ir.NodeMap {
		k.Access = "the map " + heuristic.Unqualified(access.Store)
	}
	if access.Memory { // it is lost with its instance anyway
		k.Store, k.Varies = inMemory, k.Varies&^byInstance
	}
	if isNamed || heuristic.DedupeName.Matches(access.Text) || heuristic.DedupeName.Matches(access.Store) {
		k.Purpose = dedupes
	}
	return k
}

// marksMessage reports whether k, which the last call of path tests before next, shows that a message has been handled.
// test is the part of path that starts in the function which decides about next.
func (x *extractor) marksMessage(path, test []ir.Call, k Key, next *occurrence) bool {
	at := last(path)
	access := at.Node.KeyAccess
	comparesAmount := func(b ir.Block) bool {
		isOfAccess := slices.ContainsFunc(b.CallTests(), func(t ir.CallTest) bool { return t.Node == at.Node.ID })
		return isOfAccess && strings.ContainsAny(b.If.Op, "<>") && !slices.Equal(b.If.Consts, []string{"0"}) && !slices.Equal(b.If.Consts, []string{"1"})
	}
	switch {
	case slices.ContainsFunc(k.Fields, isPosition): // nothing else is looked up by a position
		return true
	case !x.mayBeOfMessage(path, k, access.Key): // a flag or a lease
		return false
	case !next.addsUp() && !slices.ContainsFunc(k.Fields, mayIdentifyMessage): // a duplicate would do no harm
		return false
	case access.Op == ir.KeySetIfAbsent:
		return true
	case len(test) > 1 && test[0].Node.DataResult, slices.ContainsFunc(at.Func.Blocks, comparesAmount): // a cache or a quota
		return false
	}
	return memo.Get(&x.setKeys, keySpelling{access.Store, access.Text}, x.isSet) // otherwise another program supplies it
}

// A keySpelling identifies the accesses to one key of a key-value store.
type keySpelling struct{ store, text string }

// isSet reports whether the program sets key.
func (x *extractor) isSet(key keySpelling) bool {
	sets := func(n *ir.Node) bool {
		access := n.KeyAccess
		return access != nil && access.Op == ir.KeySet && key == keySpelling{access.Store, access.Text}
	}
	return len(x.IR.Select(sets)) > 0
}

// mayBeOfMessage reports whether k, which consists of the values at the end of path, has a part of a message.
func (x *extractor) mayBeOfMessage(path []ir.Call, k Key, values ...*ir.Lineage) bool {
	return len(k.Fields) > 0 || slices.ContainsFunc(values, func(value *ir.Lineage) bool { return x.values.At(path, value).Has(ir.FromMessage) })
}

// mayIdentifyMessage reports whether a field of a message may be its own ID or its position.
func mayIdentifyMessage(o valueflow.Origin) bool {
	return isPosition(o) || !o.IsStored && heuristic.PrimaryKeyColumn.Matches(nameOf(o))
}

func (x *extractor) isHandled(path []ir.Call) bool {
	return slices.ContainsFunc(path, func(c ir.Call) bool { return x.IsHandler(c.Func) })
}

// A basicBlock is one of the blocks of a function.
type basicBlock struct {
	f     *ir.Func
	index int
}

// keyTestsBefore returns the paths, from the function of b, to the lookups and claims of keys that decide whether b runs.
func (x *extractor) keyTestsBefore(b basicBlock) (found [][]ir.Call) {
	if !x.Summary.Reach(b.f.Symbol).Has(ir.AccessesKeys) {
		return nil
	}
	seen := map[*ir.Node]bool{}
	var visit func(path []ir.Call)
	visit = func(path []ir.Call) {
		at := last(path)
		if seen[at.Node] {
			return
		}
		seen[at.Node] = true
		if access := at.Node.KeyAccess; access != nil {
			if access.Op == ir.KeyGet || access.Op == ir.KeySetIfAbsent {
				found = append(found, slices.Clone(path))
			}
			return
		}
		for _, g := range x.keyHelpersOf(at) {
			for _, c := range memo.Get(&x.keyCalls, g, x.callsToKeys) {
				visit(append(path, c))
			}
		}
	}
	for _, d := range cfg.GraphOf(b.f).DecisionsAt(b.index) {
		for _, t := range d.CallTests() {
			n := b.f.Node(t.Node)
			// The error of a helper that returns nothing else may stand for a duplicate.
			if n != nil && (guard.TestsResult(d.Block, n) || n.KeyAccess != nil || !n.DataResult && !n.BoolResult) {
				visit([]ir.Call{{Func: b.f, Node: n}})
			}
		}
	}
	return found
}

// keyHelpersOf returns the callees of c that may test a key on behalf of their caller.
func (x *extractor) keyHelpersOf(c ir.Call) []*ir.Func {
	return memo.Get(&x.keyHelpers, c, func(c ir.Call) (helpers []*ir.Func) {
		for _, g := range x.guards.Callees(c.Func, c.Node) {
			if reach := x.Summary.Reach(g.Symbol); reach.Has(ir.AccessesKeys) && reach&(ir.Publishes|ir.WritesOutbox) == 0 {
				helpers = append(helpers, g)
			}
		}
		return helpers
	})
}

// callsToKeys returns the nodes of f that access a key, or call a helper that may.
func (x *extractor) callsToKeys(f *ir.Func) (calls []ir.Call) {
	for n := range f.All() {
		if c := (ir.Call{Func: f, Node: n}); n.KeyAccess != nil || len(x.keyHelpersOf(c)) > 0 {
			calls = append(calls, c)
		}
	}
	return calls
}

// namesIdentity reports whether a column, field or header is named like the identity of a message or request.
func namesIdentity(name string) bool {
	return heuristic.IdempotencyKeyName.Matches(name) || heuristic.UniqueMessageField.Matches(name)
}

// dedupeKeyAt returns the key that consists of the values at the end of path, and whether a part is named like an identity.
func (x *extractor) dedupeKeyAt(path []ir.Call, values ...*ir.Lineage) (k DedupeKey, isNamed bool) {
	for _, value := range values {
		origins := x.values.OriginsAt(path, value)
		k.addFields(origins)
		k.funcs = append(k.funcs, origins.Funcs...)
		k.Varies |= variationOf(origins, x.isHandled(path))
		k.Fallbacks += ir.Btoi(origins.HasAlternatives)
	}
	readsHeader := func(f *ir.Func) bool {
		return slices.ContainsFunc(f.Exchange.Headers, heuristic.IdempotencyKeyName.Matches)
	}
	isHeader := func(o valueflow.Origin) bool { return catalog.HeaderMaps.Has(nameOf(o)) }
	mayBeHeader := len(k.Fields) == 0 && k.IsPartial || slices.ContainsFunc(k.Fields, isHeader)
	isNamed = slices.ContainsFunc(slicex.Map(k.Fields, nameOf), namesIdentity) || mayBeHeader && slices.ContainsFunc(k.funcs, readsHeader)
	if len(k.Fields) > 0 || isNamed {
		for _, f := range k.funcs {
			k.Fallbacks += x.fallbacksIn(f, path, k.Key)
		}
	}
	return k, isNamed
}

// variationOf returns why a value may differ in a duplicate. Only a message has a position, and not a request.
func variationOf(origins valueflow.Origins, isOfMessage bool) (v variation) {
	if origins.IsGenerated {
		v |= byGeneration
	}
	if origins.Locality&ir.OfInstance != 0 {
		v |= byInstance
	}
	if origins.Locality&ir.OfConnection != 0 {
		v |= byConnection
	}
	for _, field := range origins.Fields {
		switch {
		case !isOfMessage, !isPosition(field):
		case catalog.AttemptFields.Has(nameOf(field)):
			v |= byAttempt
		default:
			v |= byPosition
		}
	}
	return v
}

// fallbacksIn counts the tests in f of a part of k after which the key is used either way, and the calls that they decide.
// path leads to that use.
//
//	if id == "" { id = uuid.NewString() } // 2
//	if id == "" { return errInvalid }     // 0
func (x *extractor) fallbacksIn(f *ir.Func, path []ir.Call, k Key) (count int) {
	names := slicex.Map(k.Fields, nameOf)
	isPart := func(value *ir.Lineage) bool {
		tested := x.originsTestedIn(f, value)
		isOther := func(o valueflow.Origin) bool { return !slices.Contains(names, nameOf(o)) }
		return (len(tested.Fields) > 0 || tested.IsPartial && len(names) == 0) && !slices.ContainsFunc(tested.Fields, isOther)
	}
	validates := func(t ir.CallTest) bool { // as uuid.Parse(id) does
		n := f.Node(t.Node)
		return n != nil && n.KeyAccess == nil && len(n.Effects) == 0 && len(n.ArgLineage) == 1 && isPart(n.ArgLineage[0])
	}
	rejects := func(to int) bool { return len(f.Blocks[to].Succs) == 0 && cfg.HasNode(f, to, (*ir.Node).CreatesError) }
	g, level := cfg.GraphOf(f), slices.IndexFunc(path, func(c ir.Call) bool { return c.Func == f })
	rejoins := func(branch int) bool {
		if level < 0 {
			return !slices.ContainsFunc(f.Blocks[branch].Succs, rejects)
		}
		use := g.BlockOf(path[level].Node)
		return g.LeadsTo(branch, 0, use) && g.LeadsTo(branch, 1, use)
	}
	for i, block := range f.Blocks {
		if block.If == nil || !rejoins(i) {
			continue
		}
		if test := block.DataTest(); test != nil && isPart(test.From) || slices.ContainsFunc(block.CallTests(), validates) {
			count += 1 + slicex.Count(f.CallSites(), func(c ir.Call) bool { return g.RequiredSide(i, g.BlockOf(c.Node)) >= 0 })
		}
	}
	return count + slicex.Count(f.CallSites(), func(c ir.Call) bool { return strings.HasPrefix(c.Node.Static, "cmp.Or") })
}
