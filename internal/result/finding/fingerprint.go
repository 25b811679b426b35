package finding

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"go/token"
	"slices"
	"strconv"
)

// An Identity is what stays the same in a finding after edits elsewhere: it has no
// line numbers and no wording. Several findings in one function may share it.
type Identity struct {
	rule, category, pkg, function, callee string
}

// Identity returns the identity of f.
func (f *Finding) Identity() Identity {
	return Identity{f.Rule, cmp.Or(f.FormerCategory, f.Category), f.Package, f.Function, f.Callee}
}

// Fingerprint fills in the Fingerprint of each finding. Findings that are equal
// in rule, package, function and callee are told apart by their order in the
// source, so the list is sorted first.
//
// Stored baselines number a violation in a helper's goroutine once, at its place
// in the helper. The findings at the helper's callers are therefore numbered last, and
// so are those that [Finding.IsNumberedLast] selects.
func Fingerprint(list []Finding) {
	Sort(list)
	var places, callers, last []*Finding
	for i := range list {
		if list[i].IsNumberedLast && list[i].InHelper == nil {
			last = append(last, &list[i])
			continue
		}
		places = append(places, cmp.Or(list[i].InHelper, &list[i]))
		if list[i].InHelper != nil {
			callers = append(callers, &list[i])
		}
	}
	slices.SortStableFunc(places, func(a, b *Finding) int { return comparePos(a.Pos, b.Pos) })
	seen := make(map[Identity][]token.Position, len(list))
	for _, f := range slices.Concat(places, callers, last) {
		id := f.Identity()
		if !slices.Contains(seen[id], f.Pos) {
			seen[id] = append(seen[id], f.Pos)
		}
		f.Fingerprint = id.Fingerprint(slices.Index(seen[id], f.Pos))
	}
}

// ID returns the start of a fingerprint, by which a command line names its finding.
func ID(fingerprint string) string { return fmt.Sprintf("%.8s", fingerprint) }

// Fingerprint returns the fingerprint of the finding with this identity that has ordinal others before it.
func (id Identity) Fingerprint(ordinal int) string {
	text := make([]byte, 0, 256)
	for _, part := range []string{id.rule, id.category, id.pkg, id.function, id.callee, strconv.Itoa(ordinal)} {
		// The length in front keeps ("ab", "c") and ("a", "bc") apart.
		text = append(strconv.AppendInt(text, int64(len(part)), 10), ':')
		text = append(append(text, part...), '\n')
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:16])
}
