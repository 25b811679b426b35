package catalog

import "strings"

// HasStdlibForm reports whether an import path has no host, like those of the standard library.
func HasStdlibForm(importPath string) bool {
	root, _, _ := strings.Cut(importPath, "/")
	return !strings.Contains(root, ".")
}

// IsInertStdlib reports whether a package is one of the standard library's that has no
// durable effects: it only computes values or logs.
func IsInertStdlib(importPath string) bool {
	switch root, _, _ := strings.Cut(importPath, "/"); root {
	case "bytes", "cmp", "context", "crypto", "encoding", "errors", "fmt", "hash", "html", "log", "maps", "math",
		"path", "regexp", "slices", "sort", "strconv", "strings", "text", "time", "unicode":
		return true
	}
	return importPath == "net/mail" || importPath == "net/url"
}

// WaitsForGoroutines reports whether the function blocks until a group of goroutines is done.
func WaitsForGoroutines(symbol string) bool { return symbol == "(*sync.WaitGroup).Wait" }

// WritesToSocket reports whether the function or interface method sends data on a network connection.
func WritesToSocket(symbol string) bool { return oneOf(symbol, "net.Conn.Write", "(*net.conn).Write") }

// ComparesSecrets reports whether the function compares two values in constant time.
func ComparesSecrets(symbol string) bool {
	return oneOf(symbol, "crypto/hmac.Equal", "crypto/subtle.ConstantTimeCompare")
}

// ComputesHMAC reports whether the function starts the computation of a signature.
func ComputesHMAC(symbol string) bool { return symbol == "crypto/hmac.New" }

// AppliesDuration reports whether the last operand of the function is a duration from
// which it computes a time or a number.
func AppliesDuration(symbol string) bool {
	return oneOf(symbol, "(time.Time).Add", "(time.Duration).Seconds")
}

// OpensConnections reports whether a package is one through which Go code reaches the network
// or a SQL database.
func OpensConnections(importPath string) bool {
	return oneOf(importPath, "net", "net/http", "database/sql", "google.golang.org/grpc")
}

// IsConnection reports whether a type of such a package is a connection or makes them.
func IsConnection(importPath, name string) bool {
	return OpensConnections(importPath) && oneOf(name, "Conn", "Dialer", "Client", "RoundTripper", "Transport", "ClientConn", "ClientConnInterface")
}

// IsRandomReader reports whether the variable with the qualified name yields random bytes.
func IsRandomReader(variable string) bool { return variable == "crypto/rand.Reader" }
