package state

import (
	"cmp"
	"path"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// A Filter selects fields, or with an empty field whole sources.
type Filter func(source, field string) bool

// Patterns selects what one of the patterns matches, and the fields below that.
func Patterns(patterns []string) Filter {
	return func(source, field string) bool {
		if len(patterns) == 0 {
			return false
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

// matches is [path.Match], but in a call or a key a star also stands for several parts of a path.
func matches(pattern, name string) bool {
	if strings.HasPrefix(name, CallPrefix) || IsTable(name) {
		pattern, name = strings.ReplaceAll(pattern, "/", "\n"), strings.ReplaceAll(name, "/", "\n")
	}
	ok, _ := path.Match(pattern, name)
	return ok
}

// IsAttempts reports whether a column, or with an empty field a table, is named like a record of attempts.
// It leaves the JSON in other columns alone, which may be an event that announces an error.
func IsAttempts(source, field string) bool {
	column, _, _ := strings.Cut(field, ".")
	return IsTable(source) && words.Attempts.MatchString(cmp.Or(column, source))
}

// IsInbox reports whether source is a table that is named like a record of the messages that were handled.
func IsInbox(source string) bool { return IsTable(source) && words.Inbox.MatchString(source) }

// IsOutbox reports whether source is a table that is named like an outbox.
func IsOutbox(source string) bool { return IsTable(source) && words.Outbox.MatchString(source) }

// IsTable reports whether source is no topic, call or state.
func IsTable(source string) bool { return !isSent(source) && !strings.HasPrefix(source, StatePrefix) }

// isSent reports whether source is a topic or a call.
func isSent(source string) bool {
	return strings.HasPrefix(source, TopicPrefix) || strings.HasPrefix(source, CallPrefix)
}

// TableNamed returns the source of r that a statement may mean by the given name.
func TableNamed(name string, snap Snapshot) string {
	for _, source := range snap.Sources() {
		if strings.EqualFold(source, strings.TrimPrefix(name, "public.")) ||
			IsTable(source) && strings.HasSuffix(source, "."+name) {
			return source
		}
	}
	return name
}

// Without returns r without what the filters select.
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
