package producer

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/directive"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/summary"
)

// An Index holds the publishes and clients of a program. It is read-only.
type Index struct {
	// Publishes and Clients are in a deterministic order.
	Publishes []*Publish
	Clients   []*ir.Client

	prog   *model.Program
	byNode map[*ir.Node]*Publish
	byID   map[string]*ir.Client
	// methods holds, by name, the calls whose receiver may be a client.
	methods map[string][]ir.Call
	// reassigned holds the options, as client and field names, that are also set outside
	// a literal.
	reassigned map[[2]string]bool
}

// A Publish is a call of a library, or of a declared function, that sends a message.
type Publish struct {
	ir.Call
	Effect *ir.Effect
	// Spec describes the library's client. It is nil if the catalog does not.
	Spec *catalog.Client
	// Clients are those that the receiver may be. Traced reports whether data flow
	// shows that; otherwise they are all clients of its kind in the binary.
	Clients []*ir.Client
	Traced  bool
	// IsReplay reports whether a wired outbox makes the call in place of one that it has stored.
	IsReplay bool

	index   *Index
	library string // the import path
}

// Find returns the producers of prog. It indexes them on the first call.
func Find(prog *model.Program) *Index {
	type cache struct {
		once  sync.Once
		index *Index
	}
	c := model.Shared[cache](prog)
	c.once.Do(func() { c.index = newIndex(prog) })
	return c.index
}

func newIndex(prog *model.Program) *Index {
	ix := &Index{prog: prog, byNode: map[*ir.Node]*Publish{}, byID: map[string]*ir.Client{}, methods: map[string][]ir.Call{}, reassigned: map[[2]string]bool{}}
	for _, c := range prog.IR.Clients {
		if c.Constructor.Name == "" {
			ix.reassigned[[2]string{c.Name, c.Options[0].Name}] = true
		} else if ix.byID[c.ID] == nil { // the instances of a generic function share their IDs
			ix.Clients, ix.byID[c.ID] = append(ix.Clients, c), c
		}
	}
	slices.SortFunc(ix.Clients, func(a, b *ir.Client) int { return cmp.Compare(a.ID, b.ID) })
	routes := map[string]bool{}
	for f, n := range prog.IR.Calls() {
		ix.add(ir.Call{Func: f, Node: n})
		if directive.RoleOf(n.Annotations()) == directive.RoleRoute {
			routes[n.Static] = true
		}
	}
	// The sender of a wired outbox repeats a wrapped call, whose key and client are judged there.
	for _, p := range ix.Publishes {
		p.IsReplay = routes[p.Func.Parent]
	}
	ix.Publishes = slices.DeleteFunc(ix.Publishes, func(p *Publish) bool { return p.IsReplay })
	return ix
}

// At returns the publish that n makes, or nil.
func (ix *Index) At(n *ir.Node) *Publish { return ix.byNode[n] }

func (ix *Index) add(call ir.Call) {
	n := call.Node
	if n.Client != nil {
		ix.methods[n.Client.Method] = append(ix.methods[n.Client.Method], call)
	} else if n.Iface != "" && n.Entry == nil {
		ix.methods[n.Method] = append(ix.methods[n.Method], call)
	}
	p, entry := &Publish{Call: call, index: ix}, n.Entry
	if i := slices.IndexFunc(n.Effects, func(e ir.Effect) bool { return ir.KindOf(&e) == ir.Publishes }); i >= 0 {
		p.Effect = &n.Effects[i]
	} else if entry == nil && n.Iface != "" && len(n.Effects) == 0 {
		if entry = ix.prog.Calls.Resolve(n).Entry; entry != nil {
			p.Effect = summary.EffectAs(n, entry, call.Func)
		}
	}
	if p.Effect == nil || ir.KindOf(p.Effect) != ir.Publishes {
		return
	}
	if entry != nil && entry.Client != nil {
		p.Spec, p.library = entry.Client, entry.Symbol.Package
		p.Clients, p.Traced = ix.receivers(call, p.Spec.Name)
	}
	ix.Publishes, ix.byNode[n] = append(ix.Publishes, p), p
}

// receivers computes Publish.Clients and Publish.Traced for any call of a client.
func (ix *Index) receivers(call ir.Call, name string) (clients []*ir.Client, traced bool) {
	if use := call.Node.Client; use != nil {
		traced = !use.Incomplete && len(use.Clients) > 0
		for _, id := range use.Clients {
			if c := ix.byID[id]; c == nil {
				traced = false
			} else if !slices.Contains(clients, c) {
				clients = append(clients, c)
			}
		}
	}
	if traced {
		return clients, true
	}
	for _, c := range ix.Clients {
		if c.Name == name && !slices.Contains(clients, c) && ix.sameBinary(call.Func, ix.prog.IR.Funcs[c.Func]) {
			clients = append(clients, c)
		}
	}
	return clients, false
}

func (ix *Index) sameBinary(f, g *ir.Func) bool {
	return f.Package == g.Package || ix.prog.Calls.BinariesOf(f.Package).Intersects(ix.prog.Calls.BinariesOf(g.Package))
}

// uses reports whether the program may apply one of the named options or methods to
// the client of p.
func (p *Publish) uses(names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		return slices.ContainsFunc(p.index.methods[name], p.mayShareClient) ||
			slices.ContainsFunc(p.Clients, func(c *ir.Client) bool { return option(c, name) != nil })
	})
}

func (p *Publish) mayShareClient(call ir.Call) bool {
	if use := call.Node.Client; use != nil && use.Name != p.Spec.Name || !p.index.sameBinary(p.Func, call.Func) {
		return false
	}
	if n := call.Node; n.Client == nil && n.Iface != p.Node.Iface && len(p.index.prog.Calls.PossibleCallees(call.Func, n)) > 0 {
		return false // a method of the program that has the same name
	}
	clients, traced := p.index.receivers(call, p.Spec.Name)
	if !traced && p.Traced && !slices.ContainsFunc(p.Clients, func(c *ir.Client) bool { return !c.Local }) && call.Node.Client == nil {
		return false // the client is never converted to an interface
	}
	shared := !traced || !p.Traced || slices.ContainsFunc(clients, func(c *ir.Client) bool { return slices.Contains(p.Clients, c) })
	return shared && (call.Func.Package == p.Func.Package || p.index.isUsed(call.Func))
}

// isUsed reports whether f belongs to the module or is called from it.
func (ix *Index) isUsed(f *ir.Func) bool {
	funcs := ix.prog.IR.Funcs
	own := func(symbol string) bool { return funcs[symbol] != nil && ix.prog.IR.Own[funcs[symbol].Package] }
	return !ix.prog.IR.Whole || cfg.Reaches(own, ix.prog.Calls.Callers, f.Symbol, ix.prog.IR.Outermost(f).Symbol)
}

// A Setting is an option, or the lack of one, that gives a client a trait.
type Setting struct {
	Client *ir.Client
	Rule   catalog.TraitRule
	// ClientOption is at the creation of the client if Default is set.
	ir.ClientOption
	Default bool
}

// String describes the client and its setting, as in "kafka.Writer with Async=true".
func (s Setting) String() string {
	if s.Value == "" {
		return s.Client.Text + " without " + s.Name
	}
	return s.Client.Text + " with " + s.Name + "=" + s.Value
}

// MayBeReplaced reports whether the binary of s makes copies of such a client, and none takes s over:
//
//	&kafka.Writer{Addr: w.Addr, RequiredAcks: kafka.RequireAll}
func (ix *Index) MayBeReplaced(s Setting) bool {
	funcs := ix.prog.IR.Funcs
	copies := slices.DeleteFunc(slices.Clone(ix.Clients), func(c *ir.Client) bool {
		return !c.IsCopy || c == s.Client || c.Name != s.Client.Name || !ix.sameBinary(funcs[s.Client.Func], funcs[c.Func])
	})
	mayTakeOver := func(c *ir.Client) bool { own := option(c, s.Name); return own != nil && own.Value == "?" }
	return len(copies) > 0 && !slices.ContainsFunc(copies, mayTakeOver)
}

func option(c *ir.Client, name string) *ir.ClientOption {
	if i := slices.IndexFunc(c.Options, func(o ir.ClientOption) bool { return o.Name == name }); i >= 0 {
		return &c.Options[i]
	}
	return nil
}

// rules returns the rules for the given traits of the named client of a library.
func (ix *Index) rules(library, name string, traits []catalog.Trait) []catalog.TraitRule {
	var out []catalog.TraitRule
	for _, spec := range ix.prog.IR.Catalog.Clients(library) {
		for _, r := range spec.Traits {
			if spec.Name == name && slices.Contains(traits, r.Trait) {
				out = append(out, r)
			}
		}
	}
	return out
}

// Settings returns the settings that give c one of the traits, and whether there are
// certainly no others.
func (ix *Index) Settings(c *ir.Client, traits ...catalog.Trait) (found []Setting, complete bool) {
	complete = true
	for _, r := range ix.rules(c.Constructor.Package, c.Name, traits) {
		possible, certain := r.In == "" || r.In == c.Constructor.Name, true
		for _, cond := range r.When {
			holds, known := ix.evaluate(c, cond)
			possible, certain = possible && (holds || !known), certain && known
		}
		switch name := r.When[0].Option; {
		case !possible:
		case !certain:
			complete = false
		case option(c, name) != nil:
			found = append(found, Setting{c, r, *option(c, name), false})
		default:
			found = append(found, Setting{c, r, ir.ClientOption{Setting: ir.Setting{Name: name}, Func: c.Func, Pos: c.Pos}, true})
		}
	}
	return found, complete
}

func (ix *Index) evaluate(c *ir.Client, cond catalog.Condition) (holds, known bool) {
	inStruct := slices.ContainsFunc(c.Options, func(o ir.ClientOption) bool { return strings.HasPrefix(cond.Option, o.Name+".") })
	value, known := "", !c.Incomplete && !inStruct
	if o := option(c, cond.Option); o != nil {
		value, known = o.Value, true
	}
	known = known && !ix.reassigned[[2]string{c.Name, cond.Option}]
	if _, field, isOfResult := strings.Cut(cond.Option, "."); isOfResult && value == "" { // it may be assigned out of sight
		known = known && !ix.reassigned[[2]string{c.Name, field}]
	}
	if cond.Test == catalog.OptionEquals {
		return cond.Allows(value), known && (value != "?" || cond.Allows("?"))
	}
	return (value != "") == (cond.Test == catalog.OptionSet), known
}

// Settings is like [Index.Settings] for all clients of p. If the receiver was not
// traced, it finds settings only if every possible client has one.
func (p *Publish) Settings(traits ...catalog.Trait) (found []Setting, complete bool) {
	if len(p.Clients) == 0 {
		return nil, p.Spec == nil || !p.Spec.Abstract && len(p.index.rules(p.library, p.Spec.Name, traits)) == 0
	}
	complete, unanimous := true, true
	for _, c := range p.Clients {
		settings, ok := p.index.Settings(c, traits...)
		found, complete, unanimous = append(found, settings...), complete && ok, unanimous && len(settings) > 0
	}
	if len(found) > 0 && !p.Traced && !unanimous {
		return nil, false
	}
	return found, complete
}

// Has reports whether a client of p certainly has the trait.
func (p *Publish) Has(trait catalog.Trait) bool {
	found, _ := p.Settings(trait)
	return len(found) > 0
}
