package store

import (
	"slices"
	"strings"
	"unicode"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file parses the update expressions of DynamoDB.

// An action is one change that an update expression makes. This one has three:
//
//	SET stock = stock - :n, tags = list_append(tags, :t) ADD total :amount
type action struct {
	verb actionVerb
	// target is the attribute, such as "stock", or an alias such as "#s" whose attribute is not known.
	target string
	// value holds the words after the target and any "=", such as "stock", "-" and ":n".
	value []string
}

// An actionVerb is the keyword that starts a list of actions, in upper case.
type actionVerb string

const (
	verbSet    actionVerb = "SET"
	verbAdd    actionVerb = "ADD"
	verbRemove actionVerb = "REMOVE"
	verbDelete actionVerb = "DELETE"
)

func isActionVerb(word string) bool {
	return slices.Contains([]actionVerb{verbSet, verbAdd, verbRemove, verbDelete}, actionVerb(strings.ToUpper(word)))
}

// parseActions returns the actions of an update expression in order. It does not check the syntax.
func parseActions(expression string, aliases []ir.RequestAlias) (actions []action) {
	var verb actionVerb
	for words := expressionWords(expression); len(words) > 0; {
		word := words[0]
		words = words[1:]
		if isActionVerb(word) {
			verb = actionVerb(strings.ToUpper(word))
		} else if word != "," {
			value := operandWords(words)
			words = words[len(value):]
			if len(value) > 0 && value[0] == "=" {
				value = value[1:]
			}
			actions = append(actions, action{verb: verb, target: expandAliases(word, aliases), value: value})
		}
	}
	return actions
}

// attribute returns the name of the attribute that x changes. An unknown alias such as #stock is taken to spell it.
func (x action) attribute() string { return strings.ReplaceAll(x.target, "#", "") }

// placeholder returns the value of x if that is a lone placeholder, and otherwise "".
func (x action) placeholder() string {
	if len(x.value) == 1 && strings.HasPrefix(x.value[0], ":") {
		return x.value[0]
	}
	return ""
}

// readAttributes returns the attributes in the value of x, as written.
func (x action) readAttributes() []string {
	return slices.DeleteFunc(slices.Clone(x.value), func(word string) bool {
		isFunction := word == "list_append" || word == "if_not_exists"
		return isFunction || strings.ContainsAny(word, ":(),+-")
	})
}

// operandWords returns the words up to the end of the current action: a comma or verb outside parentheses.
func operandWords(words []string) []string {
	depth := 0
	for i, word := range words {
		switch {
		case word == "(":
			depth++
		case word == ")":
			depth--
		case depth == 0 && (word == "," || isActionVerb(word)):
			return words[:i]
		}
	}
	return words
}

// expressionWords splits an expression into names, placeholders and single punctuation marks.
func expressionWords(expression string) []string {
	var spaced strings.Builder
	for _, r := range expression {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || strings.ContainsRune("_#:.[]", r) {
			spaced.WriteRune(r)
		} else {
			spaced.WriteString(" " + string(r) + " ")
		}
	}
	return strings.Fields(spaced.String())
}
