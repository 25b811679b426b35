package outcome

import (
	"crypto/sha256"
	enc "encoding/binary"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file describes, without any position, what a run can read of a function. Whatever the
// evaluator comes to read of a function or node must be added here, or a [Transcript] of another
// revision would give stale answers. A question with a watcher of its own needs nothing.

// A funcDigest identifies a function across revisions.
type funcDigest struct {
	// header covers what a run reads of a function before it asks for its code; see [run.function].
	header hash
	// body covers the header, the code, and the headers of all functions that the code names.
	body hash
}

// digests returns the digest of each function of the program.
func (e *Evaluator) digests() map[*ir.Func]funcDigest {
	d := digester{Evaluator: e, headers: map[string]hash{}, methods: map[string]hash{}}
	for symbol, f := range e.prog.Funcs {
		d.headers[symbol] = d.header(f)
		if end := strings.LastIndex(symbol, ")."); end > 0 && f.Parent == "" {
			d.methods[strings.TrimLeft(symbol[:end], "(*")] += d.headers[symbol] // in any order
		}
	}
	digests := make(map[*ir.Func]funcDigest, len(e.prog.Funcs))
	for symbol, f := range e.prog.Funcs {
		digests[f] = funcDigest{d.headers[symbol], d.body(f)}
	}
	return digests
}

type digester struct {
	*Evaluator
	// headers is keyed by symbol. methods holds the sum of the headers of each type, which is named without a star.
	headers, methods map[string]hash
	// text is the description that the next call of sum ends.
	text []byte
}

func (d *digester) header(f *ir.Func) hash {
	d.strings(f.Symbol, f.Parent)
	d.ints(len(f.Params), len(f.Free), len(f.Results), f.ErrResult, f.BoolResult, f.Message, len(f.Blocks), int(d.effects.Reach(f.Symbol)))
	d.bools(f.Synthetic, f.Method, f.Code.Packed == "", d.prog.Own[f.Package], d.onlyLogs(f))
	return d.sum()
}

func (d *digester) body(f *ir.Func) hash {
	d.functions(f.Symbol)
	d.strings(f.Code.Packed)
	d.ints(f.Code.Recover, len(f.Code.Names), len(f.Nodes))
	for _, name := range f.Code.Names { // of a function value, or of a type that is put in an interface
		d.functions(name)
		d.bools(d.isOwn(name))
		d.hash(d.methods[strings.TrimPrefix(name, "*")])
	}
	for i := range f.Blocks {
		b := &f.Blocks[i]
		for _, list := range [][]int{b.Nodes, b.Succs, b.Preds, b.Loops} {
			d.ints(list...)
		}
	}
	for n := range f.All() {
		d.node(n)
		d.functions(d.calls.PossibleCallees(f, n)...)
	}
	return d.sum()
}

// node describes n, with what the catalog, the settings and the rest of the program say about it.
func (d *digester) node(n *ir.Node) {
	entry := d.entryOf(n)
	d.functions(n.Static)
	d.strings(n.Iface, n.MediatorRequest())
	d.ints(n.ID, int(n.Kind), int(n.Response), len(n.Effects), len(d.calls.Servers(n)))
	d.bools(n.Delivery, n.ErrResult, n.InLoop, n.Recv, n.Savepoint(), n.KeyAccess != nil, entry != nil)
	if entry != nil {
		d.strings(string(entry.Kind), entry.Library)
		d.bools(entry == n.Entry, entry.ByName, entry.ReplacesBody())
	}
	for i := range n.Effects {
		d.strings(string(n.Effects[i].Kind))
		d.bools(n.Effects[i].OnlyCounts())
	}
}

// functions describes the functions with the given symbols, or their absence.
func (d *digester) functions(symbols ...string) {
	d.strings(symbols...)
	for _, symbol := range symbols {
		d.hash(d.headers[symbol])
	}
}

func (d *digester) strings(list ...string) {
	d.ints(len(list))
	for _, s := range list {
		d.ints(len(s))
		d.text = append(d.text, s...)
	}
}

func (d *digester) ints(list ...int) {
	d.text = enc.AppendVarint(d.text, int64(len(list)))
	for _, n := range list {
		d.text = enc.AppendVarint(d.text, int64(n))
	}
}

func (d *digester) bools(list ...bool) {
	for _, b := range list {
		d.text = append(d.text, byte(ir.Btoi(b)))
	}
}

func (d *digester) hash(h hash) { d.text = enc.LittleEndian.AppendUint64(d.text, uint64(h)) }

func (d *digester) sum() hash {
	sum := sha256.Sum256(d.text)
	d.text = d.text[:0]
	return hash(enc.LittleEndian.Uint64(sum[:]))
}
