package blackbox

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestBranchOnStoredState(t *testing.T) {
	const src = `if <<jobs.Stopped(id)~id == "">> { return nil } --- --- var jobs interface{ Stopped(string) bool }`
	enginetest.NearMiss(t, "guard.branchOnStoredState", src, func(t *testing.T, src string) (names []string) {
		c := parse(t, src, credit)
		for found := range c.finder.DuplicateGuards(c.chain) {
			names = append(names, found.Case)
		}
		return names
	})
}
