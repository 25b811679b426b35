package lower

import (
	"cmp"
	"go/types"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// Redis mostly holds caches, locks and marks, so its commands have no effect by default. This
// file finds those that change a record instead.

// redisEffects returns the effects of a call to a client of Redis, given those of its catalog entry.
func (b *funcBuilder) redisEffects(n *ir.Node, call ssa.CallInstruction) []ir.Effect {
	switch isListedWrite := len(n.Effects) == 1 && n.Effects[0].Kind == catalog.Write && !n.Entry.Declared; {
	case len(n.Effects) == 0:
		return b.recordWrites(n, call)
	case n.Effects[0].Kind == catalog.Dedupe:
		return append(n.Effects, b.recordWrites(n, call)...)
	case !isListedWrite:
		return n.Effects
	case n.KeyAccess != nil: // a mark
		return nil
	}
	// The catalog lists HSET as a write wherever it is. Only in a record is it state to overwrite.
	writes := b.recordWrites(n, call)
	if len(writes) == 1 && writes[0].Auxiliary.Kind != ir.LabelTransient {
		return writes
	}
	if sent := b.entries.commandOf(call.Common()); sent.op() == catalog.Upsert && len(sent.operands) > 0 {
		n.Effects[0].Data = b.queries.commandData(sent)
		n.Effects[0].Data.FromArgs = true
	}
	return n.Effects
}

// recordWrites returns the writes of a call that may change a record.
func (b *funcBuilder) recordWrites(n *ir.Node, call ssa.CallInstruction) []ir.Effect {
	if strings.HasSuffix(b.fn.Name(), "$bound") && b.entries.commandOf(call.Common()).op() == catalog.Increment {
		return unreadCommand("the key of a method value") // all of its calls share this wrapper
	}
	if !b.p.out.Own[b.out.Package] {
		return nil
	}
	c, isOnlyStore := call.Common(), !b.p.hasOtherStore(b.out.Package)
	keepsRecords := isOnlyStore || heuristic.RepositoryType.Matches(b.recvName())
	sent := b.entries.commandOf(c)
	if script := b.scriptOf(c); script != "" && keepsRecords {
		writes := b.scriptWrites(script, flatArgs(c))
		if len(writes) > 0 || !slices.ContainsFunc(catalog.ScriptCommands(script), mayAccumulate) {
			return writes
		}
	}
	runsScript := catalog.CommandNamed(sent.name).Kind == catalog.Script ||
		n.Entry != nil && n.Entry.Kind == catalog.Script
	if runsScript && isOnlyStore {
		return unreadCommand("the script")
	}
	if catalog.CommandNamed(sent.name).Opaque && isOnlyStore {
		return unreadCommand("the result of " + sent.name)
	}
	if catalog.CommandSenders.Has(sent.name) && isOnlyStore {
		return unreadCommand("the command")
	}
	op := sent.op()
	if n.ComparesStored() {
		op = catalog.Upsert
	}
	if op == "" || len(sent.operands) == 0 {
		return nil
	}
	expires := slices.ContainsFunc(sent.operands, isLifetime) || b.expiresKey(sent.operands[0])
	isClaim := n.Entry != nil && n.Entry.Kind == catalog.Dedupe
	var label ir.Label
	switch {
	case catalog.CommandNamed(sent.name).Layout == catalog.OneValue && len(sent.operands) > 1 &&
		isConstant(sent.operands[1]):
		return nil // a mark
	case isClaim && (expires || !b.queries.hasNewID(defs.Local(sent.operands[0]))):
		return nil
	case op == catalog.Increment && len(sent.operands) == 1 && !sent.subtracts() && usesNumber(call.Value()):
		return nil // a sequence number
	case keepsRecords && !expires:
	case op != catalog.Increment && !isOnlyStore:
		return nil // a cache
	case expires:
		label = transient("the key expires")
	default:
		label = transient("Redis is used beside another database")
	}
	mayBeGuarded := n.ComparesStored()
	if mayBeGuarded && b.admitsLateValue(sent) {
		mayBeGuarded, sent = false, command{name: "SET", operands: sent.operands[:2]}
	}
	effects := b.redisWrite(op, sent)
	if len(effects) == 0 && mayBeGuarded && isOnlyStore { // its key only looks transient
		return unreadCommand("the result of " + sent.name)
	}
	for i := range effects {
		effects[i].Auxiliary = cmp.Or(label, effects[i].Auxiliary)
		effects[i].WithMessage = b.commitsWithPublishes(c)
		if mayBeGuarded { // it is work like any SET, but its condition may stop a duplicate or a late message
			effects[i].Op, effects[i].Data = "", ir.Operands{Unread: "the condition of " + sent.name}
		}
	}
	return effects
}

// mayAccumulate reports whether a second run of a command may change its key again.
func mayAccumulate(call catalog.ScriptCall) bool {
	c := catalog.CommandNamed(call.Name)
	return c.Op == catalog.Increment || c.Kind == catalog.Publish || c.Opaque
}

// commitsWithPublishes reports whether the function publishes, and only in the MULTI/EXEC in which it queues c.
func (b *funcBuilder) commitsWithPublishes(c *ssa.CallCommon) bool {
	if !c.IsInvoke() {
		return false
	}
	opener, _ := c.Value.(*ssa.Call)
	execs, publishes := 0, 0
	if _, isParam := c.Value.(*ssa.Parameter); isParam { // the library executes it after the callback
		opener, execs = receivingCall(b.fn), 1
	}
	if opener == nil || !catalog.AtomicPipelines.Has(ssax.CalleeName(&opener.Call)) {
		return false
	}
	for other := range ssax.Instrs[*ssa.Call](b.fn) {
		isQueued := other.Call.Value == c.Value
		if e := b.entries.of(&other.Call); e != nil && e.Kind == catalog.Publish {
			if !isQueued {
				return false
			}
			publishes++
		}
		execs += ir.Btoi(isQueued && ssax.CalleeName(&other.Call) == "Exec")
	}
	return publishes > 0 && execs == 1
}

// unreadCommand returns the effect of a command of which the named part is not understood.
func unreadCommand(part string) []ir.Effect {
	return []ir.Effect{{
		Kind: catalog.Write, Autocommit: true, Auxiliary: transient(part + " was not read"),
		Data: ir.Operands{Unread: part},
	}}
}

func transient(reason string) ir.Label { return ir.Label{Kind: ir.LabelTransient, Reason: reason} }

// hasOtherStore reports whether a program that includes the package may use a database other than Redis.
func (lw *Lowerer) hasOtherStore(pkg string) bool {
	return lw.Libraries == nil || lw.besideOtherStore()[pkg]
}

// findBesideOtherStore returns those packages. Each that reaches such a database through its imports may be
// the root of a program, which then includes all that it imports.
func (lw *Lowerer) findBesideOtherStore() map[string]bool {
	imports, importers := map[string][]string{}, map[string][]string{}
	var users []string
	for _, u := range lw.Units {
		for _, pkg := range u.Types.Imports() {
			imports[u.Path], importers[pkg.Path()] =
				append(imports[u.Path], pkg.Path()), append(importers[pkg.Path()], u.Path)
		}
		if lw.out.Own[u.Path] && lw.usesOtherStore(u) {
			users = append(users, u.Path)
		}
	}
	closure := func(work []string, edges map[string][]string) map[string]bool {
		reached := map[string]bool{}
		for i := 0; i < len(work); i++ {
			if !reached[work[i]] {
				reached[work[i]], work = true, append(work, edges[work[i]]...)
			}
		}
		return reached
	}
	return closure(slices.Collect(maps.Keys(closure(users, importers))), imports)
}

// usesOtherStore reports whether u calls the client of a database other than Redis. An import is not
// enough, nor is any call of a broker that also has a store, as JetStream does.
func (lw *Lowerer) usesOtherStore(u *Unit) bool {
	stores := func(e catalog.Entry) bool {
		return e.Broker != catalog.RedisBroker && (e.Kind == catalog.SQL ||
			e.Kind == catalog.Write && e.Op != catalog.Index)
	}
	seen := map[*types.Func]bool{}
	for _, obj := range u.Info.Uses {
		fn, ok := obj.(*types.Func)
		if !ok || seen[fn] || fn.Pkg() == nil || lw.out.Own[fn.Pkg().Path()] {
			continue
		}
		seen[fn] = true
		isUsed := func(e catalog.Entry) bool { return stores(e) && (e.Broker == "" || e.Symbol.Name == fn.Name()) }
		if lw.Libraries.IsStore(fn.Pkg().Path()) || slices.ContainsFunc(lw.Catalog.EntriesOf(fn.Pkg().Path()), isUsed) {
			return true
		}
	}
	return false
}

// expiresKey reports whether the function may let a key expire, as a cache or rate limiter does.
// Keys differ if their constant parts do.
func (b *funcBuilder) expiresKey(key ssa.Value) bool {
	for instr := range b.ids {
		if call, ok := instr.(ssa.CallInstruction); ok && b.entries.callsRedis(call.Common()) {
			sent := b.entries.commandOf(call.Common())
			if len(sent.operands) > 0 && sent.expires() && b.knownText(defs.Local(sent.operands[0])) == b.knownText(defs.Local(key)) {
				return true
			}
		}
	}
	return false
}

// isLifetime reports whether v is a duration that may be positive. KeepTTL is not.
func isLifetime(v ssa.Value) bool {
	k, isConst := v.(*ssa.Const)
	return ssax.TypeName(v.Type()) == "Duration" && !(isConst && k.Int64() <= 0)
}

func isConstant(v ssa.Value) bool {
	_, ok := ssax.Unbox(v).(*ssa.Const)
	return ok
}

// usesNumber reports whether the function uses the reply to a command, rather than its error alone.
func usesNumber(call *ssa.Call) bool {
	if call == nil {
		return false
	}
	if next := nextInChain(call); next != nil {
		call = next
	}
	if _, several := call.Type().(*types.Tuple); several {
		return !ignoresResults(call)
	}
	_, isNumber := call.Type().Underlying().(*types.Basic)
	return isNumber && len(*call.Referrers()) > 0
}

// redisWrite returns the effect of a command whose first operand is the key, unless the name
// of the key suggests transient data.
func (b *funcBuilder) redisWrite(op catalog.Op, sent command) []ir.Effect {
	operands := sent.operands
	key := b.knownText(defs.Local(operands[0]))
	if heuristic.TransientData.Matches(key) {
		return nil
	}
	e := ir.Effect{Kind: catalog.Write, Op: op, Autocommit: true}
	if words := b.keyWords(defs.Local(operands[0])); len(words) > 0 {
		e.Table, e.Hints = words[0], words
	}
	e.Auxiliary = ir.NameLabel(heuristic.AuxiliaryTable.Find(e.Hints...))
	e.Data = b.queries.commandData(sent)
	if op == catalog.Increment {
		field, amount := "", &ir.Lineage{Sources: ir.FromConst}
		for _, operand := range operands[1:] {
			if ssax.IsString(ssax.Unbox(operand).Type()) {
				field, _ = ssax.StringConst(ssax.Unbox(operand))
			} else {
				amount = cmp.Or(b.deps.lineage(operand), amount)
			}
		}
		setIncrement(&e, field, amount)
		if sum := &e.Data.Clauses[len(e.Data.Clauses)-1]; sent.subtracts() {
			sum.Text = strings.Replace(sum.Text, "+", "-", 1)
		}
	}
	return []ir.Effect{e}
}

// scriptOf returns the Lua script that c runs, or "". It is an argument of c, of the call
// that created its receiver, or of the one that loaded it.
func (b *funcBuilder) scriptOf(c *ssa.CallCommon) string {
	recv, args := ssax.ReceiverAndArgs(c)
	if recv == nil || !heuristic.RunScriptMethod.Matches(ssax.CalleeName(c)) {
		return ""
	}
	var texts []defs.Value
	for _, arg := range args {
		texts = append(texts, defs.Local(arg))
		for _, def := range b.tracer.Trace(defs.Local(arg)).Defs {
			if chain := b.queries.chainEndingIn(def); len(chain) > 1 && ssax.CalleeName(chain[1].call) == "ScriptLoad" {
				texts = append(texts, chain[1].arg(ssax.Param(chain[1].call.Signature(), ssax.IsString)))
			}
		}
	}
	for _, def := range b.tracer.Trace(defs.Local(recv)).Defs {
		if created, ok := def.SSA.(*ssa.Call); ok {
			for _, arg := range created.Call.Args {
				texts = append(texts, def.With(arg))
			}
		}
	}
	for _, v := range texts {
		if v.SSA == nil {
			continue
		}
		if text := b.knownText(v); len(catalog.ScriptCommands(text)) > 0 {
			return text
		}
	}
	return ""
}

// scriptWrites returns the write of a script. Its control flow is not read, so the write is
// inferred, and one that follows a test may be guarded.
func (b *funcBuilder) scriptWrites(script string, args []ssa.Value) []ir.Effect {
	args = slices.DeleteFunc(args, func(arg ssa.Value) bool { // all but the keys and operands
		return b.types.isLibraryType(ssax.Unbox(arg).Type()) || b.knownText(defs.Local(arg)) == script
	})
	op, key := lastingWrite(catalog.ScriptCommands(script))
	if op == "" || len(args) == 0 {
		return nil
	}
	if mayGuard(script) {
		op = catalog.Conditional
	}
	if keys, ok := sliceLiteral(args[0]); ok && len(keys) > 0 {
		args[0] = keys[min(max(key, 1), len(keys))-1]
	}
	effects := b.redisWrite(op, command{operands: args})
	for i := range effects {
		effects[i].Inferred = true
		if fields := b.scriptFields(script, args); op == catalog.Upsert && !fields.IsEmpty() {
			effects[i].Data = ir.Operands{Whole: fields}
		}
	}
	return effects
}

// mayGuard reports whether a script may skip a duplicate. One that only reads and adds leaves no trace
// of the message, so that a bound such as "if stock < n" does not.
func mayGuard(script string) bool {
	doesMore := func(call catalog.ScriptCall) bool {
		c := catalog.CommandNamed(call.Name)
		return c.Op != catalog.Increment && c.Kind != catalog.Recall || call.Key != 1
	}
	testsEquality := strings.Contains(script, "==") || strings.Contains(script, "~=")
	return slices.Contains(heuristic.Words(script), "if") &&
		(testsEquality || slices.ContainsFunc(catalog.ScriptCommands(script), doesMore))
}

// scriptField matches the name of a field that is followed by an argument of the script.
var scriptField = regexp.MustCompile(`['"](\w+)['"]\s*,\s*ARGV\[(\d+)\]`)

// scriptFields returns the fields in which a script stores its arguments, which follow the key in args.
func (b *funcBuilder) scriptFields(script string, args []ssa.Value) *ir.Lineage {
	fields := &ir.Lineage{}
	for _, m := range scriptField.FindAllStringSubmatch(script, -1) {
		if i, err := strconv.Atoi(m[2]); err == nil && i < len(args) {
			fields.AddField(m[1], b.deps.lineage(args[i]), 0)
		}
	}
	return fields
}

// recordDrivers records the SQL drivers that pkg imports.
func (lw *Lowerer) recordDrivers(pkg *types.Package) {
	for _, imported := range pkg.Imports() {
		lw.out.ImportsPostgres = lw.out.ImportsPostgres || catalog.PostgresDrivers.Has(imported.Path())
		lw.out.ImportsOtherSQL = lw.out.ImportsOtherSQL || catalog.OtherSQLDrivers.Has(imported.Path())
	}
}

// lastingWrite returns the operation and key of a command whose key the script does not let
// expire. It prefers an increment.
func lastingWrite(calls []catalog.ScriptCall) (op catalog.Op, key int) {
	for _, call := range calls {
		expires := slices.ContainsFunc(calls, func(other catalog.ScriptCall) bool {
			mayShareKey := other.Key == call.Key || other.Key == 0 || call.Key == 0
			return mayShareKey && command{name: other.Name, options: other.Options}.expires()
		})
		if next := (command{name: call.Name, options: call.Options}).op(); next != "" && !expires && op != catalog.Increment {
			op, key = next, call.Key
		}
	}
	return op, key
}
