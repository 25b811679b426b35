// Package pb has the shape of generated gRPC code.
package pb

import (
	"context"

	"google.golang.org/grpc"
)

type Entry struct{ Account string }

type LedgerClient interface {
	Credit(context.Context, *Entry, ...grpc.CallOption) (*Entry, error)
	Debit(context.Context, *Entry, ...grpc.CallOption) (*Entry, error)
}

type LedgerServer interface {
	Credit(context.Context, *Entry) (*Entry, error)
	Debit(context.Context, *Entry) (*Entry, error)
}
