package summary

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// guess gives the calls through interfaces that nothing implements the meaning
// that their names suggest. It is the last resort; findings that rest on it are
// warnings and say "looks like".
func (p *Table) guess() {
	for _, s := range p.prog.Order {
		for _, n := range p.prog.Funcs[s].Nodes {
			if n == nil || n.Iface == "" || n.Entry != nil || len(n.Effects) > 0 || saidMixed(n) {
				continue
			}
			key := n.Iface + "." + n.Method
			if len(p.calls.Implementations(key)) > 0 || p.calls.LibraryMethod(key) != nil {
				continue
			}
			if e := p.shaped(n); e != nil {
				n.Effects = []ir.Effect{*e}
				continue
			}
			if p.calls.IsOpen(key) {
				continue
			}
			if e := Guessed(n); e != nil {
				e.ByName = true
				n.Effects = []ir.Effect{*e}
			}
		}
	}
}

// shaped: Commit and Rollback on an interface that has a driver's Exec or Query
// beside them end a transaction, Begin on one begins it, whatever its name.
func (p *Table) shaped(n *ir.Node) *ir.Effect {
	recv := n.Args[0]
	e := &ir.Effect{Handle: recv, Class: recv.Class}
	switch {
	case recv.Class == catalog.Tx && n.Method == "Commit":
		e.Kind = catalog.Commit
	case recv.Class == catalog.Tx && n.Method == "Rollback":
		e.Kind = catalog.Rollback
	case recv.Class != "" && recv.Class != catalog.Message && recv.Class != catalog.Producer && heuristic.StartsWith(n.Method, "Begin"):
		e.Kind = catalog.Begin
	default:
		return nil
	}
	return e
}

func Guessed(n *ir.Node) *ir.Effect {
	iface := n.Iface[strings.LastIndexByte(n.Iface, '.')+1:]
	owner := strings.ToLower(iface + " " + fieldOf(n.Args[0]))
	verb := n.Method
	recv := n.Args[0]
	switch {
	case heuristic.IsTxHelper(verb) && funcArg(n) != nil:
		e := &ir.Effect{Kind: catalog.RunInTx, Handle: recv, Func: funcArg(n), TxParam: catalog.NoArg, CtxParam: catalog.NoArg}
		takesTx(e)
		return e
	case heuristic.HasAny(owner, "store", "repo", "storage", "dao", "persist", "datastore", "database") && heuristic.StartsWith(verb, "Enqueue", "Outbox"):
		return &ir.Effect{Kind: catalog.OutboxWrite, Handle: recv, Class: recv.Class}
	case heuristic.HasAny(owner, "publisher", "producer", "bus", "broker", "pubsub", "emitter", "queue", "events", "channel", "pub", "messag", "dispatcher") &&
		heuristic.StartsWith(verb, "Publish", "Produce", "Emit", "Enqueue", "Broadcast", "SendMessage", "SendEvent", "Dispatch"):
		return &ir.Effect{Kind: catalog.Publish, Handle: recv}
	case heuristic.HasAny(owner, "store", "repo", "storage", "dao", "persist", "datastore", "database") && !heuristic.HasAny(owner, "cache") &&
		heuristic.StartsWith(verb, "Save", "Create", "Insert", "Update", "Delete", "Set", "Store", "Upsert", "Put", "Add", "Remove", "Persist", "Increment", "Decrement"):
		return &ir.Effect{Kind: catalog.Write, Op: catalog.Save, Handle: recv, Class: recv.Class, Table: iface}
	}
	return nil
}

// takesTx: the function that a helper runs is given the transaction, or a context that
// holds it, as its first argument; behind a context, as its second.
func takesTx(e *ir.Effect) {
	e.TxParam, e.CtxParam = 0, 0
	if e.Func.Params > 1 {
		e.TxParam = 1
	}
}

func fieldOf(v *ir.Value) string {
	if v != nil && (v.Kind == ir.ValueField || v.Kind == ir.ValueGlobal) {
		return v.Name
	}
	return ""
}

func funcArg(n *ir.Node) *ir.Value {
	for i, a := range n.Args {
		if i == 0 && n.Recv {
			continue
		}
		if a.Kind == ir.ValueClosure || a.Kind == ir.ValueFunc {
			return a
		}
	}
	return nil
}

// adopt gives the calls through an interface of the module that only a client has the
// methods of the client's meaning, where that is to receive, to settle or to verify.
func (p *Table) adopt() {
	for _, s := range p.prog.Order {
		f := p.prog.Funcs[s]
		for _, n := range f.Nodes {
			if n == nil || n.Iface == "" || n.Entry != nil || n.Kind > ir.NodeDefer {
				continue
			}
			t := p.calls.Resolve(n)
			if t.Entry == nil || len(t.Symbols) > 0 {
				continue
			}
			switch t.Entry.Kind {
			case catalog.Receive, catalog.Ack, catalog.Nack, catalog.Requeue, catalog.Verify:
				n.Entry = t.Entry
				n.Effects = []ir.Effect{*As(n, t.Entry, f)}
			}
		}
	}
}
