// Package testdb holds what the packages for PostgreSQL and MySQL share to manage the databases of
// a test and the sessions of their proxies. How a database is copied, and reset for another run,
// differs between the servers, and stays in those packages.
package testdb

import "github.com/deliverylint/deliverylint/deliverytest/internal/op"

// Ask asks the test engine, through gate, whether to inject a fault into the statement o; see
// [op.Gate.Before]. The returned function asks whether to inject a fault into the server's
// response, and returns only [op.Pass], [op.Fail] or [op.Cut]. If the engine decides anything else,
// the function reports an error with [op.RefuseVerdict] and returns op.Cut, which tells the proxy
// to close the connection.
func Ask(gate op.Gate, o op.Operation) (op.Verdict, op.After) {
	verdict, after := gate.Before(o)
	return verdict, func(response op.Response) op.Verdict {
		switch v := after(response); v {
		case op.Pass, op.Fail, op.Cut:
			return v
		default:
			op.RefuseVerdict(gate, v, o.Name)
			return op.Cut
		}
	}
}
