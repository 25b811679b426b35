package protection

// A guardIndex answers questions about the guards of a step in constant time. A write behind
// a large validator has over a thousand guards, and each is compared with those of its successor.
type guardIndex struct {
	// distinct holds the first guard with each meaning, and byColumn groups those.
	distinct []Guard
	byColumn map[string][]Guard
	meanings map[Guard]bool
	required map[requirement]bool
	// comparisons counts the guards of each column that do not merely ask a helper.
	comparisons map[string]int
}

type requirement struct {
	column, literal string
	direction       direction
}

// meaning returns g without its place.
func (g Guard) meaning() Guard {
	g.At = Call{}
	return g
}

func (s *Step) guardIndex() *guardIndex {
	if s.index != nil {
		return s.index
	}
	ix := &guardIndex{
		byColumn: map[string][]Guard{}, meanings: map[Guard]bool{},
		required: map[requirement]bool{}, comparisons: map[string]int{},
	}
	for _, g := range s.Guards {
		if !g.Delegated {
			ix.comparisons[g.Column]++
		}
		if !ix.meanings[g.meaning()] {
			ix.meanings[g.meaning()] = true
			ix.required[requirement{g.Column, g.Literal, g.Requires}] = true
			ix.distinct = append(ix.distinct, g)
			ix.byColumn[g.Column] = append(ix.byColumn[g.Column], g)
		}
	}
	s.index = ix
	return ix
}

// requires reports whether a guard of s has the operands of g and direction d.
func (s *Step) requires(g Guard, d direction) bool {
	return s.guardIndex().required[requirement{g.Column, g.Literal, d}]
}

// comparisonsLike counts the guards of s on the data of g that do not merely ask a helper.
func (s *Step) comparisonsLike(g Guard) int { return s.guardIndex().comparisons[g.Column] }

// gainsGuard reports whether the code tests further stored data before a write.
func gainsGuard(was, is *Step) bool {
	for column := range is.guardIndex().byColumn {
		if was.guardIndex().byColumn[column] == nil {
			return true
		}
	}
	return false
}
