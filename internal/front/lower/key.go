package lower

import (
	"cmp"
	"go/token"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// A keyReader describes accesses to maps, caches and other key-value stores.
//
// An access consists of an operation, a store and the lineage of a key. It has three forms:
//
//	rdb.SetNX(ctx, id, 1, ttl) // a catalog call: the store is its library
//	s.seen[id] = true          // a map in a global or field: the store is that location
//	s.seen.LoadOrStore(id, 1)  // a sync.Map or a cache in memory, likewise
//
// A map in a local variable is no store. All clients of a library have the same store name,
// so two accesses with that name need not reach the same server.
type keyReader struct {
	*funcIndex
	deps *lineageBuilder
}

// keyAccess returns the key-value access that c performs, or nil.
func (r *keyReader) keyAccess(n *ir.Node, c *ssa.CallCommon) *ir.KeyAccess {
	if n.Entry != nil {
		return r.catalogAccess(n.Entry, c)
	}
	if ssax.BuiltinName(c) == "delete" && r.types.sharedMap(c.Args[0]) != "" {
		return r.mapAccess(ir.KeyDelete, c.Args[0], c.Args[1])
	}
	return r.cacheAccess(c)
}

// catalogAccess is like keyAccess for a call with a catalog entry.
func (r *keyReader) catalogAccess(entry *catalog.Entry, c *ssa.CallCommon) *ir.KeyAccess {
	op := classify.KeyOpOf(entry.Kind)
	if entry.Kind == catalog.Write && r.entries.callsRedis(c) {
		op = r.dedupeWriteOp(r.entries.commandOf(c))
	}
	if op == 0 {
		return nil
	}
	key := argAt(c, entry.Key)
	access := &ir.KeyAccess{
		Op:     op,
		Store:  entry.Library,
		Memory: catalog.MemoryBrokers.Has(entry.Broker),
		Key:    r.deps.lineage(key),
		TTL:    r.expiry(c),
	}
	if key != nil && ssax.IsString(key.Type()) {
		access.Text = r.knownText(defs.Local(key))
	}
	if r.entries.callsRedis(c) {
		r.describeCommand(r.entries.commandOf(c), access)
	}
	return access
}

// dedupeWriteOp returns the operation of a Redis write whose key is named like a record of handled
// messages. It returns 0 for other writes, which store ordinary data.
//
//	rdb.HSet(ctx, "processed", id, 1)
func (r *keyReader) dedupeWriteOp(sent command) ir.KeyOp {
	if len(sent.operands) == 0 || !heuristic.DedupeName.Matches(r.knownText(defs.Local(sent.operands[0]))) {
		return 0
	}
	return classify.KeyOpOf(catalog.CommandNamed(sent.name).Kind)
}

// describeCommand completes the access of a Redis command from its operands.
func (r *keyReader) describeCommand(sent command, access *ir.KeyAccess) {
	switch catalog.CommandNamed(sent.name).Layout {
	case catalog.OneValue: // GET key
		if len(sent.operands) > 0 {
			access.Field = r.valueName(defs.Local(sent.operands[0]))
		}
	case catalog.FieldPairs, catalog.SetMembers: // HGET key field, SADD key member
		if len(sent.operands) > 1 {
			r.describeMember(sent, access)
		}
	}
}

// describeMember completes an access to a field of a hash or a member of a set.
// The Redis key and the member together identify the entry, so access.Key derives from both.
func (r *keyReader) describeMember(sent command, access *ir.KeyAccess) {
	key, member := sent.operands[0], sent.member()
	identity := r.deps.lineage(member)
	t := ssax.Unbox(member).Type()
	isText := ssax.IsString(t) || isBytes(t) // an encoded struct is a member as a whole
	if sent.addsScored() && !isText {        // redis.Z{Score: score, Member: id}
		fields := identity.FieldNames()
		if i := slices.IndexFunc(fields, catalog.MemberFields.Has); i >= 0 {
			identity = identity.Field(fields[i])
		}
	}
	access.Key = &ir.Lineage{}
	access.Key.Add(r.deps.lineage(key))
	access.Key.Add(identity.Flatten())

	access.Field = ssax.ConstText(member)
	switch {
	case strings.EqualFold(sent.name, "ZSCORE"):
		access.Field = scoreField
	case access.Field == "" && strings.EqualFold(sent.name, "HGET"): // a computed field, such as id+":version"
		access.Field = r.valueName(defs.Local(member))
	}
}

// valueName names the value of a Redis key by the last constant word of the key:
// "version" for "order:"+id+":version". It returns "value" if the key has no such word.
func (ix *funcIndex) valueName(key defs.Value) string {
	words := append([]string{"value"}, ix.keyWords(key)...)
	return words[len(words)-1]
}

// keyWords returns the words in the constant parts of a key.
func (ix *funcIndex) keyWords(key defs.Value) []string {
	verbs, rest := ssax.SplitFormat(ix.knownText(key))
	text := ""
	for _, verb := range verbs {
		text += verb.Before + " "
	}
	return heuristic.Words(text + rest)
}

// cacheAccess returns the access that c makes to a sync.Map or another cache in memory, or nil. These
// types have no catalog entries, because every dependency that uses one would then be loaded from source.
func (r *keyReader) cacheAccess(c *ssa.CallCommon) *ir.KeyAccess {
	if !isLibraryCall(c) || c.Signature().Recv() == nil || len(c.Args) < 2 {
		return nil
	}
	method := calleeSymbol(c).Unversioned()
	if !catalog.MemoryCaches.Has(method.Package) {
		return nil
	}
	cache := c.Args[0]
	if inner := ssax.LoadedAddr[*ssa.FieldAddr](cache); inner != nil && !r.types.isAnalyzedType(inner.X.Type()) {
		cache = inner.X // the method is promoted from a field of the library's type
	}
	op := cacheOp(method.Package + "." + method.Type + "." + method.Name)
	store := cmp.Or(ssax.LocationKey(cache), ssax.LoadedLocation(cache))
	if op == 0 || store == "" {
		return nil
	}
	return &ir.KeyAccess{Op: op, Store: store, Memory: true, Key: r.deps.lineage(c.Args[1])}
}

// cacheOp returns the operation of a method of a cache, or 0.
func cacheOp(method string) ir.KeyOp {
	switch {
	case catalog.CacheClaims.Has(method):
		return ir.KeySetIfAbsent
	case catalog.CacheReads.Has(method):
		return ir.KeyGet
	case catalog.CacheWrites.Has(method):
		return ir.KeySet
	case catalog.CacheDeletes.Has(method):
		return ir.KeyDelete
	}
	return 0
}

// sharedMap returns the location key of a map held in a global or in a field of an
// analyzed type, or "".
func (ti *typeInfo) sharedMap(v ssa.Value) string {
	if !ssax.IsMap(v.Type()) {
		return ""
	}
	if a := ssax.LoadedAddr[*ssa.FieldAddr](v); a != nil && !ti.isAnalyzedType(a.X.Type()) {
		return ""
	}
	return ssax.LoadedLocation(v)
}

// mapNode lowers a lookup in or update of a shared map.
func (r *keyReader) mapNode(pos token.Pos, op ir.KeyOp, m, key ssa.Value) *ir.Node {
	access := r.mapAccess(op, m, key)
	return &ir.Node{Pos: r.syntax.position(pos), Text: shortKey(access.Store), KeyAccess: access}
}

// mapAccess describes an operation on m[key], where m is a shared map.
func (r *keyReader) mapAccess(op ir.KeyOp, m, key ssa.Value) *ir.KeyAccess {
	return &ir.KeyAccess{Op: op, Store: r.types.sharedMap(m), Memory: true, Key: r.deps.lineage(key)}
}

// expiry returns the lineage of the time to live passed to c, or nil.
func (r *keyReader) expiry(c *ssa.CallCommon) *ir.Lineage {
	for _, arg := range c.Args {
		switch ssax.TypeName(arg.Type()) {
		case "Duration": // rdb.Set(ctx, key, 1, time.Hour)
			return r.deps.lineage(arg)
		case "SetArgs": // rdb.SetArgs(ctx, key, 1, redis.SetArgs{TTL: time.Hour})
			return r.deps.lineage(arg).Field("TTL")
		}
	}
	return nil
}
