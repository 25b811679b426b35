package checkthenact

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestSlowProtections(t *testing.T) {
	enginetest.Cases(t, "testdata/protections.txtar", Name, Run)
}

func TestSlowReloads(t *testing.T) {
	enginetest.Cases(t, "testdata/reloads.txtar", Name, Run)
}

func TestSlowClaimReloads(t *testing.T) {
	enginetest.Cases(t, "testdata/claimreloads.txtar", Name, Run)
}

func TestSlowRowErrors(t *testing.T) {
	enginetest.Cases(t, "testdata/rowerrors.txtar", Name, Run)
}
