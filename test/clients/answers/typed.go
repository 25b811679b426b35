package answers

import (
	"context"
	"log"
	"net/http"

	"connectrpc.com/connect"
	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"
	"google.golang.org/protobuf/types/known/emptypb"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// This file holds test inputs: webhooks for huma and Connect, some of them wrong on purpose. TestAnswers
// calls each while save fails. A handler that still answers 2xx loses the event, and the linter must report
// it; the others must be safe. The header svix-id is what marks a handler as a webhook.
//
// In both frameworks the status follows from the results of the handler.

// TypedRouter returns a router that serves each handler of this file under its name.
func TypedRouter() http.Handler {
	mux := http.NewServeMux()
	api := humago.New(mux, huma.DefaultConfig("parcels", "1"))
	huma.Post(api, "/humaLogged", humaLogged)
	huma.Post(api, "/humaError", humaError)
	huma.Post(api, "/humaAccepted", humaAccepted)
	huma.Post(api, "/humaRefused", humaRefused)
	huma.Post(api, "/humaNil", humaNil)
	mux.Handle("/connectReply", connect.NewUnaryHandler("/connectReply", connectReply))
	mux.Handle("/connectError", connect.NewUnaryHandler("/connectError", connectError))
	return mux
}

// input is a request, which huma fills in from the header.
type input struct {
	ID string `header:"svix-id"`
}

// output is a response. huma uses a field named Status as the HTTP status.
type output struct{ Status int }

// humaLogged loses the event: it logs the error and returns nil.
func humaLogged(_ context.Context, in *input) (*struct{}, error) {
	if err := save(in.ID); err != nil {
		log.Print(err)
	}
	return nil, nil
}

// humaError is safe: huma answers a returned error with 500.
func humaError(_ context.Context, in *input) (*struct{}, error) {
	if err := save(in.ID); err != nil {
		return nil, err
	}
	return nil, nil
}

// humaAccepted loses the event: it answers the failure with 202, which is a success.
func humaAccepted(_ context.Context, in *input) (*output, error) {
	if err := save(in.ID); err != nil {
		return &output{Status: 202}, nil
	}
	return &output{Status: 200}, nil
}

// humaRefused is safe: it answers the failure with 503.
func humaRefused(_ context.Context, in *input) (*output, error) {
	if err := save(in.ID); err != nil {
		return &output{Status: 503}, nil
	}
	return &output{Status: 200}, nil
}

// humaNil loses the event: a nil output gets the default status, which is a success.
func humaNil(_ context.Context, in *input) (*output, error) {
	if err := save(in.ID); err != nil {
		return nil, nil
	}
	return &output{Status: 200}, nil
}

// connectReply loses the event: it reports the failure only in the body of a 200 response.
func connectReply(_ context.Context, req *connect.Request[emptypb.Empty]) (*connect.Response[wrapperspb.BoolValue], error) {
	if err := save(req.Header().Get("svix-id")); err != nil {
		return connect.NewResponse(wrapperspb.Bool(false)), nil
	}
	return connect.NewResponse(wrapperspb.Bool(true)), nil
}

// connectError is safe: Connect answers CodeInternal with 500.
func connectError(_ context.Context, req *connect.Request[emptypb.Empty]) (*connect.Response[wrapperspb.BoolValue], error) {
	if err := save(req.Header().Get("svix-id")); err != nil {
		return nil, connect.NewError(connect.CodeInternal, err)
	}
	return connect.NewResponse(wrapperspb.Bool(true)), nil
}
