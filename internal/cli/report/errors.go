package report

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
)

// maxErrors bounds the errors that follow the findings, which they would otherwise bury.
const maxErrors = 10

// MergeErrors returns list with one error for each missing dependency, in place of all that follow from it.
func MergeErrors(list []deliverylint.Error) (merged []deliverylint.Error) {
	byMissing := map[string][]deliverylint.Error{}
	for _, e := range list {
		byMissing[e.Missing] = append(byMissing[e.Missing], e)
	}
	isImport := func(e deliverylint.Error) bool { return strings.HasPrefix(e.Message, "could not import ") }
	for _, e := range list {
		group := byMissing[e.Missing]
		switch cause := group[max(slices.IndexFunc(group, isImport), 0)]; {
		case e.Missing == "", len(group) == 1:
			merged = append(merged, e)
		case e == cause:
			e.Message += fmt.Sprintf("; the lack of %s causes %s", e.Missing, phrase.Count(len(group)-1, "more error"))
			merged = append(merged, e)
		}
	}
	return merged
}

// writeErrors prints what could not be analyzed.
func (t textWriter) writeErrors(w io.Writer, list []deliverylint.Error) {
	for i, e := range list {
		if i == maxErrors && len(list) > maxErrors+1 && t.opts.Context >= 0 {
			fmt.Fprintf(w, "and %d more problems (-c -1 lists them all)\n", len(list)-i)
			break
		}
		fmt.Fprintln(w, printableLines(t.problem(e)))
	}
}

func (t textWriter) problem(p deliverylint.Error) string {
	if p.File == "" {
		return p.Message + " (not checked)"
	}
	return fmt.Sprintf("%s: %s (not checked)", t.place(p.File, p.Line, p.Column), p.Message)
}
