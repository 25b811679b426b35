package lower

import (
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file reads the Redis commands that a client takes as a value:
//
//	conn.Do("INCRBY", key, n)
//	client.Do(ctx, radix.Cmd(nil, "INCRBY", key, n))
//	client.Do(ctx, client.B().Incrby().Key(key).Increment(n).Build())

// A command is a Redis command in a call.
type command struct {
	name string
	// operands holds the key and the other arguments, and options the names of builder methods.
	operands []ssa.Value
	options  []string
}

// words returns the options of c, including the constant operands that may be options.
func (c command) words() []string {
	words := slices.Clone(c.options)
	if !catalog.CommandNamed(c.name).HasOptions {
		return words
	}
	for _, operand := range c.operands[min(1, len(c.operands)):] {
		if s, ok := ssax.StringConst(ssax.Unbox(operand)); ok {
			words = append(words, s)
		}
	}
	return words
}

// op returns how c changes a record, or "". An option may make it an increment, as in ZADD key INCR.
func (c command) op() catalog.Op {
	if slices.ContainsFunc(c.words(), catalog.IsIncrementOption) {
		return catalog.Increment
	}
	return catalog.CommandNamed(c.name).Op
}

// addsScored reports whether c adds members to a sorted set, each with a score or position.
func (c command) addsScored() bool {
	name := strings.ToUpper(c.name)
	return strings.HasPrefix(name, "ZADD") || strings.HasPrefix(name, "GEOADD")
}

// member returns a field or member that c names. c must have an operand after its key.
func (c command) member() ssa.Value {
	if c.addsScored() { // ZADD key NX score member
		return c.operands[len(c.operands)-1]
	}
	return c.operands[1]
}

// subtracts reports whether c, an increment, counts down.
func (c command) subtracts() bool { return strings.Contains(strings.ToUpper(c.name), "DECR") }

// expires reports whether c lets its key expire.
func (c command) expires() bool {
	return slices.ContainsFunc(append(c.words(), c.name), func(word string) bool { return catalog.CommandNamed(word).Expires })
}

// flatArgs returns the arguments of c with the variadic ones listed, and without a context.
func flatArgs(c *ssa.CallCommon) (flat []ssa.Value) {
	_, args := ssax.ReceiverAndArgs(c)
	for _, arg := range args {
		if list, ok := ssax.VariadicArgs(arg); ok {
			flat = append(flat, list...)
		} else if !ssax.IsContext(arg.Type()) {
			flat = append(flat, arg)
		}
	}
	return flat
}

// callsRedis reports whether c calls a client library of Redis.
func (r *entryResolver) callsRedis(c *ssa.CallCommon) bool {
	fn := ssax.CalledFunc(c)
	return fn != nil && !r.analyzed[fn.Pkg()] && heuristic.RedisLibrary.Matches(fn.Pkg().Path())
}

// returnsReply reports whether c, which has no entry, returns what Redis answers to a pipeline or to a
// command that is not known to write.
func (r *entryResolver) returnsReply(c *ssa.CallCommon) bool {
	results := c.Signature().Results()
	if results.Len() == 0 || !r.callsRedis(c) {
		return false
	}
	return catalog.ReplyTypes.Has(ssax.TypeName(ssax.ElementType(results.At(0).Type()))) && r.commandOf(c).op() == ""
}

// sentCommand returns the command that c is given, if its name is constant.
func (r *entryResolver) sentCommand(c *ssa.CallCommon) (command, bool) {
	if !catalog.CommandSenders.Has(methodName(c)) || !r.callsRedis(c) {
		return command{}, false
	}
	args := flatArgs(c)
	if len(args) == 1 {
		if list, ok := sliceLiteral(args[0]); ok {
			return namedCommand(list)
		}
		if built, ok := ssax.Unbox(args[0]).(*ssa.Call); ok && ssax.BuiltinName(&built.Call) == "" {
			return builtCommand(&built.Call)
		}
	}
	return namedCommand(args)
}

// namedCommand returns the command whose name is the first string among args.
func namedCommand(args []ssa.Value) (command, bool) {
	i := slices.IndexFunc(args, func(arg ssa.Value) bool { return ssax.IsString(ssax.Unbox(arg).Type()) })
	if i < 0 {
		return command{}, false
	}
	name, ok := ssax.StringConst(ssax.Unbox(args[i]))
	return command{name: name, operands: args[i+1:]}, ok
}

// builtCommand returns the command that a constructor or a chain of builder methods returns.
func builtCommand(c *ssa.CallCommon) (command, bool) {
	recv, _ := ssax.ReceiverAndArgs(c)
	if recv == nil {
		return namedCommand(flatArgs(c))
	}
	if ssax.TypeName(recv.Type()) == "Builder" {
		return command{name: methodName(c)}, true
	}
	previous, ok := recv.(*ssa.Call)
	if !ok {
		return command{}, false
	}
	built, ok := builtCommand(&previous.Call)
	built.operands, built.options = append(built.operands, flatArgs(c)...), append(built.options, methodName(c))
	return built, ok
}

// commandEntry returns the entry of a call that sends a command with a kind, or nil.
func (r *entryResolver) commandEntry(c *ssa.CallCommon) *catalog.Entry {
	sent, ok := r.sentCommand(c)
	if !ok && r.callsRedis(c) && catalog.CommandNamed(methodName(c)).Layout == catalog.SetMembers {
		sent = r.commandOf(c) // a method that the catalog omits
		ok = len(sent.operands) > 1
	}
	kind := catalog.CommandNamed(sent.name).Kind
	if !ok || kind == "" || sent.op() == catalog.Increment {
		return nil
	}
	e := catalog.NewEntry(ssax.CatalogSymbols(ssax.CalledFunc(c), nil)[0])
	e.Kind, e.Broker, e.Library, e.Source = kind, catalog.RedisBroker, e.Symbol.Package, "the command "+sent.name
	if listed := r.cat.EntriesOf(e.Symbol.Package); len(listed) > 0 {
		e.Library = listed[0].Library // its other commands access the same store
	}
	switch last := c.Signature().Params().Len() - 1; {
	case kind == catalog.Publish:
		e.Handle.Arg, e.Payload, e.Confirm = catalog.ReceiverArg, last, "sync"
	case kind == catalog.Receive && slices.ContainsFunc(sent.words(), catalog.IsNoAckOption):
		e.Ack, e.OnError = ir.AckAuto, ir.Drop
	case kind == catalog.Receive:
		e.Ack, e.OnError = ir.AckExplicit, ir.Redeliver
	case kind == catalog.Remember && slices.ContainsFunc(sent.words(), catalog.IsIfAbsentOption):
		e.Kind, e.Key = catalog.Dedupe, last
	default:
		e.Key = last
	}
	if catalog.CommandNamed(sent.name).Uncertain {
		e.Modes = []catalog.Mode{{Confirm: catalog.Undetermined, Doubt: catalog.DoubtUnresolved}}
	}
	return &e
}

// lists computes Details.Lists.
func (ix *funcIndex) lists(e *catalog.Entry, c *ssa.CallCommon) (names []ir.Text) {
	var count int
	args := flatArgs(c)
	switch {
	case e.Broker != catalog.RedisBroker, strings.HasPrefix(e.Symbol.Name, "X"):
		return nil
	case e.Kind == catalog.Receive && e.Ack == ir.AckExplicit:
		count = 2
	case e.Kind == catalog.Ack:
		count = 1
	case e.Kind == catalog.Forget:
		count = len(args)
	}
	if len(args) < count {
		return nil
	}
	for _, arg := range args[:count] {
		if !ssax.IsString(arg.Type()) {
			return nil
		}
		texts := ix.texts(defs.InAnyCall(arg))
		if len(texts) != 1 {
			return nil
		}
		names = append(names, texts[0])
	}
	return names
}

// streams computes Details.Streams.
func (ix *funcIndex) streams(e *catalog.Entry, c *ssa.CallCommon) (texts []ir.Text) {
	if e.Broker != catalog.RedisBroker || !strings.HasPrefix(e.Symbol.Name, "X") || e.Kind != catalog.Ack && e.Kind != catalog.Receive {
		return nil
	}
	args := flatArgs(c)
	if len(args) == 0 {
		return []ir.Text{ir.UnknownText()}
	}
	first := defs.InAnyCall(args[0])
	if ssax.IsString(first.SSA.Type()) {
		return ix.texts(first)
	}
	for _, m := range ix.tracer.Contents(first).Members {
		switch list, isListed := sliceLiteral(m.Value.SSA); {
		case m.Field == "Stream":
			texts = append(texts, ix.texts(m.Value)...)
		case m.Field == "Streams" && isListed:
			for _, name := range list[:(len(list)+1)/2] { // the other half are IDs
				texts = append(texts, ix.texts(m.Value.With(name))...)
			}
		case m.Field == "Streams":
			texts = append(texts, ir.UnknownText())
		}
	}
	if len(texts) == 0 {
		return []ir.Text{ir.UnknownText()}
	}
	return texts
}

// commandOf returns the command that a call of a Redis client sends or is named after.
func (r *entryResolver) commandOf(c *ssa.CallCommon) command {
	if sent, ok := r.sentCommand(c); ok {
		return sent
	}
	// A step of a builder.
	if fn := ssax.CalledFunc(c); fn.Signature().Recv() == nil || strings.Contains(fn.Pkg().Path(), "/internal/") {
		return command{}
	}
	return command{name: methodName(c), operands: flatArgs(c)}
}

// methodName returns the name of the callee of c, which may be a method value.
func methodName(c *ssa.CallCommon) string { return strings.TrimSuffix(ssax.CalleeName(c), "$bound") }

// takesFromSortedSet computes Details.TakesFromSortedSet for a call of a Redis client. Unlike a
// ranking, a delay queue is read up to a time, and its members are then removed one by one.
func (b *funcBuilder) takesFromSortedSet(call ssa.CallInstruction) bool {
	names := b.commandNames(call.Common())
	has := func(read catalog.SetRead) bool {
		return slices.ContainsFunc(names, func(name string) bool { return catalog.CommandNamed(name).SetRead == read })
	}
	switch {
	case b.returnsOnlyNumber(call): // a script that expires members, or moves them to a list, hands the program no message
		return false
	case has(catalog.PopsMember): // a pop whose result is dropped only trims the set
		return call.Value() != nil && slices.ContainsFunc(*call.Value().Referrers(), func(use ssa.Instruction) bool {
			_, selectsError := use.(*ssa.FieldAddr) // Err is a method of an embedded struct
			return !selectsError
		})
	case has(catalog.ListsByScore):
		return convertsTime(b.fn) && (slices.ContainsFunc(names, removesMember) || b.packageRemovesMembers())
	}
	return false
}

// returnsOnlyNumber reports whether call runs a script of whose result the program reads at most a number or an error.
func (b *funcBuilder) returnsOnlyNumber(call ssa.CallInstruction) bool {
	if b.scriptOf(call.Common()) == "" || call.Value() == nil {
		return false
	}
	return !slices.ContainsFunc(*call.Value().Referrers(), func(use ssa.Instruction) bool {
		switch use := use.(type) {
		case *ssa.FieldAddr, *ssa.DebugRef: // Err is a method of an embedded struct
			return false
		case *ssa.Call:
			usesValue := func(result *ssa.Extract) bool { return result.Index == 0 && len(*result.Referrers()) > 0 }
			if methodName(use.Common()) == "Result" {
				return ssax.HasUse(use, usesValue)
			}
			return !slices.Contains([]string{"Int", "Int64", "Uint64", "Bool", "Err"}, methodName(use.Common()))
		}
		return true
	})
}

// commandNames returns the command that c sends, and those of its script.
func (b *funcBuilder) commandNames(c *ssa.CallCommon) []string {
	names := []string{b.entries.commandOf(c).name}
	for _, call := range catalog.ScriptCommands(b.scriptOf(c)) {
		names = append(names, call.Name)
	}
	return names
}

func removesMember(name string) bool {
	return strings.EqualFold(strings.TrimSuffix(name, "Ctx"), "ZREM")
}

func (b *funcBuilder) packageRemovesMembers() bool {
	var removes func(*ssa.Function) bool
	removes = func(fn *ssa.Function) bool {
		for call := range ssax.Calls(fn) {
			if c := call.Common(); b.entries.callsRedis(c) && removesMember(b.entries.commandOf(c).name) {
				return true
			}
		}
		return slices.ContainsFunc(fn.AnonFuncs, removes)
	}
	return slices.ContainsFunc(b.p.declared, func(fn *ssa.Function) bool {
		return ssax.PackageOf(fn) == b.out.Package && removes(fn)
	})
}

// convertsTime reports whether fn turns a time into a number, as a score has to be.
func convertsTime(fn *ssa.Function) bool {
	for call := range ssax.Instrs[*ssa.Call](fn) {
		if f := ssax.CalledFunc(&call.Call); f != nil && strings.HasPrefix(f.FullName(), "(time.Time).Unix") {
			return true
		}
	}
	return false
}

// comparesCount reports whether the number that the method call c answers with is compared, as in
// added > 0. SADD counts only the members that are new, so such a call claims its member.
func comparesCount(c *ssa.CallCommon) bool {
	receiver, _ := ssax.ReceiverAndArgs(c)
	if receiver == nil || receiver.Referrers() == nil {
		return false
	}
	var isCompared func(v ssa.Value) bool
	isCompared = func(v ssa.Value) bool {
		return slices.ContainsFunc(*v.Referrers(), func(use ssa.Instruction) bool {
			switch use := use.(type) {
			case *ssa.BinOp:
				return isCount(v.Type()) && ssax.IsBool(use.Type())
			case *ssa.Extract:
				return isCompared(use)
			case *ssa.Call: // Result or Val of the reply
				reply, _ := ssax.ReceiverAndArgs(&use.Call)
				return reply == v && isCompared(use)
			}
			return false
		})
	}
	return ssax.HasUse(receiver, func(call *ssa.Call) bool { return call.Common() == c && isCompared(call) })
}
