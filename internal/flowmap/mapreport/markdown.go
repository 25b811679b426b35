package mapreport

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"sort"
	"strings"
	"unicode"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/flowmap"
)

// Mermaid refuses more than 50,000 characters or 500 edges, and GitHub a job summary
// above 1 MiB.
const (
	maxDiagramBytes = 45_000
	maxDiagramFlows = 100
	maxTableBytes   = 600_000
	maxListBytes    = 100_000
)

var marks = map[flowmap.Verdict]string{flowmap.Safe: "✓", flowmap.Unknown: "?", flowmap.Unsafe: "✗"}

func worst(f flowmap.Flow) flowmap.Verdict {
	return max(f.Lost.Verdict, f.Twice.Verdict, f.OutOfOrder.Verdict)
}

// Markdown writes m as GitHub Flavored Markdown with a Mermaid graph. Unsafe flows come
// first, so that they remain if the output must be cut.
func Markdown(w io.Writer, m *flowmap.Map) error {
	var out strings.Builder
	fmt.Fprintf(&out, "## Delivery map of %s\n\n%s.\n\n", escape(m.Name), countFlows(len(m.Flows)))
	if len(m.Warnings) > 0 {
		out.WriteString("The map is incomplete:\n\n" + list(m.Flags, m.Warnings))
	}
	if len(m.Flows) > 0 {
		out.WriteString("| Can a message be | Flows |\n|---|---|\n")
		for q, name := range questions {
			fmt.Fprintf(&out, "| %s? | %s |\n", name, totals(m.Flows, q))
		}
		flows := slices.Clone(m.Flows)
		slices.SortStableFunc(flows, func(a, b flowmap.Flow) int { return cmp.Compare(worst(b), worst(a)) })
		n := sort.Search(min(len(flows), maxDiagramFlows), func(i int) bool { return len(mermaid(flows[:i+1])) > maxDiagramBytes })
		fmt.Fprintf(&out, "\n```mermaid\n%s```\n\nA thick line has an unsafe answer, a dotted line an unknown one.", mermaid(flows[:n]))
		if n < len(flows) {
			fmt.Fprintf(&out, " The graph shows the first %d of %d flows.", n, len(flows))
		}
		out.WriteString("\n\n| Flow | Lost | Applied twice | Out of order | Ordering | Dead letters |\n|---|---|---|---|---|---|\n")
		var rows []string
		for i := range flows {
			rows = append(rows, tableRow(&flows[i]))
		}
		out.WriteString(within(m.Flags, maxTableBytes, rows))
	}
	out.WriteString("### Operations\n\n" + list(m.Flags, operations(m)))
	_, err := io.WriteString(w, out.String())
	return err
}

func tableRow(f *flowmap.Flow) string {
	cells := []string{fmt.Sprintf("<b>%s</b><br>producer %s<br>handler %s",
		escape(describeTopic(f)), escape(describeEndpoint(f.Producer)), escape(describeEndpoint(f.Handler)))}
	for _, a := range f.Answers() {
		var reasons []string
		for _, r := range decisive(a) {
			reasons = append(reasons, escape(describeReason(r)))
		}
		cells = append(cells, fmt.Sprintf("<details><summary>%s&nbsp;%s</summary>%s</details>", marks[a.Verdict], a.Verdict, strings.Join(reasons, "<br>")))
	}
	return "| " + strings.Join(append(cells, escape(describeFact(f.Ordering)), escape(describeFact(f.DeadLetters))), " | ") + " |"
}

func list(flags hint.Flags, items []string) string {
	var lines []string
	for _, item := range items {
		lines = append(lines, "- "+escape(item))
	}
	return within(flags, maxListBytes, lines)
}

// within returns a block of as many lines as fit in size bytes.
func within(flags hint.Flags, size int, lines []string) string {
	var out strings.Builder
	for i, line := range lines {
		if out.Len()+len(line) > size {
			fmt.Fprintf(&out, "\n%d more are omitted; `%s` shows all.\n", len(lines)-i, flags.Line(hint.Map.With("-f", "html")))
			break
		}
		out.WriteString(line + "\n")
	}
	return out.String() + "\n"
}

var autolinks = strings.NewReplacer("://", `\://`, "www.", `www\.`)

// escape makes text literal in a paragraph or table cell.
func escape(text string) string {
	var out strings.Builder
	for _, r := range printable(text) {
		if strings.ContainsRune("\\`*_[]<>&|~#$@!", r) {
			fmt.Fprintf(&out, "&#%d;", r)
		} else {
			out.WriteRune(r)
		}
	}
	return autolinks.Replace(out.String())
}

func mermaid(flows []flowmap.Flow) string {
	var out strings.Builder
	out.WriteString("flowchart LR\n")
	g := newGraph(flows)
	for i, n := range g.Nodes {
		shape := `["%s"]`
		if n.Column == topicColumn {
			shape = `(["%s"])`
		}
		if n.Missing {
			shape += ":::missing"
		}
		fmt.Fprintf(&out, "  n%d"+shape+"\n", i, join("<br>", mermaidText(n.Title), mermaidText(n.Detail)))
	}
	var edges [][2]int
	verdicts := map[[2]int]flowmap.Verdict{}
	for i, p := range g.Paths {
		for _, edge := range [][2]int{{p[0], p[1]}, {p[1], p[2]}} {
			if verdicts[edge] == 0 {
				edges = append(edges, edge)
			}
			verdicts[edge] = max(verdicts[edge], worst(flows[i]))
		}
	}
	arrows := map[flowmap.Verdict]string{flowmap.Safe: "-->", flowmap.Unknown: "-.->", flowmap.Unsafe: "==>"}
	for _, edge := range edges {
		fmt.Fprintf(&out, "  n%d %s n%d\n", edge[0], arrows[verdicts[edge]], edge[1])
	}
	return out.String() + "  classDef missing fill:none,stroke-dasharray:4\n"
}

// mermaidText shortens text and encodes all that Mermaid, its Markdown or HTML could
// interpret. "direction LR" is a keyword even in a label.
func mermaidText(text string) string {
	const maxRunes = 80
	runes := []rune(printable(text))
	if len(runes) > maxRunes {
		runes = append(runes[:maxRunes], '…')
	}
	var out strings.Builder
	for i, r := range runes {
		if isPlainInMermaid(runes, i, out.String()) {
			out.WriteRune(r)
		} else {
			fmt.Fprintf(&out, "#%d;", r)
		}
		if r == '$' || r == '\\' || r == ':' && strings.HasPrefix(string(runes[i:]), ":fa") {
			out.WriteString("#8203;") // formulas, line breaks and icons are recognized after decoding
		}
	}
	return out.String()
}

// isPlainInMermaid reports whether runes[i] needs no encoding after the text already written.
func isPlainInMermaid(runes []rune, i int, written string) bool {
	switch r := runes[i]; {
	case r <= unicode.MaxASCII && (unicode.IsLetter(r) || unicode.IsDigit(r)):
		return true
	case i == 0:
		return false // leading punctuation may start a Markdown block
	case r == '/', r == '-', r == '·':
		return true
	case r == '.', r == ' ':
		// These may complete a list number, the direction keyword or a link.
		return !unicode.IsDigit(runes[i-1]) && !strings.HasSuffix(written, "direction") && !strings.HasSuffix(written, "www")
	}
	return false
}
