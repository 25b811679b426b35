package missinginbox

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// commitsWithJob applies if the write is in the transaction that locks its job, and only
// another statement can fail after it:
//
//	_, err := job.Tx().Exec(ctx, credit); return err
//
// The case follows the library, which commits that transaction when the job ends, even with an
// error, after which the job runs again. A failed statement likely aborts the transaction instead.
func (c *checker) commitsWithJob(s *candidate) verdict.Reason {
	write := s.chain.Path[len(s.chain.Path)-1]
	inJobTx := func(e *ir.Effect) bool {
		return e.Class == catalog.Tx && slices.ContainsFunc(c.pass.Prog.Values.DefinitionsIn(write.Func, e.Handle, valueflow.Search{Everywhere: true}), isJobTx)
	}
	if write.Node.HasEffect(inJobTx) && !slices.ContainsFunc(s.chain.Path, mayFailAfter) {
		return verdict.PossibleGuard.With("the write commits together with the end of its job")
	}
	return verdict.Reason{}
}

func isJobTx(d valueflow.Definition) bool {
	n := d.Call().Node
	return n != nil && n.Mode().JobTx
}

// mayFailAfter reports whether a function may return an error after a call has succeeded,
// other than that of a statement in a transaction.
func mayFailAfter(at ir.Call) bool {
	f, g := at.Func, cfg.GraphOf(at.Func)
	aborts := func(n *ir.Node) bool {
		return n == at.Node || n.HasEffect(func(e *ir.Effect) bool { return e.Class == catalog.Tx })
	}
	followsAbort := func(d cfg.Decision) bool {
		return d.RequiresError() && slices.ContainsFunc(cfg.Sources(f, d.If.Key), aborts)
	}
	return f.Any(func(n *ir.Node) bool {
		if !cfg.MayReturnError(f, n) || !g.Before(at.Node, n) {
			return false
		}
		return !slices.ContainsFunc(cfg.Sources(f, n.Err.Key), aborts) && !slices.ContainsFunc(g.Decisions(n), followsAbort)
	})
}
