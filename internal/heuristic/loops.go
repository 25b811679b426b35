package heuristic

import "strings"

// Streams: what gRPC gives a function that answers with many messages.
func Streams(typ string) bool {
	return typ == "ServerStreamingServer" || typ == "BidiStreamingServer" || strings.Contains(typ, "_") && strings.HasSuffix(typ, "Server")
}
