package paths

import (
	"math/big"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// A lazyWitness is a non-empty set of witnesses: a single one, those of inner as seen
// from call, or the union of inner and other. Few witnesses are ever read, so sets and
// paths are built on demand.
type lazyWitness struct {
	call         ir.Call // the outermost call of the first member
	inner, other *lazyWitness
	outer        *lazyWitness    // the latest result of seenFrom
	built        *Witness        // cache of get
	reported     *ir.Node        // cache of site
	members      *[]*lazyWitness // cache of all
	// sites holds the numbers of the reported calls if all members are adopted, or is nil.
	// Such witnesses accumulate through callers, so their sets can be large.
	sites *big.Int
	// effect is the kind of effect of the first member, and isSet reports whether there may be others.
	effect ir.Kinds
	isSet  bool
	// isDoubtful reports whether all members are, and isPossible whether call makes them so.
	// A single doubtful witness may have a fallback; see doubts.go.
	isDoubtful, isPossible bool
	fallback               *lazyWitness
}

// lazy wraps w, whose path must not be empty.
func lazy(w Witness) *lazyWitness {
	return &lazyWitness{call: w.Path[0], built: &w, effect: w.effectKind(), isDoubtful: w.isDoubtful}
}

// get returns the first member of l.
func (l *lazyWitness) get() Witness {
	if l.other != nil {
		return l.inner.get()
	}
	if l.built == nil {
		var buffer [usualDepth]ir.Call
		path, rest := l.appendPath(buffer[:0])
		w := *rest
		w.Path = slices.Clip(slices.Clone(path))
		w.Dropped = w.Dropped || slices.ContainsFunc(path[:len(path)-len(rest.Path)], func(c ir.Call) bool { return c.Node.ErrIgnored })
		w.isDoubtful = l.isFirstDoubtful()
		l.built = &w
	}
	return *l.built
}

// isFirstDoubtful reports whether the first member of l is doubtful.
func (l *lazyWitness) isFirstDoubtful() bool {
	for l.isSet && !l.isDoubtful {
		l = l.inner
	}
	return l.isDoubtful
}

// usualDepth is a length that few paths exceed.
const usualDepth = 48

// appendPath appends the path of the first member of l, and returns the built witness in which that ends.
// It builds none of those in between, whose paths together would take the square of its length.
func (l *lazyWitness) appendPath(path []ir.Call) ([]ir.Call, *Witness) {
	for ; l.built == nil; l = l.inner {
		if l.other == nil {
			path = append(path, l.call)
		}
	}
	return append(path, l.built.Path...), l.built
}

// union returns the members of l, which may be nil, and of other.
func (l *lazyWitness) union(other *lazyWitness) *lazyWitness {
	if l == nil || l == other || other.other != nil && other.inner == l {
		return other
	}
	if l.other == other || l.other != nil && l.inner == other {
		return l
	}
	var sites *big.Int
	if l.sites != nil && other.sites != nil {
		if isSubset(other.sites, l.sites) {
			return l
		}
		if isSubset(l.sites, other.sites) {
			return other
		}
		sites = new(big.Int).Or(l.sites, other.sites)
	}
	return &lazyWitness{call: l.call, inner: l, other: other, sites: sites, effect: l.effect, isSet: true, isDoubtful: l.isDoubtful && other.isDoubtful}
}

func isSubset(a, b *big.Int) bool {
	for i, word := range a.Bits() {
		if i >= len(b.Bits()) || word&^b.Bits()[i] != 0 {
			return false
		}
	}
	return true
}

// seenFrom returns the members of l, prefixed with a call of their function. isPossible says
// whether that function is only a possible callee.
func (l *lazyWitness) seenFrom(call ir.Call, isPossible bool) *lazyWitness {
	if l.outer != nil && l.outer.call == call && l.outer.isPossible == isPossible {
		return l.outer
	}
	l.outer = &lazyWitness{
		call: call, inner: l, sites: l.sites, effect: l.effect, isSet: l.isSet,
		isDoubtful: l.isDoubtful || isPossible, isPossible: isPossible,
	}
	if l.fallback != nil && !isPossible {
		l.outer.fallback = l.fallback.seenFrom(call, false)
	}
	return l.outer
}

// adopted returns one member of l for each site that is not in done, and adds these
// sites to done. It skips the members that end in the call except.
func (l *lazyWitness) adopted(done *big.Int, except *ir.Node) []*lazyWitness {
	if isSubset(l.sites, done) {
		return nil
	}
	members := slices.DeleteFunc(l.collect(new(big.Int).Set(done)), func(m *lazyWitness) bool {
		for m.inner != nil {
			m = m.inner
		}
		return m.built.Leaf() == except
	})
	for _, m := range members {
		done.Or(done, m.sites)
	}
	return members
}

func (l *lazyWitness) collect(seen *big.Int) []*lazyWitness {
	switch {
	case isSubset(l.sites, seen):
		return nil
	case l.other != nil:
		return append(l.inner.collect(seen), l.other.collect(seen)...)
	case !l.isSet:
		seen.Or(seen, l.sites)
		return []*lazyWitness{l}
	}
	members := l.inner.collect(seen)
	for i, m := range members {
		members[i] = m.seenFrom(l.call, l.isPossible)
	}
	return members
}

// all returns one member of l for each reported call. It may keep another as its fallback.
func (l *lazyWitness) all() []*lazyWitness {
	if !l.isSet {
		return []*lazyWitness{l}
	}
	if l.members == nil {
		var members []*lazyWitness
		if l.other != nil {
			members = slices.Concat(l.inner.all(), l.other.all())
		} else {
			for _, inner := range l.inner.all() {
				members = append(members, inner.seenFrom(l.call, l.isPossible))
			}
		}
		index, distinct := map[*ir.Node]int{}, members[:0]
		for _, m := range members {
			if i, ok := index[m.site()]; ok {
				distinct[i] = distinct[i].orElse(m)
			} else {
				index[m.site()], distinct = len(distinct), append(distinct, m)
			}
		}
		l.members = &distinct
	}
	return *l.members
}

// site returns the reported call of the single witness l.
func (l *lazyWitness) site() *ir.Node {
	if l.reported == nil {
		var buffer [usualDepth]ir.Call
		path, rest := l.appendPath(buffer[:0])
		l.reported = Witness{Path: path, owner: rest.owner}.ReportedFrame().Node
	}
	return l.reported
}
