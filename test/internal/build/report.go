package build

import (
	"encoding/json"
	"fmt"
)

// A Report is the output of [Lint]. It is declared here rather than imported
// because it must read the output of other versions.
type Report struct {
	Findings []Finding
	Errors   []Note
	Verdicts *Totals // nil if the build has no verdicts
	Sites    []Site
	Gaps     []Gap
}

// A Gap is a cause of code that was not read.
type Gap struct{ Kind string }

// A Position is a line of a file, relative to the module.
type Position struct {
	File string
	Line int
}

func (p Position) String() string { return fmt.Sprintf("%s:%d", p.File, p.Line) }

// A Note is a message about a position.
type Note struct {
	Position
	Message string
}

// A Finding is a reported site. Its Rule has the form analyzer/category.
type Finding struct {
	Position
	Column                         int
	Rule, Tier, Evidence           string
	Function, Message, Fingerprint string
	Flow                           []Note
	Fixes, UnsafeFixes             []json.RawMessage
}

// Totals are the numbers of sites with each verdict.
type Totals struct{ Safe, Unsafe, Unknown int }

// A Verdict is an analyzer's conclusion about a site.
type Verdict string

// The verdicts.
const (
	Safe    Verdict = "safe"
	Unsafe  Verdict = "unsafe"
	Unknown Verdict = "unknown"
)

// A Site is one analyzer's verdict on one call.
type Site struct {
	Position
	Column         int
	Rule, Function string
	Verdict        Verdict
	Suppressed     bool
	Calls          []Position // the call chains through the site
	Reasons        []Reason
}

// A Reason is a cause of a verdict.
type Reason struct {
	Position
	Code string
}

// ParseReport decodes the output of [Lint].
func ParseReport(output string) (*Report, error) {
	r := new(Report)
	if err := json.Unmarshal([]byte(output), r); err != nil {
		return nil, fmt.Errorf("malformed report: %w", err)
	}
	return r, nil
}
