package catalog

import (
	"strings"
)

// This file describes the libraries that decide which function a call runs, and when.

// CallsByReflection reports whether the method calls the function that its receiver holds.
func CallsByReflection(symbol string) bool { return symbol == "(reflect.Value).Call" }

// ReflectsOnValue reports whether the function returns the reflection of its argument.
func ReflectsOnValue(symbol string) bool { return symbol == "reflect.ValueOf" }

// ProvidesAsInterface reports whether the function is the option by which a dependency
// injection container converts the results of a constructor to an interface.
func ProvidesAsInterface(symbol string) bool {
	return oneOf(symbol, "go.uber.org/dig.As", "go.uber.org/fx.As")
}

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
	listed, volumes := c.shelf.of(pkg)
	for _, v := range volumes {
		for symbol, e := range v.book().functions {
			if symbol.Package == listed && (e.Kind == Receive || e.Kind == Handler || e.Kind == SQL || e.Kind == Read) {
				return true
			}
		}
	}
	return false
}
