package report

import (
	"fmt"
	"io"
	"strings"

	"github.com/deliverylint/deliverylint"
)

// This file writes what was not checked about the confirmed repairs, once for each kind.

const (
	checklistLabel = "not checked"
	testLabel      = "test: "
)

func checklistHeading(c deliverylint.Checklist) string {
	return `"repaired" does not cover these points of the ` + c.Repair + ", so make sure yourself that:"
}

func (t textWriter) writeChecklists(w io.Writer, lists []deliverylint.Checklist) {
	for _, c := range lists {
		lines := []string{t.paint().bold(checklistLabel) + ": " + checklistHeading(c)}
		for _, item := range c.Items {
			lines = append(lines, t.opts.Fit("    - "+Printable(item), "      "))
		}
		lines = append(lines, t.opts.Fit("    "+testLabel+Printable(c.Test), "      "))
		fmt.Fprintln(w, strings.Join(lines, "\n"))
	}
}

func writeMarkdownChecklists(w io.Writer, lists []deliverylint.Checklist) {
	for _, c := range lists {
		fmt.Fprintf(w, "- **%s**: %s\n", checklistLabel, prose(checklistHeading(c)))
		for _, item := range c.Items {
			fmt.Fprintf(w, "  - %s\n", prose(item))
		}
		fmt.Fprintf(w, "  - %s\n", prose(testLabel+c.Test))
	}
}

// A jsonChecklist lists what the status `repaired` does not cover for one kind of fix. Its wording may change.
type jsonChecklist struct {
	// The kind of fix.
	Repair string `json:"repair"`
	// The findings that were fixed in this way.
	Fingerprints []string `json:"fingerprints"`
	// What you must check yourself.
	Items []string `json:"items"`
	// How to test the fix.
	Test string `json:"test"`
}
