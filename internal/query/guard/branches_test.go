package guard_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestBranchOnStoredState(t *testing.T) {
	enginetest.NearMiss(t, "guard.branchOnStoredState", skipIf("region", `<<v~value>> == "eu"`), func(t *testing.T, src string) (names []string) {
		c := parse(t, src, credit)
		for found := range c.finder.DuplicateGuards(c.chain) {
			names = append(names, found.Case)
		}
		return names
	})
}
