package heuristic

import (
	"slices"
	"strings"
)

// IsStateName reports whether a column or field name suggests a lifecycle state or
// a reference to one.
func IsStateName(name string) bool {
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

// IsFinalFlagName reports whether a name suggests a flag that marks a final state.
func IsFinalFlagName(name string) bool {
	l := NormalizeColumn(name)
	return strings.HasSuffix(l, "finalized") || strings.HasSuffix(l, "completed")
}

// IsVersionName reports whether a name suggests a version, sequence number or time
// that orders updates.
func IsVersionName(name string) bool {
	l := strings.ToLower(strings.ReplaceAll(name, "_", ""))
	for _, word := range []string{"version", "revision", "seq", "sequence", "sequencenumber", "seqno", "seqnum", "generation", "epoch", "offset", "timestamp", "updatedat", "modifiedat", "occurredat", "eventtime", "eventat", "lastevent", "updatetime", "lastmodified", "lastupdated", "etag", "nonce", "blocknumber", "height", "slot"} {
		if l == word || strings.HasSuffix(l, word) {
			return true
		}
	}
	return false
}

// IsDeletedName reports whether a name suggests a soft-delete marker.
func IsDeletedName(name string) bool {
	return strings.HasPrefix(strings.ToLower(strings.ReplaceAll(name, "_", "")), "delet")
}

// NormalizeColumn removes the qualifier and underscores from a name and lowers its
// case, so that columns and fields can be compared.
func NormalizeColumn(name string) string {
	return strings.ToLower(strings.ReplaceAll(name[strings.LastIndexByte(name, '.')+1:], "_", ""))
}

// IsWriteTimeName reports whether a name suggests the time at which a row was
// written, such as updated_at.
func IsWriteTimeName(name string) bool {
	l := NormalizeColumn(name)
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

// IsPendingState reports whether the name of a state suggests unprocessed work.
func IsPendingState(state string) bool {
	return slices.ContainsFunc([]string{
		"pending", "queued", "waiting", "scheduled", "unsent", "unprocessed", "todo", "requested", "new", "created",
	}, func(word string) bool { return strings.HasSuffix(strings.ToLower(state), word) })
}
