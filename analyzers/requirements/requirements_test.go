package requirements_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/analysistest"
	"github.com/deliverylint/deliverylint/analyzers/requirements"
)

var load = analysistest.Once(requirements.Name)

func TestFindings(t *testing.T) { load(t).Run(t) }

func TestSlowWithoutEvaluator(t *testing.T) { load(t).WithoutEvaluator(t) }

func TestSlowSameBytes(t *testing.T) { load(t).SameBytes(t, 3) }
