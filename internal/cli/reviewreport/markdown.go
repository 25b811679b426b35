package reviewreport

import (
	"fmt"
	"io"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/run/review"
)

// maxMarkdown is the size after which questions lose their evidence. GitHub rejects a
// job summary of more than 1 MiB, which must hold the map as well.
const maxMarkdown = 256 << 10

// Markdown writes the questions as a checklist. It writes nothing if there are none.
// All text from the user's code stands in code spans and blocks.
func (p Printer) Markdown(w io.Writer, list []review.Question) error {
	if len(list) == 0 {
		return nil
	}
	p.Color, p.Width = false, 0
	command := report.CodeSpan(p.Flags.Line(hint.Review.With()))
	var b strings.Builder
	b.WriteString("## Delivery review\n\nThe code does not settle these questions. Answer them with " + command + ", and commit the answers.\n\n")
	for i := range list {
		q := &list[i]
		fmt.Fprintf(&b, "- [ ] %s: %s\n", report.CodeSpan(p.place(q.Sites[0].Pos)), report.CodeSpan(q.Failure+". "+q.Text))
		if b.Len() > maxMarkdown {
			continue
		}
		text := p.Question(q, i+1, len(list))
		fence := strings.Repeat("`", max(3, report.LongestTicks(text)+1))
		fmt.Fprintf(&b, "  <details><summary>Evidence for question %s</summary>\n\n", q.ID)
		for line := range strings.Lines(fence + "text\n" + text + fence + "\n") {
			b.WriteString("  " + line)
		}
		b.WriteString("\n  </details>\n")
	}
	_, err := fmt.Fprintln(w, b.String())
	return err
}
