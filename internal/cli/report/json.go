package report

import (
	"go/token"
	"io"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// This file writes the format -f json. Its types mirror those of package deliverylint, which documents
// the fields. They are separate so that the format stays the same when the Go API grows, and so that
// file names can be relative. The methods of jsonWriter each convert one type.

// jsonVersion is raised when a field changes its meaning or goes away; new
// fields don't raise it.
const jsonVersion = 1

// A jsonWriter writes a report as one JSON document.
type jsonWriter struct{ opts Options }

// A jsonDocument is the top-level object.
type jsonDocument struct {
	Version  int           `json:"version"`
	Findings []jsonFinding `json:"findings"`
	Groups   []jsonGroup   `json:"groups"`
	Gaps     []jsonGap     `json:"gaps"`
	Errors   []jsonMessage `json:"errors"`
	// These are present if the run has left something out.
	BelowTier int           `json:"belowTier,omitempty"`
	Withheld  *jsonWithheld `json:"withheld,omitempty"`
	Unreached []jsonLine    `json:"unreached,omitempty"`
	Unbuilt   []jsonUnbuilt `json:"unbuilt,omitempty"`
	// These are present in a comparison.
	Comparison *jsonComparison `json:"comparison,omitempty"`
	Notes      []jsonFinding   `json:"notes,omitzero"`
	Gone       []jsonGone      `json:"gone,omitzero"`
	Checklists []jsonChecklist `json:"checklists,omitempty"`
	Remaining  []jsonRemaining `json:"remaining,omitzero"`
	Unrepaired []string        `json:"unrepaired,omitzero"`
	jsonVerdicts
}

type jsonFinding struct {
	Rule        string          `json:"rule"`
	Tier        string          `json:"tier"`
	Evidence    string          `json:"evidence"`
	File        string          `json:"file"`
	Line        int             `json:"line"`
	Column      int             `json:"column"`
	EndLine     int             `json:"endLine"`
	EndColumn   int             `json:"endColumn"`
	Function    string          `json:"function"`
	Message     string          `json:"message"`
	Flow        []jsonMessage   `json:"flow"`
	Fixes       []jsonFix       `json:"fixes"` // safe fixes only: readers apply these without review
	UnsafeFixes []jsonFix       `json:"unsafeFixes"`
	NoFix       *jsonNoFix      `json:"noFix,omitempty"`
	FixSetting  *jsonFixSetting `json:"fixSetting,omitempty"`
	Plan        *jsonPlan       `json:"plan,omitempty"`
	Fingerprint string          `json:"fingerprint"`
	Publisher   string          `json:"publisher,omitempty"`
	Topic       string          `json:"topic,omitempty"`

	Group           string                `json:"group"`
	Priority        deliverylint.Priority `json:"priority"`
	PriorityReasons []string              `json:"priorityReasons,omitempty"`
	Consumers       []jsonConsumer        `json:"consumers,omitzero"`
	Redelivery      string                `json:"redelivery,omitempty"`
	Advice          string                `json:"advice,omitempty"`
}

type jsonGroup struct {
	ID           string                 `json:"id"`
	Kind         deliverylint.GroupKind `json:"kind"`
	Subject      string                 `json:"subject"`
	Priority     deliverylint.Priority  `json:"priority"`
	Fingerprints []string               `json:"fingerprints"`
	Accept       *jsonAcceptance        `json:"accept,omitempty"`      // removes this group only
	AcceptWider  *jsonAcceptance        `json:"acceptWider,omitempty"` // removes other groups too
}

type jsonAcceptance struct {
	Condition string     `json:"condition"`
	Text      string     `json:"text"`
	Places    []jsonLine `json:"places"`
	Findings  int        `json:"findings"`
}

type jsonConsumer struct {
	Function string `json:"function"`
	jsonLine
	Effects  []string `json:"effects"`
	Possible bool     `json:"possible"`
}

// A jsonMessage is a text with a position: an error, or a step in the flow of a finding.
type jsonMessage struct {
	File    string `json:"file"`
	Line    int    `json:"line"`
	Message string `json:"message"`
}

type jsonFix struct {
	Message     string     `json:"message"`
	Assumptions []string   `json:"assumptions,omitempty"`
	Edits       []jsonEdit `json:"edits"`
	Creates     []string   `json:"creates,omitempty"`
}

type jsonNoFix struct {
	Reason string `json:"reason"`
	Next   string `json:"next"`
}

type jsonFixSetting struct {
	Condition string `json:"condition"`
	Risk      string `json:"risk"`
	Text      string `json:"text"`
	File      string `json:"file"`
}

type jsonWithheld struct {
	Findings int                        `json:"findings"`
	Entries  int                        `json:"entries"`
	Cause    deliverylint.WithheldCause `json:"cause"`
	Message  string                     `json:"message"`
}

type jsonUnbuilt struct {
	File       string `json:"file"`
	Constraint string `json:"constraint"`
}

type jsonEdit struct {
	File    string `json:"file"`
	Start   int    `json:"start"`
	End     int    `json:"end"`
	NewText string `json:"newText"`
}

// Write writes one document. An empty list is written as [] or left out, and is never null.
func (j jsonWriter) Write(w io.Writer, r *deliverylint.Report) error {
	doc := jsonDocument{
		Version:      jsonVersion,
		Findings:     slicex.Map(r.Findings, j.finding),
		Groups:       slicex.Map(r.Groups(), j.group),
		Gaps:         slicex.Map(r.Gaps, j.gap),
		Errors:       slicex.Map(r.Errors, j.problem),
		BelowTier:    r.BelowTier,
		Unreached:    slicex.Map(r.Unreached, j.line),
		Unbuilt:      slicex.Map(r.Unbuilt, j.unbuilt),
		Comparison:   j.comparison(r.Comparison),
		jsonVerdicts: j.verdicts(r),
	}
	if r.Withheld > 0 {
		doc.Withheld = &jsonWithheld{r.Withheld, r.WithheldEntries, r.WithheldCause, DescribeWithheld(r)}
	}
	if j.opts.Compared {
		doc.Notes = slicex.Map(r.Notes, j.finding)
		doc.Gone = slicex.Map(r.Gone, j.gone)
		doc.Checklists = slicex.Map(r.Checklists, func(c deliverylint.Checklist) jsonChecklist { return jsonChecklist(c) })
		doc.Remaining = slicex.Map(r.Remaining, j.remaining)
		doc.Unrepaired = append([]string{}, r.Unrepaired...)
	}
	return WriteJSON(w, doc)
}

// group converts an element of [deliverylint.Report.Groups]. Its first finding stands for the group.
func (j jsonWriter) group(findings []deliverylint.Finding) jsonGroup {
	first := findings[0]
	out := jsonGroup{
		ID:           first.Group.ID,
		Kind:         first.Group.Kind,
		Subject:      first.Group.Subject,
		Priority:     first.Rank.Priority,
		Fingerprints: slicex.Map(findings, func(f deliverylint.Finding) string { return f.Fingerprint }),
	}
	if len(first.Accept) > 0 {
		out.Accept = j.acceptance(first.Accept[0])
	}
	if len(first.Accept) > 1 {
		out.AcceptWider = j.acceptance(first.Accept[1])
	}
	return out
}

func (j jsonWriter) acceptance(a deliverylint.Acceptance) *jsonAcceptance {
	return &jsonAcceptance{
		Condition: a.Condition,
		Text:      a.Text,
		Places:    slicex.Map(a.Places, j.line),
		Findings:  a.Findings,
	}
}

func (j jsonWriter) problem(p deliverylint.Error) jsonMessage {
	return jsonMessage{File: j.opts.Paths.Show(p.File), Line: p.Line, Message: p.Message}
}

func (j jsonWriter) unbuilt(f deliverylint.UnbuiltFile) jsonUnbuilt {
	return jsonUnbuilt{File: j.opts.Paths.Show(f.File), Constraint: f.Constraint}
}

func (j jsonWriter) line(pos token.Position) jsonLine {
	return jsonLine{File: j.opts.Paths.Show(pos.Filename), Line: pos.Line}
}

func (j jsonWriter) finding(f deliverylint.Finding) jsonFinding {
	end := f.End
	if !end.IsValid() {
		end = f.Pos
	}
	out := jsonFinding{
		Rule:        f.Name(),
		Tier:        string(f.Tier),
		Evidence:    string(f.Evidence),
		File:        j.opts.Paths.Show(f.Pos.Filename),
		Line:        f.Pos.Line,
		Column:      f.Pos.Column,
		EndLine:     end.Line,
		EndColumn:   end.Column,
		Function:    f.Function,
		Message:     f.Message,
		Flow:        slicex.Map(f.Flow, j.flowStep),
		Fixes:       slicex.Map(f.FixesOf(deliverylint.ApplicabilitySafe), j.fix),
		UnsafeFixes: slicex.Map(f.FixesOf(deliverylint.ApplicabilityUnsafe), j.fix),
		Plan:        j.plan(f.Plan),
		Fingerprint: f.Fingerprint,
		Publisher:   f.Publisher,
		Topic:       f.Topic,

		Group:           f.Group.ID,
		Priority:        f.Rank.Priority,
		PriorityReasons: f.Rank.Reasons,
		Redelivery:      f.Redelivery,
		Advice:          f.Advice,
	}
	if f.Consumers != nil { // only a producer's finding has the field, and [] means that none was found
		out.Consumers = slicex.Map(f.Consumers, j.consumer)
	}
	if s := f.FixSetting; s != nil {
		out.FixSetting = &jsonFixSetting{
			Condition: s.Condition,
			Risk:      s.Risk,
			Text:      s.Text,
			File:      j.opts.Paths.Show(s.File),
		}
	}
	if f.NoFix != nil {
		out.NoFix = &jsonNoFix{Reason: f.NoFix.Reason, Next: f.NoFix.Next}
	}
	return out
}

func (j jsonWriter) flowStep(s deliverylint.Step) jsonMessage {
	return jsonMessage{File: j.opts.Paths.Show(s.Pos.Filename), Line: s.Pos.Line, Message: s.Message}
}

func (j jsonWriter) consumer(c deliverylint.Consumer) jsonConsumer {
	return jsonConsumer{
		Function: c.Function,
		jsonLine: j.line(c.Pos),
		Effects:  append([]string{}, c.Effects...),
		Possible: c.Possible,
	}
}

func (j jsonWriter) fix(fix deliverylint.Fix) jsonFix {
	return jsonFix{
		Message:     fix.Message,
		Assumptions: fix.Assumptions,
		Edits:       slicex.Map(fix.Edits, j.edit),
		Creates:     slicex.Map(fix.Creates, j.opts.Paths.Show),
	}
}

func (j jsonWriter) edit(e deliverylint.Edit) jsonEdit {
	return jsonEdit{File: j.opts.Paths.Show(e.File), Start: e.Start, End: e.End, NewText: e.NewText}
}
