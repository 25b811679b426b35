package checkthenact_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/analysistest"
	"github.com/deliverylint/deliverylint/analyzers/checkthenact"
)

var load = analysistest.Once(checkthenact.Name)

func TestCheckThenAct(t *testing.T) { load(t).Run(t) }

func TestSlowWithoutEvaluator(t *testing.T) { load(t).WithoutEvaluator(t) }

// TestWording: every message is one sentence in the words of the design.
func TestWording(t *testing.T) { load(t).Wording(t) }

// TestSlowSameBytes: the order of maps and goroutines doesn't show.
func TestSlowSameBytes(t *testing.T) { load(t).SameBytes(t, 3) }

func TestSlowFixesWithCRLF(t *testing.T) { load(t).FixesWithCRLF(t) }

// TestFixes: what is offered builds, and the finding is gone.
func TestFixes(t *testing.T) { load(t).Fixes(t) }

func TestHandover(t *testing.T) { load(t).Handover(t) }
