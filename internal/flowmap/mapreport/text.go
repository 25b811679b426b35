package mapreport

import (
	"bufio"
	"fmt"
	"io"

	"github.com/deliverylint/deliverylint/internal/flowmap"
)

// Text writes m for a terminal.
func Text(w io.Writer, m *flowmap.Map) error {
	const maxReasons = 4
	out := bufio.NewWriter(w)
	row := func(label, text string) { fmt.Fprintf(out, "  %-15s%s\n", label, printable(text)) }
	for _, f := range m.Flows {
		fmt.Fprintln(out, printable(describeTopic(&f)))
		row("producer", describeEndpoint(f.Producer))
		if f.Outbox != nil {
			row("outbox", f.Outbox.Name)
		}
		row("handler", describeEndpoint(f.Handler))
		if f.Inbox != nil {
			row("inbox", f.Inbox.Name)
		}
		for q, answer := range f.Answers() {
			label, verdict, reasons := questions[q], answer.Verdict.String(), decisive(answer)
			for _, r := range reasons[:min(len(reasons), maxReasons)] {
				row(label, fmt.Sprintf("%-9s%s", verdict, describeReason(r)))
				label, verdict = "", ""
			}
			if len(reasons) > maxReasons {
				row("", fmt.Sprintf("%9sand %d more", "", len(reasons)-maxReasons))
			}
		}
		row("ordering", describeFact(f.Ordering))
		row("dead letters", describeFact(f.DeadLetters))
		fmt.Fprintln(out)
	}
	for _, line := range operations(m) {
		fmt.Fprintln(out, printable(line))
	}
	fmt.Fprintf(out, "\n%s\n", countFlows(len(m.Flows)))
	for q, name := range questions {
		row(name, totals(m.Flows, q))
	}
	return out.Flush()
}
