package heuristic

import (
	"slices"
	"strings"
)

// NamesState tells by its name a column or field that holds where an entity is in its
// life, or the id of that in a table of states.
func NamesState(name string) bool {
	l := strings.ToLower(strings.ReplaceAll(name, "_", ""))
	if strings.HasSuffix(l, "statusid") || strings.HasSuffix(l, "stateid") {
		return true
	}
	for _, word := range []string{"status", "state", "phase", "stage", "currentstep", "laststep", "nextstep", "isactive", "active", "enabled", "disabled", "finalized", "completed", "cancelled", "canceled", "failed", "closed", "isdone", "done", "paid", "settled", "approved", "rejected", "archived", "locked", "processed"} {
		if l == word || strings.HasSuffix(l, word) || l == word+"at" || strings.HasSuffix(l, word+"at") {
			return true
		}
	}
	return false
}

// NamesEnd tells by its name a flag that says of an entity that its life is over.
func NamesEnd(name string) bool {
	l := PlainName(name)
	return strings.HasSuffix(l, "finalized") || strings.HasSuffix(l, "completed")
}

// NamesOrder tells by its name what older and newer are told apart by.
func NamesOrder(name string) bool {
	l := strings.ToLower(strings.ReplaceAll(name, "_", ""))
	for _, word := range []string{"version", "revision", "seq", "sequence", "sequencenumber", "seqno", "seqnum", "generation", "epoch", "offset", "timestamp", "updatedat", "modifiedat", "occurredat", "eventtime", "eventat", "lastevent", "updatetime", "lastmodified", "lastupdated", "etag", "nonce", "blocknumber", "height", "slot"} {
		if l == word || strings.HasSuffix(l, word) {
			return true
		}
	}
	return false
}

func NamesDeleted(name string) bool {
	return strings.HasPrefix(strings.ToLower(strings.ReplaceAll(name, "_", "")), "delet")
}

// PlainName is the last part of a column's or field's name, for comparing one with the
// other.
func PlainName(name string) string {
	return strings.ToLower(strings.ReplaceAll(name[strings.LastIndexByte(name, '.')+1:], "_", ""))
}

// NamesWritten tells by its name a time that says when the row was written: updated_at, utime,
// gmt_modified.
func NamesWritten(name string) bool {
	l := PlainName(name)
	switch l {
	case "ctime", "utime", "mtime":
		return true
	}
	for _, word := range []string{"creat", "updat", "modif", "insert"} {
		if strings.Contains(l, word) {
			return true
		}
	}
	return false
}

// IsWaiting: by its name, a row in a state is still to be worked off.
func IsWaiting(state string) bool {
	return slices.ContainsFunc([]string{
		"pending", "queued", "waiting", "scheduled", "unsent", "unprocessed", "todo", "requested", "new", "created",
	}, func(word string) bool { return strings.HasSuffix(strings.ToLower(state), word) })
}
