package state

import (
	"path"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// A Filter reports whether a field is selected, for example to be left out of a comparison. source
// names the field's table, topic, HTTP call or in-memory state. When it is called with an empty
// field, it reports whether the whole source is selected.
type Filter func(source, field string) bool

// Patterns returns a filter for the patterns of a test's Ignore list, which have the syntax of
// [path.Match]. A pattern is matched against the name of a table or topic, such as "orders", and
// against that name with a field, such as "orders.payload". It also selects all fields that are
// nested in what it matches, and the same fields of a replaced HTTP call.
func Patterns(patterns []string) Filter {
	return func(source, field string) bool {
		if len(patterns) == 0 {
			return false
		}
		if _, own, _ := cutReplaced(field); own != "" && Patterns(patterns)(source, own) {
			return true
		}
		name := source
		for _, part := range append(strings.Split(field, "."), "") {
			for _, pattern := range patterns {
				if matches(pattern, name) {
					return true
				}
			}
			if part != "" {
				name += "." + part
			}
		}
		return false
	}
}

// matches reports whether name matches pattern, as [path.Match] does. In the name of an HTTP call,
// a table or a key, however, a star also matches slashes. [Hidden] stands for any secret, since a
// report prints it in a suggested pattern.
func matches(pattern, name string) bool {
	pattern = strings.ReplaceAll(pattern, Hidden, "?*")
	if strings.HasPrefix(name, CallPrefix) || IsTable(name) {
		pattern, name = strings.ReplaceAll(pattern, "/", "\n"), strings.ReplaceAll(name, "/", "\n")
	}
	ok, _ := path.Match(pattern, name)
	return ok
}

// IsInbox reports whether source is a table that is named like a consumer's record of the messages
// that it has handled, such as "processed_events".
func IsInbox(source string) bool { return IsTable(source) && words.Inbox.MatchString(source) }

// IsOutbox reports whether source is a table that is named like a transactional outbox.
func IsOutbox(source string) bool { return IsTable(source) && words.Outbox.MatchString(source) }

// IsTable reports whether the Source of an [Entry] names stored data, such as a database table, and
// not a topic, an HTTP call or in-memory state.
func IsTable(source string) bool { return !IsSent(source) && !strings.HasPrefix(source, StatePrefix) }

// IsSent reports whether the Source of an [Entry] names a topic or an HTTP call.
func IsSent(source string) bool {
	return strings.HasPrefix(source, TopicPrefix) || strings.HasPrefix(source, CallPrefix)
}

// Without returns a copy of snap without the tables, topics and fields that any of the filters
// selects.
func (snap Snapshot) Without(filters ...Filter) (rest Snapshot) {
	isSelected := func(source, field string) bool {
		for _, selects := range filters {
			if selects(source, field) {
				return true
			}
		}
		return false
	}
	for _, e := range snap {
		if isSelected(e.Source, "") {
			continue
		}
		kept := Row{}
		for field, value := range e.Row {
			if !isSelected(e.Source, field) {
				kept[field] = value
			}
		}
		e.Row = kept
		rest = append(rest, e)
	}
	return rest
}
