package baseline

import "github.com/deliverylint/deliverylint/internal/result/finding"

// maxUnlisted is the number of findings with one identity that may precede a listed one
// without being listed themselves, as those with an ignore comment do.
const maxUnlisted = 32

// A Matcher tells whether an entry was written for a finding with a given identity. A fingerprint
// hashes the identity and an ordinal, so the Matcher tries the possible ordinals, once for each identity.
type Matcher struct {
	total      int
	inFunction map[function]int // the number of entries
	isListed   map[string]bool  // by fingerprint
	isTried    map[finding.Identity]bool
	identities map[string]finding.Identity // of the listed fingerprints, as far as they are known
}

type function struct{ pkg, name string }

// NewMatcher returns a Matcher for the present entries of f.
func NewMatcher(f *File) *Matcher {
	m := &Matcher{len(f.Entries), map[function]int{}, map[string]bool{}, map[finding.Identity]bool{}, map[string]finding.Identity{}}
	for _, e := range f.Entries {
		m.inFunction[function{e.Package, e.Function}]++
		m.isListed[e.Fingerprint] = true
	}
	return m
}

// Matches reports whether e has the fingerprint of a finding with the identity of f.
func (m *Matcher) Matches(e Entry, f *finding.Finding) bool {
	id := f.Identity()
	if !m.isTried[id] {
		m.isTried[id] = true
		for ordinal := range min(m.total, m.inFunction[function{f.Package, f.Function}]+maxUnlisted) {
			if fingerprint := id.Fingerprint(ordinal); m.isListed[fingerprint] {
				m.identities[fingerprint] = id
			}
		}
	}
	return m.identities[e.Fingerprint] == id
}
