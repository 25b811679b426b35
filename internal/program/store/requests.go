package store

import (
	"slices"
	"strings"
	"unicode"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file classifies the writes that a request describes, as in DynamoDB and Elasticsearch.

// updateRequestRepeat classifies a DynamoDB update, which is not idempotent if it adds to an
// attribute and its condition does not exclude the items that it has changed.
func updateRequestRepeat(e *ir.Effect, a Resolver) (*Repeat, verdict.Reason) {
	texts := a.Consts(e.Data.Whole.Field(catalog.RequestUpdate))
	if len(texts) == 0 { // it comes from an expression builder
		return nil, verdict.SQLUnresolved.Reason()
	}
	var added []Repeat
	for _, text := range texts {
		added = append(added, additionsIn(text)...)
	}
	if len(added) == 0 {
		return saveRepeat(e, a)
	}
	at := slices.IndexFunc(added, func(r Repeat) bool { return !heuristic.CounterColumn.Matches(r.Column) })
	switch {
	case at < 0:
		return nil, heuristic.CounterColumn.Find(added[0].Column).Reason(verdict.AuxiliaryName)
	case mayRejectRepeat(e.Data.Whole.Field(catalog.RequestCondition), a):
		return nil, verdict.PossibleGuard.With("the condition of the request")
	}
	return &added[at], verdict.Reason{}
}

// additionsIn returns the attributes that an update expression adds or appends to:
//
//	SET stock = stock - :n, tags = list_append(tags, :t) ADD total :amount
func additionsIn(expression string) (added []Repeat) {
	keyword := ""
	words := expressionWords(expression)
	for i := 0; i < len(words); i++ {
		switch word := words[i]; {
		case slices.Contains([]string{"SET", "ADD", "REMOVE", "DELETE"}, strings.ToUpper(word)):
			keyword = strings.ToUpper(word)
		case keyword == "ADD" && i+1 < len(words) && strings.HasPrefix(words[i+1], ":"):
			// The operand may be a set, which ignores a second addition, so this is not an error.
			added = append(added, Repeat{Kind: RepeatAdd, Column: strings.TrimPrefix(word, "#"), Counts: true})
		case keyword == "SET" && i+1 < len(words) && words[i+1] == "=":
			value := operandWords(words[i+2:])
			switch name := strings.TrimPrefix(word, "#"); {
			case !slices.Contains(value, word): // the old value is not used
			case slices.Contains(value, "list_append"):
				added = append(added, Repeat{Kind: RepeatAppend, Column: name})
			case slices.Contains(value, "+"), slices.Contains(value, "-"):
				added = append(added, Repeat{Kind: RepeatAdd, Column: name})
			}
		}
	}
	return added
}

// operandWords returns the words of the value that starts an assignment's right side.
func operandWords(words []string) []string {
	depth := 0
	for i, word := range words {
		switch {
		case word == "(":
			depth++
		case word == ")":
			depth--
		case depth == 0 && slices.Contains([]string{",", "ADD", "REMOVE", "DELETE"}, word):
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

// mayRejectRepeat reports whether a condition expression may fail for the second run of its
// update. A test that the item exists does not, nor does a lower bound such as stock >= :n.
func mayRejectRepeat(condition *ir.Lineage, a Resolver) bool {
	texts := a.Consts(condition)
	if len(texts) == 0 {
		return a.Sources(condition)&^ir.FromConst != 0
	}
	return slices.ContainsFunc(texts, func(text string) bool {
		text = strings.ReplaceAll(strings.ToLower(text), ">=", ">")
		return strings.ContainsAny(text, "=<") || strings.Contains(text, "not")
	})
}

// IsConditionalPut reports whether e is a DynamoDB put that fails if its item exists.
func IsConditionalPut(e *ir.Effect, a Resolver) bool {
	return e.Data.InRequest && e.Op == catalog.Save && slices.ContainsFunc(a.Consts(e.Data.Whole.Field(catalog.RequestCondition)), func(text string) bool {
		return strings.Contains(text, catalog.AttributeAbsent)
	})
}

// indexesWithoutID reports whether e sends a document to a search index, and leaves it to the
// server to generate the ID.
func indexesWithoutID(e *ir.Effect, a Resolver) bool {
	request := e.Data.Whole
	if e.Op != catalog.Index || !e.Data.InRequest || !slices.Contains(request.FieldNames(), catalog.IndexRequestBody) {
		return false
	}
	return !slices.Contains(request.FieldNames(), catalog.IndexRequestID) && a.Sources(request.Field(catalog.IndexRequestID))&^ir.FromConst == 0
}
