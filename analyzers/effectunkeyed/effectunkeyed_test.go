package effectunkeyed_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/analysistest"
	"github.com/deliverylint/deliverylint/analyzers/effectunkeyed"
)

var load = analysistest.Once(effectunkeyed.Name)

func TestFindings(t *testing.T) { load(t).Run(t) }

func TestSlowWithoutEvaluator(t *testing.T) { load(t).WithoutEvaluator(t) }

func TestVerdicts(t *testing.T) { load(t).Verdicts(t) }

func TestWording(t *testing.T) { load(t).Wording(t) }

func TestSlowSameBytes(t *testing.T) { load(t).SameBytes(t, 3) }

func TestSlowFixesWithCRLF(t *testing.T) { load(t).FixesWithCRLF(t) }

func TestFixes(t *testing.T) { load(t).Fixes(t) }
