package publishoutsidetxfix

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/types"
	"path/filepath"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// checkOrder fails if another call of the publisher of job, which may have the same topic, cannot go
// through its route. That message would overtake the stored ones although nothing fails.
//
// A service with its own outbox sends in both ways already. There, only the calls in the package count that
// follow job or name its topic.
func checkOrder(job *edit.Site, isOwnOutbox bool) error {
	store := storeGenerated
	if isOwnOutbox {
		store = storeOwn
	}
	topics := facts.TopicsOf(job)
	for _, other := range otherPublishes(job) {
		theirs := facts.TopicsOf(other)
		follows := edit.IndexOf(job.Behind(), other.Call) >= 0
		mayShareQueue := follows && clientOf(job) == amqpChannel // one queue can have several routing keys
		if !mayShareQueue && len(topics) > 0 && len(theirs) > 0 && !slices.Equal(topics, theirs) {
			continue
		}
		sharesTopic := other.Types == job.Types && slices.ContainsFunc(other.Call.Args, func(x ast.Expr) bool {
			value := other.Info.Types[x].Value
			return value != nil && value.Kind() == constant.String && slices.Contains(topics, constant.StringVal(value))
		})
		if isOwnOutbox && !follows && !sharesTopic {
			continue
		}
		isStorable := edit.Shared[memo.Map[storableCall, bool]](job.Module)
		if other.Types != job.Types || !isStorable.Get(storableCall{other.Call, isOwnOutbox}, func(storableCall) bool { return canStore(other, store) }) {
			return fmt.Errorf("%s (%s:%d) cannot use the same relay, and would overtake the stored messages",
				other.CalleeName(other.Call), filepath.Base(other.Name), other.Fset.Position(other.Call.Pos()).Line)
		}
	}
	return nil
}

type storableCall struct {
	*ast.CallExpr
	isOwnOutbox bool
}

// storeOwn is like storeGenerated for the module's own outbox.
func storeOwn(job, half *edit.Site, kind string) (results []finding.Fix) {
	for _, r := range rowsOf(job) {
		results = append(results, r.offer(kind, half)...)
	}
	return results
}

// otherPublishes returns the other calls that publish through the receiver or function of job.
func otherPublishes(job *edit.Site) (others []*edit.Site) {
	callees := []*types.Func{typeutil.StaticCallee(job.Info, job.Call)}
	_, sel := job.Method(job.Call)
	if sel != nil {
		methods := typeutil.IntuitiveMethodSet(job.Info.TypeOf(sel.X), nil)
		callees = slicex.Map(methods, func(m *types.Selection) *types.Func { return m.Obj().(*types.Func) })
	}
	for _, callee := range callees {
		for _, call := range facts.CallsOf(job.Module, callee) {
			switch s := job.Module.Site(call.Pkg.Fset.Position(call.Expr.Pos())); {
			case s == nil, s.Call == job.Call, s.Function() == nil, !facts.EffectsOf(s.Package, s.Call).Any(facts.Publishes):
			case isRelayed(s):
			case sameReceiver(job, s), sel != nil && job.VarOf(sel.X) == s.VarOf(edit.ReceiverOf(s.Call)):
				others = append(others, s)
			}
		}
	}
	return others
}

// isRelayed reports whether s is in a method of a publisher that a generated relay takes.
func isRelayed(s *edit.Site) bool {
	recv := s.Signature().Recv()
	return recv != nil && slices.ContainsFunc(s.Module.Lookup("Publisher"), func(obj types.Object) bool {
		return isCalledOutbox(obj.Pkg()) && types.AssignableTo(recv.Type(), obj.Type())
	})
}

// canStore reports whether a publish can be stored with the change that precedes it.
func canStore(job *edit.Site, store func(job, half *edit.Site, kind string) []finding.Fix) bool {
	if facts.MayBeInTx(job) {
		writes := facts.OuterCalls(job.File, job.Body(), facts.WritesStore)
		return len(writes) > 0 && len(fix.Offered(store(job, writes[0], category.InsideTx))) > 0
	}
	decl := job.TopLevel()
	for _, half := range slices.Backward(facts.OuterCalls(job.File, decl, facts.WritesStore|facts.Transacts)) {
		switch {
		case half.Call.End() > job.Call.Pos(), facts.Describe(job.Package, half.Call).Kind == catalog.Rollback:
		case facts.EffectsOf(job.Package, half.Call).Any(facts.Transacts):
			return len(fix.Offered(store(job, half, category.AfterCommit))) > 0
		default:
			return len(fix.Offered(store(job, half, category.DualWrite))) > 0
		}
	}
	return false
}
