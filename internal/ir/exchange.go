package ir

// An Exchange describes how a function reads an HTTP or Lambda request, and how it may answer without
// a call. Calls that answer, such as w.WriteHeader(500), have a [Response] instead.
type Exchange struct {
	// Headers holds the constant names of the request headers that the function reads.
	Headers []string
	// Senders holds the broker names of the webhook senders whose libraries the function calls.
	Senders []string
	// LambdaEvent is the event type of aws-lambda-go that the function takes, such as "SQSEvent", or "".
	// A type that is defined from an event type counts as that type.
	LambdaEvent string
	// Result classifies the first result of the function.
	Result ResultForm
	// Field is the index of the field of that result that holds the status or the failures, if there is one.
	Field int
	// ReadsNotedErrors reports whether the function reads noted errors. These are the errors that a handler
	// leaves in the request's context for middleware to answer, as with Gin's c.Error(err).
	ReadsNotedErrors bool
	// UsesUnreadMiddleware reports whether the function uses middleware that may answer noted errors,
	// and whose source is not loaded.
	UsesUnreadMiddleware bool
}

// A ResultForm says where a framework may find a status or a list of failures in a handler's first result.
type ResultForm uint8

// The values of ResultForm.
const (
	NoResult         ResultForm = iota // the function returns at most an error
	OpaqueResult                       // the type does not tell, as with an interface or a struct that embeds another
	PlainResult                        // a basic type, or a struct with none of the fields below
	MapResult                          // a map, which may have the key statusCode or batchItemFailures
	StatusResult                       // a struct with the field Status int, which the framework huma reads
	StatusCodeResult                   // a struct whose JSON has the integer statusCode, which API Gateway reads
	GatewayResult                      // like StatusCodeResult, for a struct that aws-lambda-go defines
	FailuresResult                     // a struct whose JSON has the list batchItemFailures, which Lambda reads
)

// MiddlewareKey is like [RegisteredKey] for the middleware of a route.
func MiddlewareKey(symbol string, node int) string { return RegisteredKey(symbol+" middleware", node) }
