// Package limit defines the bounds that keep the analysis fast, and a log of
// the functions in which a run reached them.
//
// To add a limit, add a constant and a row to the table in this file. Code that
// stops at a limit records it in a [Log], but only if work was left undone.
package limit

// A Limit identifies one bound of the analysis. The zero value is no limit.
type Limit uint8

// An Impact describes what is lost when a limit is reached.
type Impact uint8

const (
	// SkipsCode means that calls or paths were not analyzed. Sites that depend
	// on the function cannot be safe, and the summary of the run says so.
	SkipsCode Impact = iota
	// LosesValues means that the origin of a value is incomplete. A handler
	// write in the function cannot be safe on the strength of its values.
	LosesValues
	// NarrowsSearch means that a search for a guard, a name or a fix ended
	// early. This never makes a site safe, so it is only listed by -stats.
	NarrowsSearch
)

// The limits, grouped by stage. The table below describes them.
const (
	_ Limit = iota

	// Call graph.
	Implementations
	IndirectCallees
	FuncValueSteps
	FuncContainerDepth
	Executables
	ChannelGetterDepth

	// Value flow.
	TraceSteps
	TraceDepth
	AssignedFields

	// Handler discovery.
	AckDepth
	ConsumerSteps
	ConsumerConstructors
	WrapperDepth
	DispatchDepth
	DelegateDepth
	MiddlewareDepth
	PollDepth
	EndpointDepth
	Endpoints

	// Recovery.
	RelayPublishDepth
	RelayQueryDepth
	RefillQueryDepth
	TimerDepth
	SweeperDepth
	SubscriberDepth

	// Annotations.
	AnnotationDepth
	AnnotatedStatements

	// Path walk.
	CallDepth
	PathStates
	FunctionSteps
	FunctionContexts
	FunctionBlocks
	RootSteps
	DeferredCalls
	OpenTransactions

	// Call chains.
	CallChains
	CallChainDepth
	CallChainQueue

	// Rules.
	CheckRoots
	ClosureNesting

	count
)

var table = [count]struct {
	name   string
	max    int
	impact Impact
	unit   string
}{
	Implementations:    {"implementations", 24, SkipsCode, "callees of an interface method or function value"},
	IndirectCallees:    {"indirect-callees", 80, NarrowsSearch, "functions that reach a location indirectly"},
	FuncValueSteps:     {"func-value-steps", 6, NarrowsSearch, "assignments between a function and the location that holds it"},
	FuncContainerDepth: {"func-container-depth", 4, NarrowsSearch, "nested slices and maps around a function value"},
	Executables:        {"executables", 64, NarrowsSearch, "main packages in a module"},
	ChannelGetterDepth: {"channel-getter-depth", 4, NarrowsSearch, "nested calls that return a channel"},

	TraceSteps:     {"trace-steps", 5000, LosesValues, "references resolved to trace a value across functions"},
	TraceDepth:     {"trace-depth", 24, LosesValues, "nested references resolved to trace a value across functions"},
	AssignedFields: {"assigned-fields", 80, LosesValues, "assigned fields of a struct"},

	AckDepth:             {"ack-depth", 2, NarrowsSearch, "calls between a handler and its acknowledgement"},
	ConsumerSteps:        {"consumer-steps", 8, NarrowsSearch, "assignments between a consumer and its constructor"},
	ConsumerConstructors: {"consumer-constructors", 8, NarrowsSearch, "constructors of a consumer"},
	WrapperDepth:         {"wrapper-depth", 3, NarrowsSearch, "compiler-generated wrappers around a function"},
	DispatchDepth:        {"dispatch-depth", 5, NarrowsSearch, "calls between a handler and a dispatch target"},
	DelegateDepth:        {"delegate-depth", 2, NarrowsSearch, "calls between a handler and a function listed with it"},
	MiddlewareDepth:      {"middleware-depth", 3, NarrowsSearch, "middleware calls around a registered handler"},
	PollDepth:            {"poll-depth", 2, NarrowsSearch, "calls between a loop and the function that polls a broker"},
	EndpointDepth:        {"endpoint-depth", 3, NarrowsSearch, "calls between an endpoint and its signature check"},
	Endpoints:            {"endpoints", 8, NarrowsSearch, "endpoints that share a signature check"},

	RelayPublishDepth: {"relay-publish-depth", 3, NarrowsSearch, "calls between a relay loop and its publish"},
	RelayQueryDepth:   {"relay-query-depth", 2, NarrowsSearch, "calls between a relay loop and its statements"},
	RefillQueryDepth:  {"refill-query-depth", 4, NarrowsSearch, "calls between a loop that refills a channel and its query"},
	TimerDepth:        {"timer-depth", 6, NarrowsSearch, "calls between a timer loop and a periodic function"},
	SweeperDepth:      {"sweeper-depth", 5, NarrowsSearch, "calls between a sweeper and the code that processes a row"},
	SubscriberDepth:   {"subscriber-depth", 4, NarrowsSearch, "calls below a display-only subscriber"},

	AnnotationDepth:     {"annotation-depth", 5, NarrowsSearch, "calls below a method that an annotation describes"},
	AnnotatedStatements: {"annotated-statements", 4, NarrowsSearch, "statements that annotations describe for a method"},

	CallDepth:        {"call-depth", 24, SkipsCode, "nested calls on a path"},
	PathStates:       {"path-states", 48, SkipsCode, "distinct path states at a basic block"},
	FunctionSteps:    {"function-steps", 3000, SkipsCode, "basic blocks visited in one call of a function"},
	FunctionContexts: {"function-contexts", 120, SkipsCode, "calling contexts of a function"},
	FunctionBlocks:   {"function-blocks", 3000, SkipsCode, "basic blocks in a function"},
	RootSteps:        {"root-steps", 60000, SkipsCode, "basic blocks visited from one function, including its callees"},
	DeferredCalls:    {"deferred-calls", 64, SkipsCode, "defer statements in a function"}, // the width of a bit set
	OpenTransactions: {"open-transactions", 4, SkipsCode, "open transactions on a path"},

	CallChains:     {"call-chains", 400, SkipsCode, "call chains from handlers to a write"},
	CallChainDepth: {"call-chain-depth", 18, SkipsCode, "calls between a handler and a write"},
	CallChainQueue: {"call-chain-queue", 3200, SkipsCode, "partial call chains to a write"},

	CheckRoots:     {"check-roots", 12, SkipsCode, "handlers from which a duplicate check is analyzed"},
	ClosureNesting: {"closure-nesting", 4, NarrowsSearch, "enclosing functions searched for a message parameter"},
}

// All returns every limit, in the order of declaration.
func All() []Limit {
	all := make([]Limit, 0, count-1)
	for l := Limit(1); l < count; l++ {
		all = append(all, l)
	}
	return all
}

// String returns the stable name of l, such as "path-states".
func (l Limit) String() string { return table[l].name }

// Max returns the value of the bound.
func (l Limit) Max() int { return table[l].max }

// Impact returns what is lost when l is reached.
func (l Limit) Impact() Impact { return table[l].impact }

// Unit returns what l counts, as a plural noun phrase.
func (l Limit) Unit() string { return table[l].unit }
