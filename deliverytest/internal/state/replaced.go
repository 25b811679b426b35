package state

import (
	"fmt"
	"maps"
	"regexp"
	"strings"
)

// This file keeps the HTTP calls that a later call with another header seems to replace.
//
// Two PUT requests to one URL write two resources if their header names a tenant, and one resource if
// it names an event. Nothing tells these apart, so a run must be right in both senses. The last call
// is compared as usual. It also gets fields for the last call with each other value of the header:
//
//	"(header).X-Tenant": "south", "price": 7,
//	"(header).X-Tenant.(replaced).0": "north", "(header).X-Tenant.(replaced).0.price": 5
//
// These fields are compared as headers are: only if all fault-free runs agree on them. A golden file
// has none, since their order can depend on IDs that are new in each execution of the test.

// replacedField follows the name of a header in the fields that describe a replaced call.
const replacedField = ".(replaced)"

// replacedPattern matches the name of such a field. Its groups are the name of the field that holds
// the header's value in the replaced call, and the field's own name in that call, if it has one.
var replacedPattern = regexp.MustCompile(`^(\(header\)\..*?\.\(replaced\)\.\d+)(?:\.(.*))?$`)

// cutReplaced returns the two groups of [replacedPattern], and whether name matches it.
func cutReplaced(name string) (header, own string, ok bool) {
	if !strings.Contains(name, replacedField) {
		return "", "", false
	}
	m := replacedPattern.FindStringSubmatch(name)
	if m == nil {
		return "", "", false
	}
	return m[1], m[2], true
}

// isReplacedField is a [Filter] for the fields that describe a replaced call.
func isReplacedField(_, name string) bool {
	_, _, ok := cutReplaced(name)
	return ok
}

// keepReplaced adds the fields of the replaced calls to the last call for each resource in snap.
func (snap Snapshot) keepReplaced() {
	calls := map[string][]Row{}
	for _, e := range snap {
		if resource := e.resource(); resource != "" {
			calls[resource] = append(calls[resource], e.Row)
		}
	}
	for _, rows := range calls {
		last, added := rows[len(rows)-1], Row{}
		for _, header := range separatingHeaders(rows) {
			others := map[string]Row{}
			for _, row := range rows {
				others[row[header]] = row
			}
			delete(others, last[header])
			for i, value := range sortedKeys(others) {
				prefix := fmt.Sprint(header, replacedField, ".", i)
				added[prefix] = Quote(unquote(value))
				for name, literal := range others[value].unfolded() {
					if !isOptional(name) {
						added[prefix+"."+name] = literal
					}
				}
			}
		}
		maps.Copy(last, added)
	}
}

// separatingHeaders returns the fields of those headers in rows that may select a resource. It leaves
// out what a correct client renews for one resource: secrets, headers that have a time in each of their
// values, and the preconditions of HTTP, such as If-Match.
func separatingHeaders(rows []Row) []string {
	separates := map[string]bool{}
	for _, row := range rows {
		for field, literal := range row {
			name, isHeader := strings.CutPrefix(field, headerPrefix)
			isRenewed := isSecretName(name) || isSecretField("", field) || strings.HasPrefix(name, "If-") || hasTime(literal)
			if isHeader && !isRenewed {
				separates[field] = true
			}
		}
	}
	return sortedKeys(separates)
}
