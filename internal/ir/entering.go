package ir

import (
	"slices"
	"strings"
)

// Stores tells by the name of its type what keeps things.
func (f *Func) Stores() bool {
	l := strings.ToLower(f.Receiver())
	return slices.ContainsFunc([]string{"repository", "repo", "store", "storage", "dao", "queries"}, func(w string) bool { return strings.HasSuffix(l, w) })
}

// Receiver is the name of the type that a function is a method of, "" for none.
func (f *Func) Receiver() string {
	t, _, _ := strings.Cut(strings.TrimLeft(f.Name, "(*"), ".")
	if !strings.Contains(f.Name, ".") {
		return ""
	}
	return strings.TrimRight(t, ")")
}
