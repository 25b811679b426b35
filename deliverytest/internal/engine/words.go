package engine

import (
	"errors"
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file decides which parts of Redis keys and URL paths are fixed words, and so belong to the
// names of operations.
//
// A long part is a word only if the code contains it. That test does not work for a short part: a
// word may come from a configuration file, and a large binary contains many random codes by chance.
// So a short part is a word if both fault-free runs have it. If these runs show that the service
// generates short codes, they are made again, since their operations have codes in their names.

// longestCode is the length in bytes up to which only the fault-free runs can tell a fixed word
// from a random code.
const longestCode = 6

// errRandomCodes says that the fault-free runs have taken random codes for fixed words, and must be
// made again.
var errRandomCodes = errors.New("the fault-free runs have random codes in the names of their operations")

// A vocabulary holds what a test has learned about the short parts of keys and paths. All runs of
// the test share it.
type vocabulary struct {
	// mu guards the fields below.
	mu sync.Mutex
	// seen holds the short parts that each run has had, until the fault-free runs are compared.
	seen map[*run]map[string]bool
	// fixed holds the short parts that both fault-free runs or the setup have had. It is nil until
	// those runs have been compared.
	fixed map[string]bool
	// hasCodes is true if the fault-free runs have shown that the service generates short codes.
	hasCodes bool
	// codes holds the short parts that were taken for generated codes, if hasCodes is true.
	codes map[string]bool
}

// IsWord implements [op.Host].
func (p *Process) IsWord(text string) bool {
	r, v := p.run, p.run.vocabulary
	if !r.LooksLikeWord(text) {
		return false
	} else if len(text) > longestCode {
		return r.IsInCode(text)
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.fixed == nil {
		if v.seen[r] == nil {
			v.seen[r] = map[string]bool{}
		}
		v.seen[r][text] = true
		return true
	}
	// A part that no fault-free run has had may be a word from the service's handling of errors.
	if v.fixed[text] || !v.hasCodes && r.IsInCode(text) || state.IsKnown(text, r.Messages, r.seed) {
		return true
	}
	v.codes[text] = v.hasCodes
	return false
}

// isCode reports whether text is a short code that the service has generated for a key or a path.
func (v *vocabulary) isCode(text string) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.codes[text]
}

// learnWords compares the short parts of the keys and paths in the first fault-free run with those
// of the fault-free run second. It returns errRandomCodes if the service generates such parts. Only
// its first call has an effect.
func (t *Test) learnWords(second *run) error {
	v := t.vocabulary
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.fixed != nil {
		return nil
	}
	v.fixed = map[string]bool{}
	for text := range v.seen[t.kept[0]] { // each run starts with the keys of the setup
		v.fixed[text] = true
	}
	// One run may have more words than the other, if a background task of a program has run in it.
	// But those words are in the code, and the other run has no others in their place.
	hasOwn := map[*run]bool{}
	for _, r := range []*run{t.first, second} {
		for text := range v.seen[r] {
			if v.fixed[text] || v.seen[t.first][text] && v.seen[second][text] {
				v.fixed[text] = true
			} else {
				hasOwn[r] = true
				v.hasCodes = v.hasCodes || len(hasOwn) == 2 || !t.IsInCode(text)
			}
		}
	}
	v.seen = nil
	if v.hasCodes {
		return errRandomCodes
	}
	return nil
}
