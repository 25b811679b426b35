package heuristic

import (
	"slices"
	"strings"
	"unicode"

	"github.com/deliverylint/deliverylint/internal/sqltext"
)

// IsJournal: audit and delivery logs record what happened, inboxes which messages
// did, counters how often, traces and signs of life that somebody ran; caches and
// access tokens can be had again. None is a state that an event tells of.
func IsJournal(names []string) bool {
	for _, n := range names {
		l := strings.ToLower(n)
		for _, suffix := range journalSuffixes() {
			if strings.HasSuffix(l, suffix) && !strings.HasSuffix(l, "catalog") && !strings.HasSuffix(l, "blog") {
				return true
			}
		}
		if strings.Contains(l, "audit") || strings.Contains(l, "otel") && !strings.Contains(l, "hotel") || strings.Contains(l, "processed_message") || strings.Contains(l, "processedmessage") || strings.Contains(l, "idempotenc") {
			return true
		}
	}
	return false
}

func journalSuffixes() []string {
	return []string{
		"_log", "_logs", "log", "logs", "audit", "audits", "inbox", "counter", "counters", "ratelimit", "ratelimits",
		"rate_limit", "rate_limits", "resourcelimit", "resourcelimits", "resource_limit", "resource_limits", "quota", "quotas", "metrics", "stats", "statistics", "cache", "caches",
		"access_token", "access_tokens", "accesstoken", "accesstokens", "refresh_tokens", "refreshtoken",
	}
}

// SignsOfLife: an update that only notes when somebody was last heard of, or how often
// something was tried.
func SignsOfLife(set []sqltext.Column) bool {
	signs := 0
	for _, c := range set {
		name := strings.ReplaceAll(c.Name, "_", "")
		switch {
		case HasAny(name, "heartbeat", "lastseen", "lastping", "keepalive", "retrycount", "retries", "attempts", "attemptcount", "lastattempt"):
			signs++
		case name != "updatedat" && name != "modifiedat":
			return false
		}
	}
	return signs > 0
}

// TellsOfCall: the columns say which attempt a row is of, what was answered, or whether something
// was sent and what went wrong, so that each attempt has a row of its own.
func TellsOfCall(columns []string) bool {
	named := func(names ...string) bool {
		return slices.ContainsFunc(columns, func(c string) bool { return slices.Contains(names, NormalizeName(c)) })
	}
	if named("error", "errormessage", "errormsg", "errortext") && named("sent", "senton", "sentat", "success", "succeeded", "delivered") {
		return true
	}
	return slices.ContainsFunc(columns, func(c string) bool {
		c = NormalizeName(c)
		return slices.Contains([]string{"attempt", "attemptnumber", "attemptno", "attemptnum", "attemptid", "trynumber", "tryno", "durationms", "httpstatus", "httpstatuscode"}, c) ||
			HasAny(c, "responsestatus", "responsecode", "responsebody", "responseheader")
	})
}

// KeepsDeliveries: the rows of a table are deliveries of messages or jobs, and tell how
// their own handling went. What is delivered to a door is an entity like any other.
func KeepsDeliveries(table string) bool {
	name := strings.ToLower(table[strings.LastIndexByte(table, '.')+1:])
	if strings.TrimSuffix(name, "s") == "notification" || strings.Contains(name, "deliver") && HasAny(name, "message", "event", "notif", "mail", "sms", "push") {
		return true
	}
	return HasAny(strings.ToLower(table), "inbox", "outbox", "processed", "dedup", "idempot", "attempt", "job", "task_queue", "webhook_event", "hook", "dead_letter", "retry", "retries")
}

// NamesColumn: a field is stored in a column, by their names.
func NamesColumn(field, column string) bool {
	f, c := NormalizeName(field[strings.LastIndexByte(field, '.')+1:]), NormalizeName(column)
	return strings.HasSuffix(f, c) || strings.HasSuffix(c, f)
}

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

// IsOutboxName says that one of the names is an outbox's.
func IsOutboxName(names []string) bool {
	for _, n := range names {
		l := strings.ToLower(strings.ReplaceAll(n, "_", ""))
		if strings.Contains(l, "outbox") || strings.Contains(l, "outgoingmessage") || strings.Contains(l, "pendingevent") ||
			strings.Contains(l, "eventstopublish") || strings.Contains(l, "messagestopublish") {
			return true
		}
	}
	return false
}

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

func NamesID(column string) bool {
	return strings.HasSuffix(column, "id") || HasAny(column, "key", "uuid", "ref", "hash", "number", "code", "token", "nonce")
}

// JobWord is what the name of a table calls its jobs, "" for no such table: jobs, job_queue,
// background_tasks.
func JobWord(table string) string {
	for word := range strings.SplitSeq(strings.ToLower(table), "_") {
		if word = strings.TrimSuffix(word, "s"); word == "job" || word == "task" || word == "queue" {
			return word
		}
	}
	return ""
}

// IsKey: by its name a column is what a second insert would meet.
func IsKey(column string) bool {
	l := strings.ToLower(column)
	return slices.Contains([]string{"id", "uuid", "message_id", "event_id", "delivery_id", "msg_id", "request_id"}, l) || HasAny(l, "idempot", "dedup")
}

// EntityNamed is what rows of a table and values of a type are, by their name.
func EntityNamed(name string) string {
	s := PlainName(name)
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

func Telemetry() []string {
	return []string{"telemetry", "metric", "payloadtracker", "trackpayload", "heartbeat", "invalidat", "refreshcache", "clearcache", "purgecache", "evict"}
}

func IsLogName(name string) bool {
	for w := range strings.FieldsFuncSeq(name, func(r rune) bool { return !unicode.IsLetter(r) }) {
		l := strings.ToLower(w)
		if strings.HasPrefix(l, "audit") || strings.HasSuffix(l, "audit") {
			return true
		}
		if rest, ok := strings.CutPrefix(w, "Log"); ok && rest != "" && unicode.IsUpper(rune(rest[0])) {
			return true
		}
		if i := strings.Index(w, "Log"); i > 0 && (i+3 == len(w) || unicode.IsUpper(rune(w[i+3])) || w[i+3:] == "s") {
			return true
		}
		if rest, ok := strings.CutPrefix(w, "log"); ok && rest != "" && unicode.IsUpper(rune(rest[0])) {
			return true
		}
	}
	return false
}
