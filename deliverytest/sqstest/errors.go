package sqstest

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file has the errors of a request. An [*apiError] goes to the client, errCut closes the
// connection, and any other error ends the run.

// errCut says that the connection must be closed without a response.
var errCut = errors.New("the connection is cut")

// queryErrorHeader holds the code that an error of SQS has in the query protocol. The SDKs report that code.
const queryErrorHeader = "X-Amzn-Query-Error"

// An apiError is an error response of SQS or SNS.
type apiError struct {
	// status is the HTTP status.
	status int
	// code names the error, such as "QueueDoesNotExist".
	code string
	// queryCode is the value for [queryErrorHeader]. It may be empty if it equals code.
	queryCode string
	// message explains the error.
	message string
}

func (e *apiError) Error() string { return e.code + ": " + e.message }

// isSenderFault reports whether the request is wrong, so that a retry would fail too.
func (e *apiError) isSenderFault() bool { return e.status < http.StatusInternalServerError }

// fault returns the word with which the query protocol says whose fault e is.
func (e *apiError) fault() string {
	if e.isSenderFault() {
		return "Sender"
	}
	return "Receiver"
}

// header returns the value of [queryErrorHeader] for e.
func (e *apiError) header() string { return cmp.Or(e.queryCode, e.code) + ";" + e.fault() }

// invalid returns the error for a request that is wrong.
func invalid(code, format string, args ...any) *apiError {
	return &apiError{status: http.StatusBadRequest, code: code, message: fmt.Sprintf(format, args...)}
}

var (
	// errInjected has a status of a server's error that the SDK does not retry. With the status 500, the
	// SDK's next attempt would succeed, and the service's code would never see the failure.
	errInjected = &apiError{status: http.StatusInsufficientStorage, code: "InternalError", message: op.InjectedFailure}
	errNoTopic  = &apiError{status: http.StatusNotFound, code: "NotFound", message: "Topic does not exist"}
	errNoQueue  = &apiError{
		http.StatusBadRequest, "QueueDoesNotExist", "AWS.SimpleQueueService.NonExistentQueue", "The specified queue does not exist",
	}
)

// unsupported returns the error that ends the run because of a feature that the proxy lacks.
func unsupported(what string) error { return errors.New("sqstest does not support " + what) }
