package report

import (
	"fmt"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/hint"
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
		len(t.opts.Flags.Disable) > 0 || // a finding that this run disables may share a line
		len(list) > maxPlaceArguments
	for _, f := range list {
		if f.SharesLine || needsIDs {
			words = append(words, finding.ID(f.Fingerprint))
		} else {
			fileAndLine := fmt.Sprintf("%s:%d", t.opts.Paths.Show(f.Pos.Filename), f.Pos.Line)
			words = append(words, fileAndLine)
		}
	}
	return words
}

// command returns a command line that applies flags to the named findings.
func (t textWriter) command(names []string, flags ...string) string {
	return t.opts.Flags.Line(hint.Lint.With(flags...).For(names...))
}

// fixCommand returns the command line that applies fixes like the given one to a list of findings, and to those that they need.
func (t textWriter) fixCommand(fix *deliverylint.Fix, list ...deliverylint.Finding) string {
	names := append(t.arguments(list), neededIDs(list)...)
	if fix.Applicability == deliverylint.ApplicabilitySafe {
		return t.command(names, "-fix")
	}
	return t.command(names, "-fix", "-unsafe-fixes")
}
