package heuristic

import "strings"

// This file holds the rules about general Go naming conventions.

// LogLevel recognizes the methods of a logger that return.
var LogLevel = define("log-level", Rule{
	match:    patterns{prefix("Trace Debug Info Warn Error Print")},
	examples: "Warnf", counterexamples: "Fatalf",
})

// ErrorMaker recognizes, by its qualified name, a library function that returns a new error.
var ErrorMaker = define("error-maker", Rule{
	match:    patterns{substring("Err errors.")},
	examples: "echo.NewHTTPError", counterexamples: "json.Unmarshal",
})

// DryRunFlag recognizes an option that asks for work to be tried and then undone.
var DryRunFlag = define("dry-run-flag", Rule{
	match:    patterns{word("dry dryrun preview simulat* validateonly checkonly rollback commit")},
	examples: "dryRun ValidateOnly", counterexamples: "notify laundry",
})

// GeneratedError recognizes the types in which the code of ent wraps the errors of a driver.
var GeneratedError = define("generated-error", Rule{
	match:    patterns{suffix("/ent.ConstraintError /ent.NotFoundError")},
	examples: "shop/ent.ConstraintError", counterexamples: "shop/payment.NotFoundError",
})

// ErrorType recognizes an error.
var ErrorType = define("error-type", Rule{
	match:    patterns{suffix("Error Err")},
	examples: "AppError RestErr", counterexamples: "ErrorHandler",
})

// NotFoundError recognizes an error for a missing item.
var NotFoundError = define("not-found-error", Rule{
	fold:     strings.ToLower,
	match:    patterns{substring("notfound norows nodocument notexist noitem nil missing")},
	examples: "ErrNoRows IsNotExist", counterexamples: "ErrTimeout",
})

// DuplicateError recognizes an error for an item that already exists. NotFoundError
// takes precedence.
var DuplicateError = define("duplicate-error", Rule{
	fold:     strings.ToLower,
	match:    patterns{substring("dup already exist conflict unique processed idempot")},
	examples: "ErrDuplicatedKey", counterexamples: "ErrTimeout",
})

// FatalFunc recognizes a function that exits the program, unless its code shows that it returns.
var FatalFunc = define("fatal-func", Rule{
	match: patterns{exact(`Fatal Fatalf Fatalln Fatalw FatalContext FatalfContext FatalDepth FatalDepthf FatalExit
			Panic Panicf Panicln Panicw LogFatal LogFatalf LogPanic LogPanicf`)},
	examples: "Fatalf", counterexamples: "IsFatal",
})

// MembershipFunc recognizes a membership test.
var MembershipFunc = define("membership-func", Rule{
	match:    patterns{prefix("Contains")},
	examples: "ContainsFunc", counterexamples: "Sort",
})

// LookupFunc recognizes a lookup.
var LookupFunc = define("lookup-func", Rule{
	match:    patterns{firstWord("get check retrieve fetch query describe inquire inquiry find lookup")},
	examples: "CheckTransaction Get", counterexamples: "Checkout MustGet",
})

// CommonMethod recognizes a method that unrelated types share.
var CommonMethod = define("common-method", Rule{
	match:    patterns{exact("Close Get Set Value Error Err String Do Scan Next Delete With")},
	examples: "Close", counterexamples: "Publish",
})

// DecodeFunc recognizes a function that decodes into its argument.
var DecodeFunc = define("decode-func", Rule{
	fold:     strings.ToLower,
	match:    patterns{substring("unmarshal decode deserial scan bind")},
	examples: "Unmarshal ShouldBindJSON", counterexamples: "Marshal",
})

// MarshalFunc recognizes a function that serializes its argument.
var MarshalFunc = define("marshal-func", Rule{
	match:    patterns{prefix("Marshal")},
	examples: "MarshalIndent", counterexamples: "Unmarshal",
})

// RandomFunc recognizes a random value.
var RandomFunc = define("random-func", Rule{
	match:    patterns{substring("Random")},
	examples: "RandomString", counterexamples: "Hash",
})

// LoggerType recognizes a logger.
var LoggerType = define("logger-type", Rule{
	match:    patterns{suffix("Logger")},
	examples: "SugaredLogger", counterexamples: "LogEntry",
})

// ValidatorPackage recognizes a validation library.
var ValidatorPackage = define("validator-package", Rule{
	match:    patterns{substring("validation validator")},
	examples: "github.com/go-playground/validator/v10", counterexamples: "encoding/json",
})

// StatelessLibrary recognizes a library that logs, encodes or relays data without
// storing it.
var StatelessLibrary = define("stateless-library", Rule{
	fold: strings.ToLower,
	match: patterns{substring(`log zap otel opentelemetry opentracing prometheus sentry json proto msgpack uuid errors
			websocket melody socket gin-gonic fiber echo graphql golang.org/x/ nats redis cloudevents`)},
	examples: "go.uber.org/zap.String", counterexamples: "gorm.io/gorm.Open",
})

// NoOpType recognizes an in-memory or no-op implementation. It takes a package-
// qualified name.
var NoOpType = define("no-op-type", Rule{
	match: patterns{byParts(`mem memory inmem inmemory memstore memdb memrepo memorystore noop nop dummy null discard
			disabled stdout console`, typeParts)},
	examples: "app/store.InMemoryOrders app/noop.Publisher app/hook.NoOpExtender", counterexamples: "app/store.Members",
})

// TestDoubleType recognizes a test double.
var TestDoubleType = define("test-double-type", Rule{
	fold:     strings.ToLower,
	match:    patterns{word("mock mocked"), firstWord("fake stub spy"), lastWord("fake stub spy")},
	examples: "MockStore publisherSpy", counterexamples: "Store HammockStore MockupRepo",
})

// TestDoublePackage recognizes a package of test doubles.
var TestDoublePackage = define("test-double-package", Rule{
	fold:     strings.ToLower,
	match:    patterns{substring("/mock /fake /stub /spy"), suffix("mock mocks fake fakes stub stubs spy spys")},
	examples: "app/mocks/store app/storefakes", counterexamples: "app/store",
})

// TestSupportFile recognizes test support code.
var TestSupportFile = define("test-support-file", Rule{
	match:    patterns{byParts("testing testutil testutils testhelper testhelpers", fileParts)},
	examples: "app/testing.go app/testutil/queue.go db_testhelper.go app/test_helpers.go", counterexamples: "app/abtesting.go testutil/app/queue.go",
})

// IterationFunc recognizes a function that passes each element of its first operand to a callback.
var IterationFunc = define("iteration-func", Rule{
	fold:     Unqualified,
	match:    patterns{prefix("Each ForEach Map")},
	examples: "fetches.EachTopic lo.ForEach", counterexamples: "retry.Do",
})
