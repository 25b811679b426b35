// Package report writes what a run found. Each format is one Writer in one file.
package report

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
)

// Writer writes a report in one format.
type Writer interface {
	Write(w io.Writer, r *deliverylint.Report) error
}

// Options are what the formats need to know of a run.
type Options struct {
	Paths relpath.Paths
	// Repo prints names relative to the repository's root instead, for the formats
	// that a code host reads.
	Repo relpath.Paths
	// Version is the linter's own.
	Version string
	// Rules are all that a finding may be of, in display order.
	Rules []Rule
	// Color turns terminal colours on.
	Color bool
	// Context is the number of source lines shown around each step; below
	// zero, no source is shown.
	Context int
	// Unknown lists the unknown sites by cause, and Sites lists all sites. Only the
	// text and JSON formats support them.
	Unknown, Sites bool
	// AllUnknown makes the text format also list the unknown sites that the summary does not count.
	AllUnknown bool
	// OmitFindings leaves the findings out of the text format.
	OmitFindings bool
	// Compared reports whether the run compared two revisions.
	Compared bool
	// Plans adds the repair plans to the text format.
	Plans bool
	// Full prints every finding of the text format in full, instead of one entry for each group.
	Full bool
	// Flags are those of the commands that the text format suggests.
	Flags hint.Flags
	// Width is the number of columns of the text format, or 0 for [DefaultWidth].
	Width int
	// Suggestions, if not nil, makes SARIF and rdjson carry the fixes that have passed a dry run, unsafe ones too.
	Suggestions *Suggestions
	// ReadFile reads a source file.
	ReadFile func(name string) ([]byte, error)

	// omitsRank leaves out the reasons for a priority, for a report that is not in that order.
	omitsRank bool
	// namesByID is for a report whose paths are not relative to the directory of the run.
	namesByID bool
}

// Rule is what a report says of a category of findings.
type Rule struct {
	// Name is rule and category: publishoutsidetx/after-commit.
	Name string
	Tier deliverylint.Tier
	// Summary is one sentence; Text and Markdown tell all, as docs/rules do.
	Summary, Text, Markdown string
}

// New returns the writer of a format.
func New(format string, opts Options) (Writer, error) {
	w, ok := writers(opts)[format]
	if !ok {
		return nil, fmt.Errorf("unknown format %q (known: %s)", format, strings.Join(Formats(), ", "))
	}
	return w, nil
}

// Formats lists the names of the formats.
func Formats() []string { return slices.Sorted(maps.Keys(writers(Options{}))) }

func writers(o Options) map[string]Writer {
	return map[string]Writer{
		"checkstyle": checkstyleWriter{o},
		"github":     githubWriter{o},
		"gitlab":     gitlabWriter{o},
		"json":       jsonWriter{o},
		"junit":      junitWriter{o},
		"markdown":   markdownWriter{o},
		"rdjson":     rdjsonWriter{o},
		"sarif":      sarifWriter{o, newSource(o.ReadFile)},
		"text":       textWriter{o},
	}
}
