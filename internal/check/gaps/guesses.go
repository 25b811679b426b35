package gaps

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// OfGuesses returns a gap for each function whose confirmation the withheld findings need to be reported.
func OfGuesses(withheld []finding.Finding) (list []Gap) {
	index := map[string]int{}
	for _, f := range withheld {
		for _, guess := range f.Doubt.Guesses {
			if _, ok := index[guess.Symbol]; !ok {
				index[guess.Symbol] = len(list)
				list = append(list, Gap{
					Kind: Guess, Subject: guess.Symbol, Pos: guess.Pos,
					Message: "only a name suggests that " + guess.Claim, Advice: "do that only if the guess is right",
				})
			}
			g := &list[index[guess.Symbol]]
			if !slices.Contains(g.Sites, f.Pos) {
				g.Sites = append(g.Sites, f.Pos)
			}
			if !slices.Contains(g.Rules, f.Rule) {
				g.Rules = append(g.Rules, f.Rule)
			}
		}
	}
	for i := range list {
		list[i].Message += ", so findings are hidden at " + phrase.Count(len(list[i].Sites), "place")
	}
	return list
}
