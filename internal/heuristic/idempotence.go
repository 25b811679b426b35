package heuristic

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/sqltext"
)

// Counts: a column that counts tries, what was sent or versions is meant to grow with each.
func Counts(column string) bool {
	return HasAny(strings.ToLower(column), "attempt", "retr", "tries", "version", "revision", "lock", "generation", "hits", "views", "trigger", "total_sent", "total_failed", "total_delivered", "error_count")
}

func NormalizeName(s string) string { return strings.ToLower(strings.ReplaceAll(s, "_", "")) }

// IsDocument: by its name a column holds the whole of an entity.
func IsDocument(column string) bool {
	return slices.Contains([]string{"payload", "data", "state", "document", "doc", "body", "json"}, column)
}

// Guarded: the statement changes only a row that is in a state which it leaves,
// or that something newer has not been applied to. A limit (stock >= n) and the
// owner of a row are no guards.
func Guarded(set, compared []sqltext.Column) bool {
	for _, c := range compared {
		changed := slices.ContainsFunc(set, func(x sqltext.Column) bool { return x.Name == c.Name && x.From != sqltext.FromDelta })
		added := slices.ContainsFunc(set, func(x sqltext.Column) bool { return x.Name == c.Name && x.From == sqltext.FromDelta })
		switch {
		case changed || HasAny(c.Name, "event", "message", "msg", "seq", "processed", "applied", "last_"):
			return true
		case added:
		case c.From == sqltext.FromLiteral || c.From == sqltext.FromNull:
			if HasAny(c.Name, "status", "state", "_at", "done", "paid", "settled", "is_") && !HasAny(c.Name, "delete", "active") {
				return true
			}
		case c.Op == "<" || c.Op == ">" || c.Op == "<=" || c.Op == ">=" || c.Op == "<>" || strings.HasPrefix(c.Op, "not") || strings.HasPrefix(c.Op, "is"):
			return true
		}
	}
	return false
}
