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
	// NarrowsSearch means that another search, such as for a name or a fix, ended
	// early. This never makes a site safe, so it is only listed by -stats.
	NarrowsSearch
)

// The limits, grouped by stage. The table below describes them.
const (
	_ Limit = iota

	// Lowering.
	FunctionBlocks
	FunctionCalls
	ValueSize
	LineageSteps
	LineageRefs
	LineageConsts
	OriginSteps
	DefinitionSteps
	QueryVariants
	TextAlternatives
	TextBytes
	TextSteps
	PointsToSet
	ContextRecursion
	ContextWork
	MessagingContextWork
	ModuleContextWork
	QueryChain
	KeyCallers
	TableHints
	DDLBytes

	// Precision of the IR. These apply uniformly to types and constants, so
	// lowering does not record them.
	HandleMethods
	FieldDepth
	ConstLength
	NameLength
	ExpressionSteps
	TableElements
	TableConstants

	// SQL text. The reader has no function in which to record these.
	SQLNesting
	ConditionNesting
	ExpressionColumns
	ScriptNesting
	TableKeys
	TableColumns
	ComputedDrops
	MarkColumns

	// Call graph.
	Implementations
	IndirectCallees
	FactoryDepth

	// Value flow.
	TraceSteps
	StoredFlows
	// These trade precision for time and skip no code, so they are not recorded.
	CopiedRefs
	FlowInputs
	RecursiveCalls
	CycleCalls
	FieldSteps
	OriginRefs
	NearbyFlows

	// Handler discovery.
	Endpoints

	// Annotations.
	AnnotatedStatements

	// Bounds on the shape of a value or type.
	SignatureNesting
	PrintedValueNesting
	FixFieldDepth
	HintedFunctions
	Rehearsals
	SettingPath
	PayloadDepth
	ReviewCallees

	// Path walk.
	CallDepth
	PathStates
	RecursiveWalks
	PlainCallDepth
	FunctionSteps
	FunctionContexts
	FunctionWork
	WalkWork
	DeferredCalls
	OpenTransactions
	PathValueDepth
	RecursiveValueDepth
	ResultShapes
	TracedSteps
	TracedCalleeSteps
	// These refine PathStates, FunctionWork and WalkWork, which are recorded instead.
	ExactStates
	CostlyFunctionStates
	FunctionWorkCeiling
	WalkAllowance

	// Call chains.
	CallChains
	LongChains
	ChainSteps
	ChainLength
	FlowSize
	SmallFlowSize
	LargeFlowSteps
	SharedFlowSize
	SharedFlowCalls
	GuardHelpers
	CallChainContext
	PublishPaths
	RejectionPaths
	RetriedCallers

	// The evaluator of outcomes. Beyond these, its answer is less precise or unknown.
	OutcomeSteps
	OutcomeExactSteps
	OutcomeHelperSteps
	OutcomeHandlerSteps
	OutcomeEffort // suffices for a relay that sends concurrently, has timeouts, and records a late answer
	OutcomeSubjects
	OutcomeDepth
	OutcomeStates
	OutcomeTurns
	OutcomeCallees
	OutcomeValues
	OutcomeText
	OutcomeRows

	// Rules.
	CheckRoots
	MiddlewareCalls
	OrderingValues
	OrderingAllowance
	FootprintFunctions
	EffectSearch
	EffectSearchCallees
	RelayPairs
	RegisteredClosures
	RelayLaunches
	SharedMarks
	StoreAccesses
	WideStatement
	LeaseSeconds
	SmallCallTree
	LargeCallees

	// Fixes.
	RegionCallees
	FixCallees

	count
)

var table = [count]struct {
	name   string
	max    int
	impact Impact
	unit   string
}{
	FunctionBlocks:       {"function-blocks", 3000, SkipsCode, "basic blocks in a function"},
	FunctionCalls:        {"function-calls", 750, SkipsCode, "calls in a function that may fail or have an effect"},
	ValueSize:            {"value-size", 2000, NarrowsSearch, "terms in the expression for one handle or function value"},
	LineageSteps:         {"lineage-steps", 1000, LosesValues, "SSA values visited for the data dependences of one value"},
	LineageRefs:          {"lineage-refs", 128, LosesValues, "parameters and calls that one value depends on"},
	LineageConsts:        {"lineage-consts", 64, NarrowsSearch, "constants that one value may be"},
	OriginSteps:          {"origin-steps", 1000, NarrowsSearch, "SSA values visited for the arguments of one call"},
	DefinitionSteps:      {"definition-steps", 200, NarrowsSearch, "SSA values visited for the definitions of one value"},
	QueryVariants:        {"query-variants", 128, LosesValues, "callers for which a query helper is analyzed"},
	TextAlternatives:     {"text-alternatives", 32, NarrowsSearch, "possible values of a string"},
	TextBytes:            {"text-bytes", 1 << 16, NarrowsSearch, "bytes in a computed or embedded string"},
	TextSteps:            {"text-steps", 100, NarrowsSearch, "operations that build one string"},
	PointsToSet:          {"points-to-set", 512, NarrowsSearch, "objects that the map tracks for one value"},
	ContextRecursion:     {"context-recursion", 3, NarrowsSearch, "nested calls of one function that the map follows"},
	ContextWork:          {"context-work", 4000, NarrowsSearch, "instructions in all calling contexts of a function"},
	MessagingContextWork: {"messaging-context-work", 50000, NarrowsSearch, "instructions in all calling contexts of a function that publishes or receives"},
	ModuleContextWork:    {"module-context-work", 1500000, NarrowsSearch, "instructions in all calling contexts of a module"},
	QueryChain:           {"query-chain", 64, LosesValues, "calls in a query-builder chain"},
	KeyCallers:           {"key-callers", 400, NarrowsSearch, "calls examined for the ordering key of one publish"},
	TableHints:           {"table-hints", 12, NarrowsSearch, "candidate table names of a call"},
	DDLBytes:             {"ddl-bytes", 1 << 20, NarrowsSearch, "bytes in a string literal that defines tables"},

	HandleMethods:   {"handle-methods", 80, NarrowsSearch, "methods of an interface that stands for a database handle"},
	FieldDepth:      {"field-depth", 3, NarrowsSearch, "nested fields whose dependences are kept apart"},
	ConstLength:     {"const-length", 80, NarrowsSearch, "bytes in a retained string constant"},
	NameLength:      {"name-length", 59, NarrowsSearch, "bytes in a string that may name a table or field"},
	ExpressionSteps: {"expression-steps", 8, NarrowsSearch, "steps in an expression that a message quotes"},
	TableConstants:  {"table-constants", 200, NarrowsSearch, "constants in a package-level map or list that the evaluator knows"},
	TableElements:   {"table-elements", 1000, NarrowsSearch, "elements that are read of a global table of numbers"},

	SQLNesting:        {"sql-nesting", 8, NarrowsSearch, "nested statements, table expressions or functions in SQL"},
	ConditionNesting:  {"condition-nesting", 100, NarrowsSearch, "nested parentheses in a condition"},
	ExpressionColumns: {"expression-columns", 4, NarrowsSearch, "columns recorded for one SQL expression"},
	ScriptNesting:     {"script-nesting", 8, NarrowsSearch, "nested blocks, routine calls and dynamic SQL in a migration"},
	TableKeys:         {"table-keys", 256, NarrowsSearch, "unique keys of a table whose definition is complete"},
	TableColumns:      {"table-columns", 4096, NarrowsSearch, "columns of a table whose definition is complete"},
	ComputedDrops:     {"computed-drops", 256, NarrowsSearch, "DROP actions on tables with computed names, in migrations whose keys are known"},
	MarkColumns:       {"mark-columns", 4, NarrowsSearch, "columns of an update that only marks a row"},

	Implementations: {"implementations", 24, SkipsCode, "callees of an interface method or function value"},
	IndirectCallees: {"indirect-callees", 80, NarrowsSearch, "functions that reach a location indirectly"},
	FactoryDepth:    {"factory-depth", 3, NarrowsSearch, "nested function values that return a handler"},

	TraceSteps:     {"trace-steps", 5000, NarrowsSearch, "calls visited to resolve a string or a helper's publishes"},
	StoredFlows:    {"stored-flows", 10000, NarrowsSearch, "dependences followed from one value to its reads, sums or generators"},
	CopiedRefs:     {"copied-refs", 8, NarrowsSearch, "parameters and calls that a struct may be a copy of"},
	FlowInputs:     {"flow-inputs", 64, NarrowsSearch, "fields of parameters that one value depends on"},
	RecursiveCalls: {"recursive-calls", 8, NarrowsSearch, "recursive calls of a function through which the fields of a parameter are kept apart"},
	CycleCalls:     {"cycle-calls", 64, NarrowsSearch, "calls in a cycle of functions through which nested fields are kept apart"},
	NearbyFlows:    {"nearby-flows", 300, NarrowsSearch, "dependences tried first in the search for any sum"},
	OriginRefs:     {"origin-refs", 200, NarrowsSearch, "references followed to the fields that make up a key"},
	FieldSteps:     {"field-steps", 2000, NarrowsSearch, "references followed to the assignments of a struct"},

	Endpoints: {"endpoints", 8, NarrowsSearch, "endpoints that share a signature check"},

	AnnotatedStatements: {"annotated-statements", 4, NarrowsSearch, "statements that annotations describe for a method"},

	SignatureNesting:    {"signature-nesting", 8, NarrowsSearch, "nested types in the hash of a method signature"},
	PrintedValueNesting: {"printed-value-nesting", 6, NarrowsSearch, "nested values in the output of effects"},
	FixFieldDepth:       {"fix-field-depth", 2, NarrowsSearch, "nested fields searched for the operand of a fix"},
	HintedFunctions:     {"hinted-functions", 2000, NarrowsSearch, "analyzed functions of a module whose report shows the steps to a fix without -plan"},
	Rehearsals:          {"rehearsals", 3, NarrowsSearch, "runs of -fix in memory that check the steps to fixes, if their settings contradict each other"},
	SettingPath:         {"setting-path", 4, NarrowsSearch, "nested fields in a setting that the map looks up"},
	PayloadDepth:        {"payload-depth", 3, NarrowsSearch, "nested fields that the map searches for the type of an event"},
	ReviewCallees:       {"review-callees", 40, NarrowsSearch, "functions that review searches for the effects of one site"},

	CallDepth:           {"call-depth", 400, SkipsCode, "nested calls on a path"},
	PathStates:          {"path-states", 256, SkipsCode, "distinct path states at a basic block"},
	RecursiveWalks:      {"recursive-walks", 100000, SkipsCode, "visits of mutually recursive functions"},
	PlainCallDepth:      {"plain-call-depth", 50, NarrowsSearch, "nested calls on a path that do not count as recursion"},
	FunctionSteps:       {"function-steps", 3000, SkipsCode, "basic blocks visited in one call of a function"},
	FunctionContexts:    {"function-contexts", 120, SkipsCode, "calling contexts of a function"},
	FunctionWork:        {"function-work", 15000, SkipsCode, "steps in all calling contexts of a function"},
	WalkWork:            {"walk-work", 120, SkipsCode, "steps from one root for each call in the functions that it has entered"},
	DeferredCalls:       {"deferred-calls", 64, SkipsCode, "defer statements in a function"}, // the width of a bit set
	OpenTransactions:    {"open-transactions", 4, SkipsCode, "open transactions on a path"},
	PathValueDepth:      {"path-value-depth", 6, NarrowsSearch, "nested structs and closures tracked on a path"},
	RecursiveValueDepth: {"recursive-value-depth", 3, NarrowsSearch, "nested structs and closures in a recursive value"},
	ResultShapes:        {"result-shapes", 8, NarrowsSearch, "distinct nested structs without a handle that one call returns"},
	TracedSteps:         {"traced-steps", 200, NarrowsSearch, "effects explained for one line"},
	TracedCalleeSteps:   {"traced-callee-steps", 40, NarrowsSearch, "effects explained for one callee"},

	ExactStates:          {"exact-states", 8, NarrowsSearch, "states that a program point keeps apart before it joins them"},
	CostlyFunctionStates: {"costly-function-states", 16, NarrowsSearch, "states at each point of a function that has used its steps"},
	FunctionWorkCeiling:  {"function-work-ceiling", 30000, NarrowsSearch, "steps after which a function is not walked in new contexts"},
	WalkAllowance:        {"walk-allowance", 60000, NarrowsSearch, "steps from one root beyond those that its functions earn"},

	CallChains:       {"call-chains", 400, SkipsCode, "call chains from handlers to a write"},
	LongChains:       {"long-chains", 20, SkipsCode, "long call chains from handlers to a write"},
	ChainSteps:       {"chain-steps", 100000, SkipsCode, "callers visited in the search for the call chains to a write"},
	ChainLength:      {"chain-length", 25, NarrowsSearch, "calls in a chain that does not count as long"},
	FlowSize:         {"flow-size", 1000, NarrowsSearch, "functions and effects below one entry point that -compare relates"},
	SmallFlowSize:    {"small-flow-size", 200, NarrowsSearch, "functions and effects below an entry point that -compare relates whatever its budget"},
	LargeFlowSteps:   {"large-flow-steps", 10000, NarrowsSearch, "effects below all larger entry points that -compare relates"},
	SharedFlowSize:   {"shared-flow-size", 100, NarrowsSearch, "functions and effects below a function that -compare relates for each of many callers"},
	SharedFlowCalls:  {"shared-flow-calls", 20, NarrowsSearch, "call paths to a larger function for each of which -compare relates it"},
	GuardHelpers:     {"guard-helpers", 3, NarrowsSearch, "nested helpers that are searched for a test"},
	CallChainContext: {"call-chain-context", 4, NarrowsSearch, "calls nearest a write that distinguish its call chains"},
	PublishPaths:     {"publish-paths", 1000, NarrowsSearch, "call paths through the wrappers of one publish"},
	RejectionPaths:   {"rejection-paths", 100, NarrowsSearch, "call paths on which the broker's answer to one publish is followed"},
	RetriedCallers:   {"retried-callers", 16, NarrowsSearch, "callers of a publish that are examined for a retry"},

	OutcomeSteps:        {"outcome-steps", 12000, NarrowsSearch, "instructions evaluated for one outcome of a call"},
	OutcomeExactSteps:   {"outcome-exact-steps", 1500, NarrowsSearch, "of those, before it joins most paths"},
	OutcomeHelperSteps:  {"outcome-helper-steps", 600, NarrowsSearch, "of those, in one helper that does not lead to the call"},
	OutcomeHandlerSteps: {"outcome-handler-steps", 25000, NarrowsSearch, "of those, for all failures below one call of a handler"},
	OutcomeEffort:       {"outcome-effort", 32, NarrowsSearch, "times as many instructions for an outcome in a relay"},
	OutcomeSubjects:     {"outcome-subjects", 40, NarrowsSearch, "paths to calls that may fail, in a handler that calls a helper again"},
	OutcomeDepth:        {"outcome-depth", 40, NarrowsSearch, "nested calls in that evaluation"},
	OutcomeStates:       {"outcome-states", 5, NarrowsSearch, "paths that it keeps apart at one block"},
	OutcomeTurns:        {"outcome-turns", 12, NarrowsSearch, "iterations of a loop, or elements of a list, that it follows one by one"},
	OutcomeCallees:      {"outcome-callees", 4, NarrowsSearch, "functions that it enters for one dynamic call"},
	OutcomeValues:       {"outcome-values", 96, NarrowsSearch, "values that it examines in one argument"},
	OutcomeRows:         {"outcome-rows", 120, NarrowsSearch, "stored values for which one flow is evaluated"},
	OutcomeText:         {"outcome-text", 200, NarrowsSearch, "bytes in a string constant that it knows"},

	SmallCallTree:       {"small-call-tree", 100, NarrowsSearch, "functions with effects in a call tree that is always walked"},
	LargeCallees:        {"large-callees", 8, SkipsCode, "functions with large call trees behind one deduplication check"},
	WideStatement:       {"wide-statement", 8, NarrowsSearch, "columns of an update that are traced together"},
	FootprintFunctions:  {"footprint-functions", 600, NarrowsSearch, "functions with effects below a handler that is searched for guards"},
	EffectSearch:        {"effect-search", 500, NarrowsSearch, "calls entered in the search for a relay, poller or sweeper"},
	EffectSearchCallees: {"effect-search-callees", 2000, NarrowsSearch, "callees of the calls entered in that search"},
	RelayPairs:          {"relay-pairs", 1000, NarrowsSearch, "pairs of a send and an update in a relay whose marks are checked"},
	RegisteredClosures:  {"registered-closures", 1000, NarrowsSearch, "paths to closures of a wired outbox that are searched for its sends"},
	RelayLaunches:       {"relay-launches", 1000, NarrowsSearch, "call paths to the entry point of a generated relay that are examined"},
	SharedMarks:         {"shared-marks", 64, NarrowsSearch, "repeated uses of helpers that are followed to the updates of one worker"},
	StoreAccesses:       {"store-accesses", 2000, NarrowsSearch, "store accesses below a call that may be a deduplication check"},
	MiddlewareCalls:     {"middleware-calls", 100, NarrowsSearch, "calls above a handler that are searched for a guard"},
	OrderingValues:      {"ordering-values", 5000, NarrowsSearch, "branches and stored values that may be an ordering guard of one write"},
	OrderingAllowance:   {"ordering-allowance", 100, NarrowsSearch, "of those on each call chain that do not count"},
	CheckRoots:          {"check-roots", 12, SkipsCode, "handlers from which a deduplication check is analyzed"},
	LeaseSeconds:        {"lease-seconds", 15 * 60, NarrowsSearch, "seconds until a claim expires that counts as a lock on work in progress"},

	RegionCallees: {"region-callees", 500, NarrowsSearch, "visits of functions below one call that a fix moves into a transaction"},
	FixCallees:    {"fix-callees", 200, NarrowsSearch, "functions below one call that a fix reads"},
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

// SkipsFunction reports whether the whole body of a function that reaches l is left out.
func (l Limit) SkipsFunction() bool { return l == FunctionBlocks || l == FunctionCalls }

// Unit returns what l counts, as a plural noun phrase.
func (l Limit) Unit() string { return table[l].unit }
