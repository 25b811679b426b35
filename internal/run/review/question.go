package review

import (
	"go/token"

	"github.com/deliverylint/deliverylint/internal/check/gaps"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/answers"
)

// A Question asks for one decision, which covers one or more sites.
type Question struct {
	// ID changes when the sites or their effects do. Its part before the dash does not.
	ID      string
	Concern Concern
	// About says what kind of thing Subject names.
	About   Scope
	Subject string
	// Failure is what goes wrong at the first site. Text is a closed question about it,
	// to which "yes" means that the code is fine.
	Failure, Text string
	Sites         []Site
	// Scopes lists where the answer "fine" can be stored. The first is [ScopeSites].
	Scopes []Scope
	// Gaps holds the messages of the gaps that stay open until the question is answered.
	Gaps []string

	Handlers   []Handler
	Source     []Excerpt
	Statements []Statement
	Tables     []Table
	Context    []Fact

	// Files are the files that store the answer.
	Files *Files
	// weight orders the questions, heaviest first. worst is the most harmful finding, or nil.
	weight int
	worst  *finding.Finding
}

// HasFindings reports whether a site of q is a finding without any answer.
func (q *Question) HasFindings() bool { return q.weight == weightReported }

// A Scope is the code that a question is about, or that an answer covers.
type Scope string

// The scopes. Only sites, topics, publishers and tables can store an answer.
const (
	ScopeSites     Scope = "sites"
	ScopeFunction  Scope = "function"
	ScopeHandler   Scope = "handler"
	ScopeClient    Scope = "client"
	ScopeRepair    Scope = "repair"
	ScopePackage   Scope = "package"
	ScopeTopic     Scope = "topic"
	ScopePublisher Scope = "publisher"
	ScopeTable     Scope = "table"
)

// A Site is one place that a question covers.
type Site struct {
	// Entry describes the site as an answer would store it.
	Entry    answers.Entry
	Pos, End token.Position
	Failure  string
	// Doubts are the reasons why the rule could not decide. A finding has none.
	Doubts []Doubt
	// Reported reports whether a plain run has a finding at the site without any answer.
	Reported bool
	// Stored is the earlier answer, or nil. Outdated reports whether the site has changed since.
	Stored   *answers.Entry
	Outdated bool

	// Topics are those of a publish, as the settings name them. An unknown one is "".
	Topics []string
	// statements are the settings that would accept the site, narrowest first.
	statements []finding.Statement
	// setting is set if the site is a function that was not read.
	setting *gaps.Setting
	finding *finding.Finding
	route   *finding.Route
}

// A Doubt is a reason for an unknown verdict.
type Doubt struct {
	Code, Message string
	Pos           token.Position
}

// A Handler is a function through which messages reach a question's sites.
type Handler struct {
	Name, Broker string
	Pos          token.Position
	Topics       []string
	// Delivery says how the messages are acknowledged and redelivered.
	Delivery string
}

// An Excerpt is a range of lines in a source file.
type Excerpt struct {
	File, Function string
	Lines          []Line
}

// A Line is a line of source with its role in the question, or "".
type Line struct {
	Number     int
	Text, Note string
}

// A Statement is SQL that a site or its guard runs.
type Statement struct {
	Pos token.Position
	SQL string
}

// A Table describes a table that a site writes.
type Table struct {
	Name string
	// UniqueKeys is nil if the keys are unknown.
	UniqueKeys [][]string
	// Writers are other places that set a column which a site sets.
	Writers []Writer
}

// A Writer is a write elsewhere in the program.
type Writer struct {
	Pos              token.Position
	Function, Effect string
}
