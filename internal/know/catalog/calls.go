package catalog

import (
	"strings"
)

// This file describes the libraries that decide which function a call runs, and when.

// RPCServerOf returns the name of the interface that serves the calls of a generated gRPC
// client interface in the same package, or "".
func RPCServerOf(client string) string {
	if service, ok := strings.CutSuffix(client, "Client"); ok {
		return service + "Server"
	}
	return ""
}

// MayCarryMessages reports whether a package is the client of a broker or a database.
func (c *Catalog) MayCarryMessages(pkg string) bool {
	for e := range c.shelf.entries(pkg) {
		if e.Kind == Receive || e.Kind == Handler || e.Kind == SQL || e.Kind == Read {
			return true
		}
	}
	return false
}
