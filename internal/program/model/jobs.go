package model

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file finds the kind of the job that a publish enqueues.

// Sends reports whether e publishes a message or enqueues a job, in a transaction or not.
func Sends(e *ir.Effect) bool {
	return e.Kind == catalog.Publish || e.Kind == catalog.OutboxWrite && e.Broker != ""
}

// JobKinds returns the kinds of the jobs that the last call of path enqueues, or nil unless all are known.
//
// A library's call or the row of a job table usually has the kind. But a dispatcher that asks its job
// appears to store the kinds of all jobs, so the job that is passed down the path decides then:
//
//	func (d *Dispatcher) Later(job Job) error { return d.send("jobs", job.Kind(), job) }
func JobKinds(tracer *valueflow.Tracer, path []ir.Call) []string {
	leaf := path[len(path)-1].Node
	kinds := constants(tracer.TextsAt(path, leaf.JobKinds()))
	if kinds == nil {
		kinds = storedKinds(tracer, path)
	}
	if len(kinds) == 1 {
		return kinds
	}
	for i, at := range slices.Backward(path[:len(path)-1]) {
		passed := constants(tracer.TextsAt(path[:i+1], at.Node.JobKinds()))
		isLeftOut := func(kind string) bool { return !slices.Contains(kinds, kind) && !carries(tracer, path, kind) }
		if len(passed) > 0 && !slices.ContainsFunc(passed, isLeftOut) {
			return passed
		}
	}
	return kinds
}

// constants returns the values of texts, or nil if one has a gap or is empty.
func constants(texts []ir.Text) (values []string) {
	for _, t := range texts {
		value, _ := t.Const()
		if value == "" {
			return nil
		}
		values = append(values, value)
	}
	return values
}

// carries reports whether the last call of path is given a constant as part of its data.
func carries(tracer *valueflow.Tracer, path []ir.Call, constant string) bool {
	return slices.ContainsFunc(path[len(path)-1].Node.ArgLineage, func(arg *ir.Lineage) bool {
		return slices.Contains(tracer.ConstsAt(path, arg), constant)
	})
}

// storedKinds returns the constants that the last call of path stores as the kind of a row in a job table.
func storedKinds(tracer *valueflow.Tracer, path []ir.Call) []string {
	effects := path[len(path)-1].Node.Effects
	i := slices.IndexFunc(effects, func(e ir.Effect) bool { return e.Broker == summary.JobTableBroker })
	if i < 0 {
		return nil
	}
	e := &effects[i]
	columns, _ := e.Columns()
	for j, column := range columns {
		if !heuristic.JobKind.Matches(column) {
			continue
		}
		value := e.Data.Whole.Column(column)
		if sql := e.Statement; sql != nil && j < len(sql.Set) {
			if literal := sql.Set[j].Literal; literal != "" {
				return []string{literal}
			}
			value = e.LineageOf(sql.Set[j])
		}
		if tracer.At(path, value) == ir.FromConst {
			return tracer.ConstsAt(path, value)
		}
	}
	return nil
}
