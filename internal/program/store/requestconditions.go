package store

import (
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file reads the condition expressions of DynamoDB requests, to decide whether one may stop a
// duplicate or a late message:
//
//	attribute_not_exists(id)    stops a duplicate
//	updated < :sent             stops both
//	attribute_exists(id)        stops neither
//
// For that, a condition is only searched for operators and keywords. One whose text is computed at run
// time may stop anything. In a transaction, a condition that fails for one part cancels all parts.
//
// The key of a table is not known, so the attribute in a test of existence is taken to be the key. For
// another attribute, that can be wrong both ways: attribute_not_exists stops nothing if the put omits the
// attribute, and attribute_exists does stop a duplicate if another part of a transaction tests and removes it.

// RequestCondition stands for a condition expression among the Keys of an [Overwrite].
const RequestCondition = "condition"

// testsExistence matches a condition that only asks whether an attribute exists.
// Its first group is "not_" or "", and its second is the attribute or its alias.
var testsExistence = regexp.MustCompile(`^\s*attribute_(not_)?exists\s*\(\s*(#?\w+)\s*\)\s*$`)

// requestConditionKeys returns the Keys of the [Overwrite] of e: RequestCondition if a condition of e or
// of its transaction may stop a late message, and otherwise none.
func requestConditionKeys(e *ir.Effect, values Resolver) []string {
	request := &e.Data.Request
	mayStop := func(text string) bool {
		text = expandAliases(text, request.Aliases)
		return mayStopLateMessage(text) || isVersionEquality(text) && comparesWithMessage(e, text, values)
	}
	// The values of another part are not known, so the version that it expects may come from the message.
	partMayStop := func(part ir.RequestPart) bool { return mayHaveCondition(part.Condition, values, testsContents) }
	if mayHaveCondition(request.Condition, values, mayStop) || slices.ContainsFunc(request.Beside, partMayStop) {
		return []string{RequestCondition}
	}
	return nil
}

// requestComparisons returns the comparisons of a condition, which it reads as SQL. Aliases are
// resolved afterwards, since an attribute such as "order" is no name in SQL.
func requestComparisons(condition string, aliases []ir.RequestAlias) []sqltext.Column {
	used := aliasName.FindAllString(condition, -1)
	asSQL := absentAttribute.ReplaceAllString(strings.ReplaceAll(condition, "#", ""), "")
	comparisons := slices.Clone(parseCondition(asSQL))
	for i, c := range comparisons {
		for _, alias := range aliases {
			if strings.EqualFold(alias.Name, "#"+c.Name) && slices.Contains(used, alias.Name) {
				comparisons[i].Name = strings.ToLower(alias.Attribute)
			}
		}
	}
	return comparisons
}

// comparesWithMessage reports whether the message alone supplies a placeholder in a condition of e.
// Unlike a version that the handler has just read, such a value is out of date in a late message.
func comparesWithMessage(e *ir.Effect, condition string, values Resolver) bool {
	return slices.ContainsFunc(expressionWords(condition), func(word string) bool {
		return strings.HasPrefix(word, ":") && values.Sources(requestValue(e, word)).IsOnlyMessage()
	})
}

// mayStopLateMessage reports whether a condition may fail because a newer message has been applied.
func mayStopLateMessage(condition string) bool {
	return testsContents(condition) && !isVersionEquality(condition)
}

// isVersionEquality reports whether a condition is only an optimistic lock, which a late message
// passes if its handler reads the current version first:
//
//	version = :v
//	attribute_not_exists(id) OR version = :v
func isVersionEquality(condition string) bool {
	left, right, ok := strings.Cut(absentAttribute.ReplaceAllString(condition, ""), "=")
	if !ok || testsContents(left) || testsContents(right) {
		return false
	}
	return strings.HasSuffix(heuristic.Normalize(strings.TrimSpace(left)), "version")
}

// testsContents reports whether a piece of a condition has any test other than attribute_exists.
func testsContents(text string) bool {
	return strings.ContainsAny(text, "=<>") ||
		hasKeyword(text, "not", "in", "between", "contains", "begins_with", "attribute_type", catalog.AttributeAbsent)
}

// mayHaveCondition reports whether condition has a text that satisfies match, or is computed at run time.
// It reports false for a request without a condition.
func mayHaveCondition(condition *ir.Lineage, values Resolver, match func(text string) bool) bool {
	if texts := values.Consts(condition); len(texts) > 0 {
		return slices.ContainsFunc(texts, match)
	}
	return condition != nil && values.Sources(condition)&^ir.FromConst != 0
}

// MayCancelRepeat reports whether the transaction of e may stop a second run of e, by its idempotency
// token or by the condition of another part.
func MayCancelRepeat(e *ir.Effect, values Resolver) bool {
	isNewEachRun := func(value *ir.Lineage) bool { return stabilityOfSources(values.Sources(value)) == keyFresh }
	if token := e.Data.Request.Token; token != nil && !isNewEachRun(token) {
		return true
	}
	return slices.ContainsFunc(e.Data.Request.Beside, func(part ir.RequestPart) bool {
		key, requiresAbsence := absentKey(part.Condition, part.Aliases, values)
		putsNewItem := part.Op == catalog.Save && part.Item != nil && requiresAbsence
		switch {
		case part.Op == catalog.Delete: // the first run has deleted the item, so any condition may fail
			return mayHaveCondition(part.Condition, values, func(string) bool { return true })
		case putsNewItem && isNewEachRun(part.Item.Column(key)): // a new key is always absent
			return false
		case part.Op != "": // what the part writes is not examined, and may fall below a lower bound
			return mayHaveCondition(part.Condition, values, testsContents)
		}
		return mayHaveCondition(part.Condition, values, func(text string) bool { return mayRejectRepeat(text, nil) })
	})
}

// absentKey returns "id" if condition is just attribute_not_exists(id), or the same with an alias of id.
// An alias that is not listed is taken to spell its attribute, as those in the text of a builder do.
func absentKey(condition *ir.Lineage, aliases []ir.RequestAlias, values Resolver) (name string, ok bool) {
	texts := values.Consts(condition)
	if len(texts) != 1 {
		return "", false
	}
	const negation, attribute = 1, 2 // the groups of testsExistence
	groups := testsExistence.FindStringSubmatch(texts[0])
	if groups == nil || groups[negation] == "" {
		return "", false
	}
	return strings.TrimPrefix(expandAliases(groups[attribute], aliases), "#"), true
}

// ClaimsInTransaction reports whether e is a put that cancels its transaction for a duplicate. The
// key of a table is not known, so no attribute may differ between attempts.
func ClaimsInTransaction(e *ir.Effect, values Resolver) bool {
	if !e.Atomic || e.Op != catalog.Save || e.Data.Request.Optional {
		return false
	}
	item := e.Data.Whole.Field(catalog.RequestItem)
	key, requiresAbsence := absentKey(e.Data.Request.Condition, e.Data.Request.Aliases, values)
	return requiresAbsence && item != nil && !seemsToOmit(item, key) && values.Sources(item).IsOnlyMessage()
}

// seemsToOmit reports whether attributes of item are known by name, and attribute is not among them.
func seemsToOmit(item *ir.Lineage, attribute string) bool {
	isAttribute := func(f ir.FieldLineage) bool {
		name, _, _ := strings.Cut(f.Name, ".")
		return heuristic.Normalize(name) == heuristic.Normalize(attribute)
	}
	return len(item.Fields) > 0 && !slices.ContainsFunc(item.Fields, isAttribute)
}

// lowerBound matches the operator of "stock >= :n" up to the colon, but not that of ":seq > seq".
var lowerBound = regexp.MustCompile(`>=?\s*:`)

// mayRejectRepeat reports whether a condition may fail for the second run of a request with the given
// actions. A test of existence does not, nor does a lower bound such as stock >= :n, unless an action
// takes away what it requires:
//
//	attribute_exists(hold)    REMOVE hold
//	pending > :zero           SET pending = :zero
func mayRejectRepeat(condition string, actions []action) bool {
	if testsContents(lowerBound.ReplaceAllString(condition, " :")) {
		return true
	}
	words := expressionWords(strings.ReplaceAll(condition, "#", ""))
	return slices.ContainsFunc(actions, func(act action) bool {
		isTested := func(path string) bool { return path == act.attribute() || strings.HasPrefix(path, act.attribute()+".") }
		switch {
		case !slices.ContainsFunc(words, isTested):
			return false
		case act.verb == verbSet:
			return !act.setsFormula() && lowerBound.MatchString(condition)
		}
		return act.verb == verbRemove || act.verb == verbDelete
	})
}

// mayRejectOwnRepeat applies mayRejectRepeat to the conditions and actions that an update may have.
func mayRejectOwnRepeat(request *ir.Request, values Resolver) bool {
	var actions []action
	for _, expression := range values.Consts(request.Update) {
		actions = append(actions, parseActions(expression, request.Aliases)...)
	}
	return mayHaveCondition(request.Condition, values, func(text string) bool {
		return mayRejectRepeat(expandAliases(text, request.Aliases), actions)
	})
}

// IsConditionalPut reports whether e is a DynamoDB put whose condition asks for the absence of its item.
func IsConditionalPut(e *ir.Effect, values Resolver) bool {
	isPut := e.Data.InRequest && e.Op == catalog.Save
	return isPut && slices.ContainsFunc(values.Consts(e.Data.Request.Condition), func(text string) bool {
		return strings.Contains(text, catalog.AttributeAbsent)
	})
}

// PutsFreshKey reports whether the put e only asks for the absence of a key that is new in each run,
// so that it never fails.
func PutsFreshKey(e *ir.Effect, values Resolver) bool {
	item := e.Data.Whole.Field(catalog.RequestItem)
	key, requiresAbsence := absentKey(e.Data.Request.Condition, e.Data.Request.Aliases, values)
	return requiresAbsence && item != nil && stabilityOfSources(values.Sources(item.Column(key))) == keyFresh
}

// HasAlternative reports whether the condition of the request e has an OR, by which a
// conditional put may succeed although its item exists.
func HasAlternative(e *ir.Effect, values Resolver) bool {
	return mayHaveCondition(e.Data.Request.Condition, values, func(text string) bool { return hasKeyword(text, "or") })
}

// hasKeyword reports whether an expression has one of the lower-case keywords as a whole word.
func hasKeyword(expression string, keywords ...string) bool {
	words := expressionWords(strings.ToLower(expression))
	return slices.ContainsFunc(words, func(word string) bool { return slices.Contains(keywords, word) })
}
