package heuristic

// OutputCall recognizes, by its symbol, a function that only formats, logs or counts.
var OutputCall = define("output-call", Rule{
	match: patterns{
		word("fmt log logger logging slog logx logrus zap zerolog klog glog sentry prometheus otel metric strconv"),
		suffix("error.Error .String"),
	},
	examples: "fmt.Println (*go.uber.org/zap.Logger).Warn app/utils.LogError", counterexamples: "net/http.Error app/catalog.Retry",
})

// EntityChange recognizes an event or command that changes an existing entity.
var EntityChange = define("entity-change", Rule{
	match:    patterns{word("update updated changed modified renamed moved edited")},
	examples: "vehicle.moved PublishUserUpdated", counterexamples: "SendMail exchanged",
})
