package mapreport

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/flowmap"
)

// test/site checks the HTML and the Mermaid graph in a browser.

func flow(topic string, v flowmap.Verdict) flowmap.Flow {
	answer := flowmap.Answer{Verdict: v, Reasons: []flowmap.Reason{{Verdict: v, Message: topic}}}
	return flowmap.Flow{Topic: topic, Lost: answer, Twice: answer, OutOfOrder: answer}
}

func TestMarkdownKeepsUnsafeFlowsWithinLimits(t *testing.T) {
	var m flowmap.Map
	for i := range 2000 {
		m.Flows = append(m.Flows, flow(fmt.Sprint(i, strings.Repeat("<", 50)), flowmap.Unknown))
	}
	m.Flows = append(m.Flows, flow("last", flowmap.Unsafe))
	var out strings.Builder
	if err := Markdown(&out, &m); err != nil {
		t.Fatal(err)
	}
	parts := strings.Split(out.String(), "```")
	if out.Len() > 1<<20 || len(parts[1]) > 50_000 {
		t.Errorf("%d bytes with a graph of %d", out.Len(), len(parts[1]))
	}
	for _, want := range []string{`(["last"])`, "<b>last", "of 2001 flows", "more are omitted"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("output lacks %q", want)
		}
	}
}

func TestTextReplacesControlCharacters(t *testing.T) {
	var out strings.Builder
	if err := Text(&out, &flowmap.Map{Flows: []flowmap.Flow{flow("a\x1b[2J\nb", flowmap.Safe)}}); err != nil {
		t.Fatal(err)
	}
	if strings.Count(out.String(), "a\ufffd[2J\ufffdb") != 4 {
		t.Errorf("got %q", out.String())
	}
}
