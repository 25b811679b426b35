package publishoutsidetx

import (
	"cmp"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/know/finding"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

const recipes = "https://github.com/deliverylint/deliverylint/blob/main/docs/recipes.md"

// storeLibrary returns the catalog library that makes the change of s, or "".
func (c *checker) storeLibrary(s *paths.Candidate) string {
	path := s.Other().Path
	write := path[len(path)-1].Node
	if entry := cmp.Or(write.Entry, c.prog.Calls.Resolve(write).Entry); entry != nil {
		return entry.Library
	}
	return ""
}

// recipeFor declines with a link to the outbox recipe for a library. It returns nil if
// there is no recipe.
func recipeFor(library string) []finding.Fix {
	var store string
	switch library {
	case "mongo-driver":
		store = "MongoDB"
	case "dynamodb", "guregu-dynamo", "ddb":
		store = "DynamoDB"
	default:
		return nil
	}
	return fix.Decline("no outbox is generated for "+store, "follow the recipe at "+recipes+"#"+strings.ToLower(store))
}
