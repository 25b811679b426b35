package publishoutsidetxfix

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

const recipes = "https://github.com/deliverylint/deliverylint/blob/main/docs/recipes.md"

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
