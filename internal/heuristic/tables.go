package heuristic

import (
	"slices"
	"strings"
	"unicode"

	"github.com/deliverylint/deliverylint/internal/sqltext"
)

// IsAuxiliaryTable reports whether a name suggests a log, inbox, counter or cache
// rather than business state.
func IsAuxiliaryTable(names []string) bool {
	for _, n := range names {
		l := strings.ToLower(n)
		for _, suffix := range auxiliarySuffixes() {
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

func auxiliarySuffixes() []string {
	return []string{
		"_log", "_logs", "log", "logs", "audit", "audits", "inbox", "counter", "counters", "ratelimit", "ratelimits",
		"rate_limit", "rate_limits", "resourcelimit", "resourcelimits", "resource_limit", "resource_limits", "quota", "quotas", "metrics", "stats", "statistics", "cache", "caches",
		"access_token", "access_tokens", "accesstoken", "accesstokens", "refresh_tokens", "refreshtoken",
	}
}

// IsHeartbeatUpdate reports whether an update sets only heartbeat times or attempt
// counters.
func IsHeartbeatUpdate(set []sqltext.Column) bool {
	signs := 0
	for _, c := range set {
		name := strings.ReplaceAll(c.Name, "_", "")
		switch {
		case ContainsAny(name, "heartbeat", "lastseen", "lastping", "keepalive", "retrycount", "retries", "attempts", "attemptcount", "lastattempt"):
			signs++
		case name != "updatedat" && name != "modifiedat":
			return false
		}
	}
	return signs > 0
}

// IsAttemptLog reports whether the columns suggest a table with one row per
// attempt.
func IsAttemptLog(columns []string) bool {
	named := func(names ...string) bool {
		return slices.ContainsFunc(columns, func(c string) bool { return slices.Contains(names, NormalizeName(c)) })
	}
	if named("error", "errormessage", "errormsg", "errortext") && named("sent", "senton", "sentat", "success", "succeeded", "delivered") {
		return true
	}
	return slices.ContainsFunc(columns, func(c string) bool {
		c = NormalizeName(c)
		return slices.Contains([]string{"attempt", "attemptnumber", "attemptno", "attemptnum", "attemptid", "trynumber", "tryno", "durationms", "httpstatus", "httpstatuscode"}, c) ||
			ContainsAny(c, "responsestatus", "responsecode", "responsebody", "responseheader")
	})
}

// IsDeliveryTable reports whether the name of table suggests that it tracks message
// or job processing. Physical deliveries are ordinary entities.
func IsDeliveryTable(table string) bool {
	name := strings.ToLower(table[strings.LastIndexByte(table, '.')+1:])
	if strings.TrimSuffix(name, "s") == "notification" || strings.Contains(name, "deliver") && ContainsAny(name, "message", "event", "notif", "mail", "sms", "push") {
		return true
	}
	return ContainsAny(strings.ToLower(table), "inbox", "outbox", "processed", "dedup", "idempot", "attempt", "job", "task_queue", "webhook_event", "hook", "dead_letter", "retry", "retries")
}

// FieldMatchesColumn reports whether field appears to be stored in column, judging
// by their names.
func FieldMatchesColumn(field, column string) bool {
	f, c := NormalizeName(field[strings.LastIndexByte(field, '.')+1:]), NormalizeName(column)
	return strings.HasSuffix(f, c) || strings.HasSuffix(c, f)
}

// IsDedupeName reports whether name suggests deduplication.
func IsDedupeName(name string) bool {
	l := strings.ToLower(name[strings.LastIndexByte(name, '/')+1:])
	for _, word := range []string{"dedup", "idempot", "inbox", "alreadyproc", "isprocessed", "markprocessed", "isduplicate", "processedevent", "processedmessage", "processonce", "runonce", "executeonce"} {
		if strings.Contains(l, word) {
			return true
		}
	}
	return false
}

// IsOutboxName reports whether one of the names suggests an outbox.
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

// IsCounterColumn reports whether column is named like an attempt, version or usage
// counter, which is meant to grow on every attempt.
func IsCounterColumn(column string) bool {
	return ContainsAny(strings.ToLower(column), "attempt", "retr", "tries", "version", "revision", "lock", "generation", "hits", "views", "trigger", "total_sent", "total_failed", "total_delivered", "error_count")
}

func NormalizeName(s string) string { return strings.ToLower(strings.ReplaceAll(s, "_", "")) }

// IsDocumentColumn reports whether column is named like one that holds a serialized
// entity.
func IsDocumentColumn(column string) bool {
	return slices.Contains([]string{"payload", "data", "state", "document", "doc", "body", "json"}, column)
}

// ConditionPreventsRepeat reports whether the compared columns restrict an update
// to a state that it leaves, or to rows without a newer change. Bounds such as
// stock >= n and ownership tests do not count.
func ConditionPreventsRepeat(set, compared []sqltext.Column) bool {
	for _, c := range compared {
		changed := slices.ContainsFunc(set, func(x sqltext.Column) bool { return x.Name == c.Name && x.From != sqltext.FromDelta })
		added := slices.ContainsFunc(set, func(x sqltext.Column) bool { return x.Name == c.Name && x.From == sqltext.FromDelta })
		switch {
		case changed || ContainsAny(c.Name, "event", "message", "msg", "seq", "processed", "applied", "last_"):
			return true
		case added:
		case c.From == sqltext.FromLiteral || c.From == sqltext.FromNull:
			if ContainsAny(c.Name, "status", "state", "_at", "done", "paid", "settled", "is_") && !ContainsAny(c.Name, "delete", "active") {
				return true
			}
		case c.Op == "<" || c.Op == ">" || c.Op == "<=" || c.Op == ">=" || c.Op == "<>" || strings.HasPrefix(c.Op, "not") || strings.HasPrefix(c.Op, "is"):
			return true
		}
	}
	return false
}

func IsIDColumn(column string) bool {
	return strings.HasSuffix(column, "id") || ContainsAny(column, "key", "uuid", "ref", "hash", "number", "code", "token", "nonce")
}

// JobWord returns the word that marks a table name as a job queue, such as "task"
// for background_tasks, or "".
func JobWord(table string) string {
	for word := range strings.SplitSeq(strings.ToLower(table), "_") {
		if word = strings.TrimSuffix(word, "s"); word == "job" || word == "task" || word == "queue" {
			return word
		}
	}
	return ""
}

// IsIdempotencyKeyColumn reports whether column is named like a primary or
// idempotency key.
func IsIdempotencyKeyColumn(column string) bool {
	l := strings.ToLower(column)
	return slices.Contains([]string{"id", "uuid", "message_id", "event_id", "delivery_id", "msg_id", "request_id"}, l) || ContainsAny(l, "idempot", "dedup")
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

func TelemetryWords() []string {
	return []string{"telemetry", "metric", "payloadtracker", "trackpayload", "heartbeat", "invalidat", "refreshcache", "clearcache", "purgecache", "evict"}
}

func IsAuditFuncName(name string) bool {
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
