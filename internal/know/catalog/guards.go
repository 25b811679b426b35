package catalog

import (
	"strings"
)

// This file holds what the search for guards must know about libraries.

// RetriesCallback reports whether symbol is a library function that repeats a callback
// until it succeeds.
func RetriesCallback(symbol string) bool {
	pkg, name := symbol, symbol
	if i := strings.LastIndexByte(symbol, '.'); i >= 0 {
		pkg, name = symbol[:i], symbol[i+1:]
	}
	switch {
	case strings.Contains(pkg, "/backoff"):
		return strings.HasPrefix(name, "Retry")
	case strings.HasSuffix(strings.TrimRight(pkg, "/v0123456789"), "/retry-go"):
		return strings.HasPrefix(name, "Do")
	}
	return false
}

// RunsNextHTTPHandler reports whether a call of the function with the given symbol, or of
// the given interface method, passes a request from middleware to the next handler.
func RunsNextHTTPHandler(symbol, iface, method string) bool {
	return symbol == "(*github.com/gin-gonic/gin.Context).Next" || (iface == "net/http.Handler" && method == "ServeHTTP")
}

// IsCrypto reports whether symbol is a function of the standard library's crypto packages.
func IsCrypto(symbol string) bool { return strings.HasPrefix(symbol, "crypto/") }

// IsProcessLock reports whether symbol is a method of package sync, whose locks do not
// exclude other processes.
func IsProcessLock(symbol string) bool { return strings.HasPrefix(symbol, "(*sync.") }

// AbortsTxOnError reports whether e belongs to a driver for PostgreSQL, where a failed
// statement aborts the transaction.
func (e *Entry) AbortsTxOnError() bool {
	return strings.HasPrefix(e.Library, "pgx") || e.Library == "pgconn" || e.Library == "go-pg"
}

// IsExcludingOperator reports whether key is a MongoDB query operator that excludes values
// by order or inequality, such as $lte or $ne.
func IsExcludingOperator(key string) bool {
	return strings.HasPrefix(key, "$lt") || strings.HasPrefix(key, "$gt") || key == "$nin" || key == "$ne"
}

// IsNegatingOperator reports whether key is a MongoDB query operator that negates a test.
func IsNegatingOperator(key string) bool { return key == "$ne" || key == "$nin" || key == "$not" }
