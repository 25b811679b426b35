package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file builds the command lines that a report suggests, such as:
//
//	deliverylint -tags kafka -fix orders.go:42

// maxPlaceArguments is the number of findings above which a command names them by their IDs, which are shorter.
const maxPlaceArguments = 2

// arguments returns the words that name these findings, and no others, on a command line.
// It prefers FILE:LINE, which a reader recognizes, to an ID.
func (t textWriter) arguments(list []deliverylint.Finding) (words []string) {
	needsIDs := t.opts.namesByID || // the paths are not relative to the command's directory
		t.opts.EntryCommand != "" || // a finding that this run disables may share a line
		len(list) > maxPlaceArguments
	for _, f := range list {
		if f.SharesLine || needsIDs {
			words = append(words, finding.ID(f.Fingerprint))
		} else {
			fileAndLine := fmt.Sprintf("%s:%d", t.opts.Paths.Show(f.Pos.Filename), f.Pos.Line)
			words = append(words, relpath.Argument(fileAndLine))
		}
	}
	return words
}

// command returns a command line that applies flags to the findings that arguments name.
func (t textWriter) command(flags string, arguments []string) string {
	program := cmp.Or(t.opts.EntryCommand, t.opts.program())
	return strings.Join(slices.Concat([]string{program, flags}, t.opts.Patterns, arguments), " ")
}

// program returns the start of a suggested command line; see [Options.Command].
func (o Options) program() string { return cmp.Or(o.Command, "deliverylint") }

// WithFlags inserts the flags of this run into the commands that text mentions.
// The analysis, which writes such texts, does not know the command line.
func (o Options) WithFlags(text string) string {
	return strings.NewReplacer(
		"deliverylint -", o.program()+" -",
		"deliverylint scaffold", cmp.Or(o.scaffold, "deliverylint scaffold"),
		"deliverylint baseline", o.program()+" baseline",
		"deliverylint review", o.program()+" review",
	).Replace(text)
}
