package heuristic

import "strings"

// MayKeep: a library beside the standard one, that is not known to log, to encode or to serve.
func MayKeep(symbol string) bool {
	l := strings.ToLower(strings.TrimLeft(symbol, "(*"))
	host, _, path := strings.Cut(l, "/")
	return path && strings.Contains(host, ".") && !HasAny(l, "log", "zap", "otel", "opentelemetry", "opentracing", "prometheus", "sentry", "json", "proto", "msgpack", "uuid", "errors",
		"websocket", "melody", "socket", "gin-gonic", "fiber", "echo", "graphql", "golang.org/x/", "nats", "redis", "cloudevents")
}
