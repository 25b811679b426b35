package state

import (
	"cmp"
	"path"
	"regexp"
	"strings"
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

// attemptWord exists because a right service may count its failures, which the undisturbed run cannot show. The
// name only selects what may be excused. With another name, such a count fails the test until it is listed in Ignore.
var attemptWord = regexp.MustCompile(`(?i)(?:^|[_.:])(?:attempt(?:s|ed)?|try|tries|retry|retries|errors?|failures?|refusals?)(?:$|[_:])`)

// IsAttempts reports whether a column, or with an empty field a table, is named like a record of attempts.
// It leaves the JSON in other columns alone, which may be an event that announces an error.
func IsAttempts(source, field string) bool {
	column, _, _ := strings.Cut(field, ".")
	return IsTable(source) && attemptWord.MatchString(cmp.Or(column, source))
}

// inboxWord exists because the record of a message is a row like any other, but is not its effect. With another name, the
// record of a late message fails the test, and a message that only leaves its record counts as having an effect.
var inboxWord = regexp.MustCompile(`(?i)(?:^|[_.:])(?:inbox(?:es)?|processed|handled|consumed|seen|dedup[a-z]*|idempoten[a-z]*)(?:$|[_:])`)

// IsInbox reports whether source is a table that is named like a record of the messages that were handled.
func IsInbox(source string) bool { return IsTable(source) && inboxWord.MatchString(source) }

// outboxWord covers the relays that never start, poll rarely, or find work only after a fault. Others are known by
// the answers to their polls. With another name, the test may not wait for such a relay: it then fails for a message
// that is missing or comes twice, or records a result that has the row and no publish.
var outboxWord = regexp.MustCompile(`(?i)(?:^|[_.: ])outbox(?:es)?(?:$|[_:])`)

// IsOutbox reports whether source is a table that is named like an outbox.
func IsOutbox(source string) bool { return IsTable(source) && outboxWord.MatchString(source) }

// IsTable reports whether source is no topic, call or state.
func IsTable(source string) bool { return !isSent(source) && !strings.HasPrefix(source, StatePrefix) }

// isSent reports whether source is a topic or a call.
func isSent(source string) bool {
	return strings.HasPrefix(source, TopicPrefix) || strings.HasPrefix(source, CallPrefix)
}

// TableNamed returns the source of r that a statement may mean by the given name.
func TableNamed(name string, r Snapshot) string {
	for _, source := range r.Sources() {
		if strings.EqualFold(source, strings.TrimPrefix(name, "public.")) || IsTable(source) && strings.HasSuffix(source, "."+name) {
			return source
		}
	}
	return name
}

// Without returns r without what the filters select.
func (r Snapshot) Without(filters ...Filter) (rest Snapshot) {
	isSelected := func(source, field string) bool {
		for _, selects := range filters {
			if selects(source, field) {
				return true
			}
		}
		return false
	}
	for _, e := range r {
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
