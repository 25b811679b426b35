package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/cfg"
)

// Tells reports whether a failure of the effect is returned as an error by every
// function on the way up, the one that the path starts in included. Where that isn't
// known it is false.
func (w Witness) Tells() bool {
	return len(w.Path) > 0 && !w.Dropped && !slices.ContainsFunc(w.Path, func(l Level) bool { return !cfg.Tells(l.Func, l.Node) })
}
