package heuristic

import "strings"

// NamesDedupe tells by its name what keeps deliveries from being applied twice.
func NamesDedupe(name string) bool {
	l := strings.ToLower(name[strings.LastIndexByte(name, '/')+1:])
	for _, word := range []string{"dedup", "idempot", "inbox", "alreadyproc", "isprocessed", "markprocessed", "isduplicate", "processedevent", "processedmessage", "processonce", "runonce", "executeonce"} {
		if strings.Contains(l, word) {
			return true
		}
	}
	return false
}
