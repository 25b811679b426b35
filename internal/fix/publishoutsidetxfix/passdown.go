package publishoutsidetxfix

import (
	"cmp"
	"errors"
	"go/ast"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file passes a transaction down to the helpers that make a change and insert its job.

// passJobDown inserts a job in the transaction of the change half, where helpers run either. rows are the
// calls that could replace the insert; one that takes a transaction already is preferred.
func passJobDown(job, half *edit.Site, kind string, rows []*row) []finding.Fix {
	rows = slices.DeleteFunc(slices.Clone(rows), func(r *row) bool { return r.way != facts.ByParam })
	if len(rows) != 1 {
		r, err := passedRow(job, half)
		if err != nil {
			return fix.Declined(err)
		}
		rows = []*row{r}
	}
	rows[0].passesDown = true
	return rows[0].offer(kind, half)
}

// wrap returns a new transaction for statements that make a change, in which r is stored too.
func (r *row) wrap(write *edit.Site, stmts []ast.Stmt) (*rewrite.Tx, error) {
	if !r.passesDown {
		return rewrite.WrapInTx(write, stmts)
	}
	tx, err := rewrite.PassDown(write, stmts, nil)
	if err == nil {
		r.alsoAdapt(tx.Adapt)
	}
	return tx, err
}

// passedRow returns the row that is job itself, once its helper takes the transaction of the change half, which may be nil.
func passedRow(job, half *edit.Site) (*row, error) {
	route, err := rewrite.RouteOf(job)
	if err == nil && half != nil {
		err = route.CheckHolder(half)
	}
	if err = cmp.Or(err, facts.MayCommitLater(job, job.Call)); err != nil {
		return nil, err
	}
	name := job.CalleeName(job.Call)
	if route.TxType() == nil || facts.EffectsOf(job.Package, job.Call).Any(facts.ReadsStore|facts.Changes) {
		return nil, errors.New(name + " is not a plain insert on a connection pool")
	}
	r := &row{
		Site: job, message: "insert the job in the transaction of the change",
		tx: route.TxType(), way: facts.ByParam, results: job.ResultsOf(job.Call).Len() - 1,
	}
	r.call = func(e *edit.Edits, at *place) string {
		isOtherContext := func(arg ast.Expr) bool { return edit.IsContext(job.Info.TypeOf(arg)) && job.Source(arg) != at.ctx }
		if at.ctx != "" && slices.ContainsFunc(job.Call.Args, isOtherContext) {
			at.review.decline(name + " has a context of its own, whose values the job may need")
		}
		return sameCallWith(job, route.Pass)(e, at)
	}
	r.review = func(db origin.Origin) (v review) {
		v.sameDatabase("the job table", route.Origin(), db)
		if route.Rejects {
			v.assume("the change is not wanted if " + name + " refuses its job")
		}
		return v
	}
	r.alsoAdapt(func(c *edit.Change) error { return route.Adapt(c, r.tx) })
	return r, nil
}

// alsoAdapt makes the fix that stores r edit some helpers too.
func (r *row) alsoAdapt(adapt func(*edit.Change) error) {
	r.adapters = append(r.adapters, adapt)
	r.finish = func(e *edit.Edits, _ *place, v review) []finding.Fix {
		change := r.Change()
		change.Include(e)
		for _, adapt := range r.adapters {
			if err := adapt(change); err != nil {
				return fix.Declined(err)
			}
		}
		return change.Unsafe(r.message, append(v.assumptions, "the change is not wanted if its job cannot be stored")...)
	}
}
