package recovery

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
)

// possibleLosses holds the beginnings of the doubts about a relay that name a way to lose a row.
// The other doubts say that some code was not found or not understood.
var possibleLosses = []string{
	markedFailed, markedUnsent, marksUnpublished, setAside, staysLeased, agesOut, onlyBuffered, dropsSilently, discardsError,
}

// LossIn returns the way to lose a row that a doubt about a relay names, or "". It has no name from the user's code.
func LossIn(doubt verdict.Reason) string {
	i := slices.IndexFunc(possibleLosses, func(loss string) bool { return strings.HasPrefix(doubt.Detail, loss) })
	switch {
	case doubt.Code != verdict.RelayUnresolved:
		return ""
	case i >= 0:
		return possibleLosses[i]
	case doubt.IsObserved:
		return doubt.Detail
	}
	return ""
}
