package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// This file decides whether a branch on a lookup is a duplicate check; see shapes.go. A duplicate finds the
// record that the first delivery has left, so the branch must skip the work when a record is found.

// plainLookup is the shape of a call that only reads:
//
//	if found, _ := receipts.Has(id); found { return nil }
func (t storeTest) plainLookup() (_ Check, skipsDuplicate bool) {
	t.Lookups = t.with(isLookup)
	writes := func(x Access) bool {
		if x.Op == ir.KeyDelete {
			return !x.External // a cache lookup may evict expired entries
		}
		return isPlainSet(x)
	}
	return t.Check, len(t.Lookups) > 0 && len(t.with(writes)) == 0 && t.skipsWhenFound()
}

// skipsWhenFound reports whether the work is skipped when the lookup finds a record.
func (t storeTest) skipsWhenFound() bool {
	switch t.Form {
	case ir.TestsSuccess: // a lookup succeeds if it finds one, unless a helper reverses that
		if t.skipsOnYes {
			return true
		}
		return !t.cs.TestsErrorKind(t.Func, t.Node) && t.cs.failsIfFound(&t.Check)
	case ir.TestsErrorKind:
		if t.skipsOnYes {
			return t.cs.failsIfFound(&t.Check)
		}
		return t.skipsUnlessMissing()
	case ir.TestsBool:
		return t.skipsOnYes || t.mayAnswerIsNew()
	case ir.TestsPresence:
		return t.skipsOnYes
	}
	return true // any state may be the one that the first delivery left
}

// skipsUnlessMissing recognizes a test whose skipping side a duplicate takes with a nil error:
//
//	if err != sql.ErrNoRows { return err }
func (t storeTest) skipsUnlessMissing() bool {
	switch b := &t.Func.Blocks[t.Block]; {
	case !b.If.Key.IsTracked():
		return false
	case cfg.OutcomesOnEdge(t.Func, t.Block, t.Skip)[b.If.Key] != ir.Unknown: // another test has dealt with nil
		return false
	case b.DataTest() == nil: // the tested error is not recognized; for a library call, assume "not found"
		return t.Node.Entry != nil
	default:
		return cfg.MayBeFoundSide(b.DataTest(), t.Skip)
	}
}

// mayAnswerIsNew reports whether the call is a helper whose result may mean that the message is
// new: the function goes on to insert a record into the table that the helper reads.
func (t storeTest) mayAnswerIsNew() bool {
	insertsRecord := func(x Access) bool { return x.Inserts() && t.Uses(&x) && InsertsOnlyKeys(x.Effect) }
	return !t.Tentative && t.Node.Entry == nil && t.cs.funcAccesses(t.Func.Symbol).has(insertsRecord)
}

// failsIfFound reports whether check calls a helper that turns an existing record into an error:
//
//	if found, _ := receipts.Has(id); found { return errDuplicate }
func (cs *Checks) failsIfFound(check *Check) bool {
	if check.Node.DataResult {
		return false
	}
	helpers := cs.prog.IR.Lookup(cs.tracer.Callees(check.Func, check.Node)...)
	return slices.ContainsFunc(helpers, cs.returnsErrorIfFound)
}

// returnsErrorIfFound reports whether f branches on a store access, and returns a new error if that finds a record.
func (cs *Checks) returnsErrorIfFound(f *ir.Func) bool {
	for _, b := range f.Blocks {
		for _, test := range b.CallTests() {
			testsExistence := test.Kind != ir.TestsErrorKind && test.Kind != ir.TestsState
			if !testsExistence || len(cs.callAccesses(f, f.Nodes[test.Node])) == 0 {
				continue
			}
			foundSide := ir.Btoi(!test.OnTrue)
			if len(b.Succs) == 2 && cfg.ReturnsNewError(f, b.Succs[foundSide]) {
				return true
			}
		}
	}
	return false
}
