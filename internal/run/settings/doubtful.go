package settings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file decides whether doubtful findings are shown. A flag decides, or else the settings, or else the size.

// SetDoubtful overrides the key doubtful, unless choice is "".
func (s *Settings) SetDoubtful(choice catalog.Doubtful) error {
	if known := catalog.DoubtfulValues(); choice != "" && !slices.Contains(known, string(choice)) {
		return fmt.Errorf("unknown value %q (known: %s)", choice, strings.Join(known, ", "))
	}
	s.doubtfulFlag = choice
	return nil
}

// Doubtful returns the choice that applies, and whether a flag has made it.
func (s *Settings) Doubtful() (_ catalog.Doubtful, isFlag bool) {
	return cmp.Or(s.doubtfulFlag, s.doubtful, catalog.DoubtfulBySize), s.doubtfulFlag != ""
}

// Size returns the size of the module at root, in the revision that s belongs to.
func (s *Settings) Size(model *repo.Model, root string) repo.Size {
	return model.Size(root, s.Overlay, s.Excludes)
}

// Withholding says whether the doubtful findings of the module at root are withheld.
func (s *Settings) Withholding(model *repo.Model, root string) finding.Withholding {
	switch choice, _ := s.Doubtful(); {
	case s.newer != nil:
		return s.newer.Withholding(model, root)
	case choice == catalog.DoubtfulWithheld:
		return finding.OnRequest
	case choice == catalog.DoubtfulBySize && s.Size(model, root).IsLarge():
		return finding.BySize
	}
	return finding.NotWithheld
}

// Follow makes s, the settings of an earlier revision, doubt and withhold what those of a newer one do.
// A change of the size or of the guesses then adds no finding and removes none.
func (s *Settings) Follow(newer *Settings) {
	s.newer = newer
	isSame := func(a, b catalog.NamedSymbol) bool { return a.Symbol == b.Symbol }
	if guesses := newer.Catalog.Confirmed(); !slices.EqualFunc(s.Catalog.Confirmed(), guesses, isSame) {
		s.Catalog = s.Catalog.WithConfirmed(guesses)
		s.read = fmt.Appendln(s.read, "guesses", guesses)
	}
}
