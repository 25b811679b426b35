package fixfacts

import (
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// statementsOf returns the statements that n runs. Its entry may be nil.
func (q fixCalls) statementsOf(n *ir.Node, entry *catalog.Entry) []fix.Statement {
	if entry != nil && entry.Kind == catalog.SQL && len(n.Effects) == 0 {
		// Lowering gives no effect to SET, SAVEPOINT, LOCK and DDL.
		return []fix.Statement{{Form: fix.StatefulStatement}}
	}
	var list []fix.Statement
	for i := range n.Effects {
		e := &n.Effects[i]
		writes := e.Kind == catalog.Write || e.Kind == catalog.OutboxWrite
		if e.Statement == nil && !writes && e.Kind != catalog.Read {
			continue
		}
		inserts := e.Op == catalog.Insert || classify.IgnoresDuplicates(e)
		list = append(list, fix.Statement{
			Form:     formOf(e),
			Table:    e.Table,
			Locks:    writes && !inserts || e.Kind == catalog.Read && e.Lock,
			Deferred: writes && q.prog.Store.Schema().Defers(e.Table),
		})
	}
	return list
}

func formOf(e *ir.Effect) fix.StatementForm {
	switch s := e.Statement; {
	case s == nil: // an ORM builds it
		return fix.OrdinaryStatement
	case s.Verb == sqltext.VerbUnknown:
		return fix.UnknownStatement
	case s.Stateful:
		return fix.StatefulStatement
	case s.Lock == sqltext.LockAdvisory:
		return fix.AdvisoryLock
	}
	return fix.OrdinaryStatement
}
