package plan

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file lists the scenarios for the error path: what a handler does only after a failure, such as
// storing a dead letter or undoing a reservation. The fault-free run does not show that path, so the
// runs of other scenarios must.

// errorPaths returns a scenario for each message whose handler is given an error by one of the given
// scenarios. It has no run of its own; see [FaultFreeRun.Variants].
func (p planner) errorPaths(faults []*Scenario) (scenarios []*Scenario) {
	for i, w := range p.Works {
		causes := slices.DeleteFunc(slices.Clone(faults), func(s *Scenario) bool {
			f := s.Faults[0]
			isInHandler := slices.ContainsFunc(w.Handler, func(o op.Operation) bool { return o.ID() == f.Operation })
			return f.Message != i || !isInHandler || !f.Kind.GivesError() || f.Kind.IsAmbiguous()
		})
		if len(causes) > 0 {
			scenarios = append(scenarios, &Scenario{
				Kind: fault.ErrorPath, Subject: p.NameOf(i), When: "the handling of an error fails too",
				Messages: []int{i}, Causes: causes,
				WhyNoRun: "no error leads to a write or publish that the fault-free run lacks",
			})
		}
	}
	return scenarios
}

// Variants returns the scenarios that s, a scenario with [Scenario.Causes], stands for. afterFault
// returns the statements and calls that the service has made after the fault of a cause. Each write
// or publish among them that the fault-free run lacks gets one variant, in which it fails after the
// first cause that leads to it.
//
// A handler may also undo a write by making the same statement again with other values. That counts too,
// unless it may be the broker's redelivery, or can only be a retry of the failed statement.
func (run *FaultFreeRun) Variants(s *Scenario, afterFault func(cause *Scenario) []op.Operation) (variants []*Scenario) {
	formOf := func(o op.Operation) string { return cmp.Or(o.Shape, o.Name.String()) }
	isKnown := map[string]bool{}
	for _, o := range slices.Concat(run.Operations()) {
		isKnown[formOf(o)] = true
	}
	w := run.Works[s.Messages[0]]
	hasFault := map[op.ID]bool{}
	for _, o := range w.Handler {
		hasFault[o.ID()] = true
	}
	for _, cause := range s.Causes {
		for _, o := range afterFault(cause) {
			isRepeat := slices.ContainsFunc(w.Handler, func(usual op.Operation) bool { return usual.Name == o.Name })
			// If the first statement with this name has failed, there is no earlier one to undo.
			isRetry := cause.Faults[0].Operation == o.Name.First()
			mayUndo := isRepeat && w.Delivery == nil && !isRetry && !hasFault[o.ID()]
			if !o.MayChange() || isKnown[formOf(o)] && !mayUndo {
				continue
			}
			isKnown[formOf(o)] = true
			hasFault[o.ID()] = true
			second := fault.Fault{Kind: fault.ErrorPath, Message: s.Messages[0], Operation: o.ID(), IsOptional: true}
			variants = append(variants, &Scenario{
				Kind: s.Kind, Subject: s.Subject, When: fmt.Sprintf("%s, and then %s fails too", cause.When, o.ID()),
				Script: cause.Script, Messages: s.Messages, Faults: append(slices.Clone(cause.Faults), second),
			})
		}
	}
	return variants
}
