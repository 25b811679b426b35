// Package testdb holds what the PostgreSQL and MySQL backends share to manage the databases of a
// test and the sessions of their proxies. How a database is copied and refilled differs between the
// servers, and stays in each backend.
package testdb

import "github.com/deliverylint/deliverylint/deliverytest/internal/op"

// Ask returns the verdict of gate on the statement o, as [op.Gate.Before] does. The returned
// function gives only Pass, Fail or Cut: it reports any other verdict on the response with
// [op.RefuseVerdict], and then gives Cut.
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
