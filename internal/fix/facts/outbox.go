package facts

import (
	"go/token"
	"go/types"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/query/outboxes"
)

// The parts of [Program.Outbox].
type (
	OutboxWriter = outboxes.Writer
	TxSource     = outboxes.Way
	OutboxRelay  = outboxes.Relay
	Publisher    = outboxes.Publisher
	PublishCall  = outboxes.PublishCall
)

// How a writer gets its transaction, and whether a relay runs.
const (
	ByParam      = outboxes.ByParam
	ByContext    = outboxes.ByContext
	ByReceiver   = outboxes.ByReceiver
	Started      = outboxes.Started
	NotLinked    = outboxes.NotLinked
	NeverStarted = outboxes.NeverStarted
)

// WriterFunc returns the function or method of an outbox writer, or nil if p cannot see it.
func WriterFunc(p *edit.Package, w outboxes.Writer) *types.Func {
	if p.IsHidden(w.Package) {
		return nil // the outbox of another service
	}
	if w.Type == "" {
		fn, _ := p.Lookup(w.Package, w.Name).(*types.Func)
		return fn
	}
	name, ok := p.Lookup(w.Package, strings.TrimPrefix(w.Type, "*")).(*types.TypeName)
	if !ok {
		return nil
	}
	member, _, _ := types.LookupFieldOrMethod(types.NewPointer(name.Type()), false, name.Pkg(), w.Name)
	fn, _ := member.(*types.Func)
	return fn
}

// A Relay is a function that drains an outbox.
type Relay struct {
	Table, Package string
	Pos            token.Position
}

func (q *Program) relays() (list []Relay) {
	seen := map[string]bool{}
	for _, r := range q.prog.Recovery.OutboxRelays() {
		if !seen[r.Table.Name] {
			seen[r.Table.Name] = true
			list = append(list, Relay{Table: r.Table.Name, Package: r.Func.Package, Pos: r.Func.Pos.Start()})
		}
	}
	return list
}
