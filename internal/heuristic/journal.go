package heuristic

import (
	"slices"
	"strings"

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
