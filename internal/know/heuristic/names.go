package heuristic

import (
	"path"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/deliverylint/deliverylint/internal/base/memo"
)

// Normalize lowers the case of name and removes its underscores, so that
// order_id and OrderID are equal.
func Normalize(name string) string {
	return memo.Get(&normalized, name, func(name string) string { return strings.ToLower(strings.ReplaceAll(name, "_", "")) })
}

// normalized caches Normalize. The rules compare the same few columns millions of times.
var normalized memo.Map[string, string]

// withoutAt turns a normalized timestamp name such as paidat into its state.
func withoutAt(name string) string { return strings.TrimSuffix(name, "at") }

// Unqualified returns the part of name after the last dot.
func Unqualified(name string) string { return name[strings.LastIndexByte(name, '.')+1:] }

// receiver returns the part of a method name or call before the last dot.
func receiver(name string) string {
	return strings.TrimRight(strings.TrimSuffix(name, Unqualified(name)), ").")
}

// lastElement returns the part of name after the last slash.
func lastElement(name string) string { return name[strings.LastIndexByte(name, '/')+1:] }

// finalWord returns the last of the [Words] of name, if any.
func finalWord(name string) []string {
	words := Words(name)
	return words[max(len(words)-1, 0):]
}

// singularParts splits a snake-case name into lower-case words without a plural s.
func singularParts(name string) []string {
	parts := strings.Split(strings.ToLower(name), "_")
	for i, part := range parts {
		parts[i] = strings.TrimSuffix(part, "s")
	}
	return parts
}

// typeParts returns the words of a qualified type name and its package name.
func typeParts(qualified string) []string {
	pkg, name, _ := strings.Cut(lastElement(qualified), ".")
	return append(Words(strings.ReplaceAll(name, "NoOp", "Noop")), pkg) // one word, in two spellings
}

// fileParts returns the last snake-case word of a Go file's name and of its directory.
func fileParts(file string) []string {
	dir, name := path.Split(filepath.ToSlash(file))
	last := func(s string) string {
		s = strings.ReplaceAll("_"+s, "_test_", "_test") // test_helpers is one word
		return s[strings.LastIndexByte(s, '_')+1:]
	}
	return []string{last(strings.TrimSuffix(name, ".go")), last(path.Base(dir))}
}

// NormalizeColumn removes the qualifier and underscores from a name and lowers its
// case, so that columns and fields can be compared.
func NormalizeColumn(name string) string {
	return Normalize(Unqualified(name))
}

// Words splits an identifier into lower-case words at non-letters and before each
// run of capitals.
func Words(name string) []string {
	var out []string
	start, last := 0, rune(0)
	end := func(i int) {
		if i > start {
			out = append(out, strings.ToLower(name[start:i]))
		}
		start = i
	}
	for i, c := range name {
		switch {
		case !unicode.IsLetter(c):
			end(i)
			start = i + len(string(c))
		case unicode.IsUpper(c) && !unicode.IsUpper(last):
			end(i)
		}
		last = c
	}
	end(len(name))
	return out
}

// EntityName reduces a table or type name to a singular entity name.
func EntityName(name string) string {
	s := NormalizeColumn(name)
	for _, suffix := range []string{"model", "entity", "record", "row", "schema", "document"} {
		if rest := strings.TrimSuffix(s, suffix); rest != "" {
			s = rest
		}
	}
	if rest, ok := strings.CutSuffix(s, "ies"); ok {
		return rest + "y"
	}
	return strings.TrimSuffix(s, "s")
}

// DeletedSubject returns the [EntityName] of what a [DeletionEvent] is about: "subscription" for
// customer.subscription.deleted. For another name it returns "".
func DeletedSubject(event string) string {
	words := Words(event)
	if i := slices.Index(words, DeletionEvent.Find(event).Word); i > 0 {
		return EntityName(words[i-1])
	}
	return ""
}

// LogSubject returns the [EntityName] of the subject of an event type, if the subject is named like
// a log: "flightlog" for FlightLogChanged. Otherwise it returns "". A program announces changes to
// its state, not to its logs, so the word belongs to the domain.
func LogSubject(eventType string) string {
	if !strings.Contains(eventType, "Log") {
		return ""
	}
	words := Words(Unqualified(eventType))
	if len(words) > 0 && words[len(words)-1] == "event" {
		words = words[:len(words)-1]
	}
	last := len(words) - 1
	if last < 2 || !strings.HasSuffix(words[last], "ed") || !slices.Contains(words[:last], "log") {
		return ""
	}
	return EntityName(strings.Join(words[:last], "_"))
}

// FieldMatchesColumn reports whether field appears to be stored in column, judging
// by their names.
func FieldMatchesColumn(field, column string) bool {
	f, c := NormalizeColumn(field), Normalize(column)
	return strings.HasSuffix(f, c) || strings.HasSuffix(c, f)
}

// NamesJobs reports whether an identifier or a qualified name mentions jobs, tasks or a queue.
func NamesJobs(name string) bool { return JobTable.Matches(strings.Join(Words(name), "_")) }
