package assignstate_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/analysistest"
	"github.com/deliverylint/deliverylint/analyzers/assignstate"
)

var load = analysistest.Once(assignstate.Name)

func TestAssignState(t *testing.T) { load(t).Run(t) }

func TestSlowWithoutEvaluator(t *testing.T) { load(t).WithoutEvaluator(t) }

// TestWording: every message is one sentence in the words of the design.
func TestWording(t *testing.T) { load(t).Wording(t) }

// TestSlowSameBytes: the order of maps and goroutines doesn't show.
func TestSlowSameBytes(t *testing.T) { load(t).SameBytes(t, 3) }

func TestSlowFixesWithCRLF(t *testing.T) { load(t).FixesWithCRLF(t) }

// TestFixes: what is offered builds, and the finding is gone.
func TestFixesSample(t *testing.T) { load(t).Fixes(t) }
