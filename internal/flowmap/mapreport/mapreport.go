// Package mapreport writes a delivery map as text, Markdown or HTML. Its JSON is that of [flowmap.Map].
package mapreport

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/deliverylint/deliverylint/internal/flowmap"
)

// questions names the elements of [flowmap.Flow.Answers].
var questions = [...]string{"lost", "applied twice", "out of order"}

// totals counts the answers to one question.
func totals(flows []flowmap.Flow, question int) string {
	n := map[flowmap.Verdict]int{}
	for i := range flows {
		n[flows[i].Answers()[question].Verdict]++
	}
	return fmt.Sprintf("%d unsafe, %d unknown, %d safe", n[flowmap.Unsafe], n[flowmap.Unknown], n[flowmap.Safe])
}

func countFlows(n int) string {
	if n == 1 {
		return "1 flow"
	}
	return fmt.Sprintf("%d flows", n)
}

// decisive returns the reasons that have the verdict of a, with each message once.
func decisive(a flowmap.Answer) []flowmap.Reason {
	var out []flowmap.Reason
	for _, r := range a.Reasons {
		if r.Verdict == a.Verdict && !slices.ContainsFunc(out, func(x flowmap.Reason) bool { return x.Message == r.Message }) {
			out = append(out, r)
		}
	}
	return out
}

func describeReason(r flowmap.Reason) string {
	if r.Suppressed {
		r.Message += " (suppressed)"
	}
	return located(r.Message, r.Place)
}

func describeEndpoint(e *flowmap.Endpoint) string {
	if e == nil {
		return "not found"
	}
	return located(e.Function, e.Place)
}

func describeTopic(f *flowmap.Flow) string {
	return join(", ", cmp.Or(f.Topic, "unresolved topic"), f.MessageType) + " (" + cmp.Or(f.Broker, "unknown broker") + ")"
}

// describeFact appends the faults of a mechanism to its summary.
func describeFact(f flowmap.Fact) string {
	var faults []string
	for _, r := range f.Reasons {
		if r.Finding != "" && !slices.Contains(faults, r.Rule) {
			faults = append(faults, r.Rule)
		}
	}
	if len(faults) == 0 {
		return f.Summary
	}
	return f.Summary + " (" + strings.Join(faults, ", ") + ")"
}

// operations describes the tables and metrics of m, one in each element.
func operations(m *flowmap.Map) []string {
	var out []string
	for _, t := range m.Tables {
		if t.Relay != nil {
			out = append(out, fmt.Sprintf("outbox %s in %s: relay: %s; pruning: %s", t.Name, t.Module, describeFact(*t.Relay), describeFact(t.Pruning)))
		} else {
			out = append(out, fmt.Sprintf("inbox %s in %s: pruning: %s", t.Name, t.Module, describeFact(t.Pruning)))
		}
	}
	for _, metric := range m.Metrics {
		var exports []string
		for _, e := range metric.Exports {
			exports = append(exports, located(e.Message, e.Place))
		}
		out = append(out, metric.Name+" metric: "+cmp.Or(strings.Join(exports, ", "), flowmap.NotFound))
	}
	return out
}

func located(text string, p flowmap.Place) string {
	if p.File == "" {
		return text
	}
	return text + " (" + p.String() + ")"
}

func join(sep string, parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), sep)
}

// printable replaces the characters that could break a line or control a terminal.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsGraphic(r) {
			return unicode.ReplacementChar
		}
		return r
	}, text)
}

// A graph has a node for each producer, handler and kind of message.
type graph struct {
	Nodes []node `json:"nodes"`
	// Paths holds the indices of the producer, topic and handler of each flow.
	Paths [][3]int `json:"paths"`
}

type node struct {
	Title   string `json:"title"`
	Detail  string `json:"detail"`
	Column  int    `json:"column"`
	Missing bool   `json:"missing"`

	identity string
}

const (
	producerColumn = iota
	topicColumn
	handlerColumn
)

func newGraph(flows []flowmap.Flow) graph {
	var g graph
	index := map[node]int{}
	add := func(n node) int {
		if _, ok := index[n]; !ok {
			index[n], g.Nodes = len(g.Nodes), append(g.Nodes, n)
		}
		return index[n]
	}
	for i, f := range flows {
		topic := node{Title: f.Topic, Detail: f.Broker, Column: topicColumn}
		if f.Topic == "" { // unresolved topics are not known to be the same
			topic.Title, topic.Missing, topic.identity = "unresolved topic", true, fmt.Sprint(i)
		}
		if f.MessageType != "" {
			topic.Title, topic.Detail = f.MessageType, join(" · ", f.Broker, topic.Title)
		}
		middle := add(topic)
		end := func(e *flowmap.Endpoint, column int, role string, table *flowmap.Table, kind string) int {
			if e == nil {
				return add(node{Title: role + " not found", Column: column, Missing: true, identity: fmt.Sprint(middle)})
			}
			if table == nil {
				kind = ""
			}
			detail := join(" · ", e.Service, fmt.Sprintf("%s:%d", path.Base(e.File), e.Line), kind)
			return add(node{Title: e.Function, Detail: detail, Column: column, identity: e.File})
		}
		g.Paths = append(g.Paths, [3]int{
			end(f.Producer, producerColumn, "producer", f.Outbox, "outbox"), middle, end(f.Handler, handlerColumn, "handler", f.Inbox, "inbox"),
		})
	}
	return g
}
