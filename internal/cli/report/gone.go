package report

import (
	"fmt"
	"go/token"
	"io"
	"slices"

	"github.com/deliverylint/deliverylint"
)

// This file writes the parts of a comparison that do not fail it: notes, and what became of the old findings.

// A remark is such a part in words.
type remark struct {
	pos                  token.Position
	label, message, rule string
	// steps are the places that explain it.
	steps []deliverylint.Step
	// next says what to do about it, or is "".
	next string
	// urgent reports whether a reviewer should look at it.
	urgent bool
}

// withNext returns the message and the next step, for a format that has one line for both.
func (m remark) withNext() string {
	if m.next == "" {
		return m.message
	}
	return m.message + "; " + toDo + m.next
}

const toDo = "to do: "

func remarks(r *deliverylint.Report) []remark {
	var list []remark
	for _, f := range r.Notes {
		list = append(list, remark{pos: f.Pos, label: "note", message: f.Message, rule: f.Name(), steps: f.Flow, urgent: true})
	}
	for _, f := range r.Remaining {
		isRequired := slices.Contains(r.Unrepaired, f.Fingerprint)
		if !f.Edited && !isRequired { // the summary counts it
			continue
		}
		list = append(list, remark{
			pos: f.Pos, label: "still reported", message: f.Message + "; a fix must ensure that " + f.Obligation, rule: f.Name(),
			urgent: isRequired,
		})
	}
	for _, g := range r.Gone {
		m := remark{pos: g.Site, label: StatusText(g.Status), message: g.Reason, rule: g.Name(), next: g.Next, urgent: g.Status == deliverylint.GoneNotProven}
		m.steps = []deliverylint.Step{{Pos: g.Pos, Message: "was: " + g.Message}}
		if !m.pos.IsValid() {
			m.pos = g.Pos
		}
		list = append(list, m)
	}
	return list
}

// StatusText returns a status as words.
func StatusText(s deliverylint.GoneStatus) string {
	if s == deliverylint.GoneNotProven {
		return "not verified"
	}
	return string(s)
}

// writeRemarks starts each line with its label, so that an editor does not take it for a finding.
func (t textWriter) writeRemarks(w io.Writer, list []remark) {
	var previous remark
	for _, m := range list {
		head := fmt.Sprintf("%s: %s at %s: ", t.paint().bold(m.label), m.rule, t.line(m.pos))
		if t.opts.Context < 0 {
			fmt.Fprintln(w, head+Printable(m.withNext()))
			continue
		}
		fmt.Fprintln(w, head+Printable(m.message))
		for _, s := range m.steps {
			fmt.Fprintf(w, "    %s (%s)\n", Printable(s.Message), t.line(s.Pos))
		}
		switch m.next {
		case "":
		case previous.next:
			fmt.Fprintln(w, "    "+toDo+"as above")
		default:
			fmt.Fprintln(w, t.opts.Fit("    "+toDo+Printable(m.next), "      "))
		}
		previous = m
	}
}

// A jsonGone is a finding that only the base commit has. Its position is in the base commit.
type jsonGone struct {
	// The rule and its category, such as `publishoutsidetx/after-commit`.
	Rule string `json:"rule"`
	jsonLine
	// The function that contains the place.
	Function string `json:"function"`
	// The old finding's message.
	Message string `json:"message"`
	// The old finding's fingerprint.
	Fingerprint string `json:"fingerprint"`
	// Why the finding is gone: `repaired`, `removed`, `suppressed` or `not-proven`.
	Status deliverylint.GoneStatus `json:"status"`
	// The evidence for the status.
	Reason string `json:"reason"`
	// Where the code is now.
	Site jsonLine `json:"site,omitzero"`
	// The requirement that the fix was not shown to meet.
	Obligation string `json:"obligation,omitempty"`
	// For `not-proven`: what to do.
	Next string `json:"next,omitempty"`
}

func (j jsonWriter) gone(g deliverylint.GoneFinding) jsonGone {
	return jsonGone{
		Rule: g.Name(), jsonLine: j.line(g.Pos), Function: g.Function, Message: g.Message, Fingerprint: g.Fingerprint,
		Status: g.Status, Reason: g.Reason, Site: j.line(g.Site), Obligation: g.Obligation, Next: g.Next,
	}
}

// A jsonRemaining is an old finding that is still reported after an edit.
type jsonRemaining struct {
	// The rule and its category, such as `publishoutsidetx/after-commit`.
	Rule string `json:"rule"`
	jsonLine
	// The function that contains the place.
	Function string `json:"function"`
	// The finding's message.
	Message string `json:"message"`
	// The finding's fingerprint in the base commit.
	Fingerprint string `json:"fingerprint"`
	// What a fix must still achieve.
	Obligation string `json:"obligation"`
}

func (j jsonWriter) remaining(f deliverylint.RemainingFinding) jsonRemaining {
	return jsonRemaining{f.Name(), j.line(f.Pos), f.Function, f.Message, f.Fingerprint, f.Obligation}
}
