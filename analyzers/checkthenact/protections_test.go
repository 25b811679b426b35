package checkthenact

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestSlowProtections(t *testing.T) {
	enginetest.Twins(t, "testdata/protections.txtar", Name, Run)
}

func TestSlowReloads(t *testing.T) {
	enginetest.Twins(t, "testdata/reloads.txtar", Name, Run)
}

func TestSlowClaimReloads(t *testing.T) {
	enginetest.Twins(t, "testdata/claimreloads.txtar", Name, Run)
}

func TestSlowRowErrors(t *testing.T) {
	enginetest.Twins(t, "testdata/rowerrors.txtar", Name, Run)
}
