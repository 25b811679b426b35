package heuristic

import "strings"

// ReportingCall recognizes a call that writes to a log, a metric or a trace. The name is that of
// the callee, after those of its package, type and operand.
var ReportingCall = define("reporting-call", Rule{
	fold: strings.ToLower,
	match: patterns{
		word("log logf logln").on(Unqualified),
		suffix("recorderror spanerror captureexception"),
		word("print* err* warn* info* debug* trace* notice*").on(Unqualified).and(substring("log fmt").on(receiver)),
		word("inc incr increment observe setstatus addevent").on(Unqualified).
			and(word("metric* stats statsd prometheus otel trace tracing span telemetry").on(receiver)),
	},
	examples:        "log/slog.InfoContext (*zap.Logger).Warn s.logFailure (prometheus.Counter).Inc span.SetStatus",
	counterexamples: "s.Login order.SetStatus stock.Increment http.Error",
})

// CleanupFunc recognizes a function without arguments that releases something.
var CleanupFunc = define("cleanup-func", Rule{
	match:    patterns{exact("cancel End Finish Close Stop Done Unlock RUnlock")},
	examples: "cancel Unlock", counterexamples: "Cancel Flush",
})
