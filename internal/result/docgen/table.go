package docgen

import (
	"fmt"
	"strings"

	"github.com/deliverylint/deliverylint/internal/result/category"
)

// The lines of the table of categories, in Markdown and in plain text.
const (
	markdownRow = "| %s | %s | %s | %s |\n"
	textRow     = "    %-22s%-13s%-9s%s\n"
)

// withTable returns the rendered page with the table of the rule's categories below the heading of
// their section. rowFormat formats a row, and separator follows the header.
func (p *Page) withTable(page, heading, rowFormat, separator string) string {
	rows := category.OfRule(p.Name)
	if len(rows) == 0 {
		return page
	}
	var table strings.Builder
	fmt.Fprintf(&table, rowFormat, "Category", "Severity", "Default", "Has a fix")
	table.WriteString(separator)
	for _, row := range rows {
		severity, state, hasFix := "warning", "on", "no"
		if row.MayBeError {
			severity = "up to error"
		}
		if row.Optional {
			state = "off"
		}
		if row.HasFix {
			hasFix = "yes"
		}
		fmt.Fprintf(&table, rowFormat, row.Name, severity, state, hasFix)
	}
	heading = "\n" + heading + "\n\n"
	return strings.Replace(page, heading, heading+table.String()+"\n", 1)
}
