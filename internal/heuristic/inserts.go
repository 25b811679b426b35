package heuristic

import "strings"

func NamesID(column string) bool {
	return strings.HasSuffix(column, "id") || HasAny(column, "key", "uuid", "ref", "hash", "number", "code", "token", "nonce")
}
