package report

import (
	"go/token"
	"io"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// This file writes the format -f json. Its types mirror those of package deliverylint. They are separate
// so that the format stays the same when the Go API grows, and so that file names can be relative. Their
// comments become docs/reference/json.md. The methods of jsonWriter each convert one type.

// jsonVersion is raised when a field changes its meaning or goes away; new
// fields don't raise it.
const jsonVersion = 1

// A jsonWriter writes a report as one JSON document.
type jsonWriter struct{ opts Options }

// A jsonDocument is the report that `deliverylint -f json` prints.
type jsonDocument struct {
	// The version of the format, which is 1. New fields do not change the version.
	Version int `json:"version"`
	// The findings, in source order.
	Findings []jsonFinding `json:"findings"`
	// The groups of findings that need the same fix, in the order of the text report.
	Groups []jsonGroup `json:"groups"`
	// The code that could not be checked.
	Gaps []jsonGap `json:"gaps"`
	// The errors that have kept code from being analyzed, such as a type error.
	Errors []jsonMessage `json:"errors"`
	// The number of warnings that `-tier` leaves out.
	BelowTier int `json:"belowTier,omitempty"`
	// The low-confidence findings that are hidden.
	Withheld *jsonWithheld `json:"withheld,omitempty"`
	// The places of findings in code that no `main` function reaches.
	Unreached []jsonLine `json:"unreached,omitempty"`
	// The files that were not read because of their build tags.
	Unbuilt []jsonUnbuilt `json:"unbuilt,omitempty"`
	// With `-compare`: the base commit, and the files that were compared.
	Comparison *jsonComparison `json:"comparison,omitempty"`
	// With `-compare`: remarks that do not fail the run.
	Notes []jsonFinding `json:"notes,omitzero"`
	// With `-compare`: the findings that only the base commit has.
	Gone []jsonGone `json:"gone,omitzero"`
	// With `-compare`: what you must still check yourself for the findings that are `repaired`.
	Checklists []jsonChecklist `json:"checklists,omitempty"`
	// With `-compare`: the old findings whose code was edited, and that are still reported.
	Remaining []jsonRemaining `json:"remaining,omitzero"`
	// With `-compare`: the fingerprints of the findings that fail `-require-repaired`.
	Unrepaired []string `json:"unrepaired,omitzero"`
	jsonVerdicts
}

// A jsonFinding is one reported bug.
type jsonFinding struct {
	// The rule and its category, such as `publishoutsidetx/after-commit`.
	Rule string `json:"rule"`
	// The severity: `error` or `warning`.
	Tier string `json:"tier"`
	// How certain the finding is. `proven` means that each step follows from the source or from a library's known
	// behavior.
	// `declared` means that a comment or a setting says what a call does.
	// `by name` means that only a name suggests a publisher, store or handler.
	// `possible callee` means that only some targets of a call have the effect, or that a send on a channel counts as
	// a publish.
	// `incomplete` means that the analysis reached a limit, and skipped code that might prevent the bug.
	// Findings with `by name` or `possible callee` have low confidence.
	Evidence string `json:"evidence"`
	File     string `json:"file"`
	Line     int    `json:"line"`
	Column   int    `json:"column"`
	// The line on which the reported code ends.
	EndLine int `json:"endLine"`
	// The column at which the reported code ends.
	EndColumn int `json:"endColumn"`
	// The function that contains the place.
	Function string `json:"function"`
	// The sentence that describes the bug.
	Message string `json:"message"`
	// The steps that lead to the bug.
	Flow []jsonMessage `json:"flow"`
	// The safe automatic fixes, which a tool may apply without review.
	Fixes []jsonFix `json:"fixes"`
	// The automatic fixes that rest on assumptions.
	UnsafeFixes []jsonFix `json:"unsafeFixes"`
	// Why the finding has no automatic fix.
	NoFix *jsonNoFix `json:"noFix,omitempty"`
	// The setting that would enable an automatic fix, or a fix without a migration.
	FixSetting *jsonFixSetting `json:"fixSetting,omitempty"`
	// The steps for fixing the bug by hand.
	Plan *jsonPlan `json:"plan,omitempty"`
	// The fingerprint, which identifies the finding across runs and ignores line numbers.
	Fingerprint string `json:"fingerprint"`
	// The function that publishes the message.
	Publisher string `json:"publisher,omitempty"`
	// The topic of the message.
	Topic string `json:"topic,omitempty"`
	// The `id` of the finding's group.
	Group string `json:"group"`
	// How much damage the bug is likely to do: `high`, `medium` or `low`.
	Priority deliverylint.Priority `json:"priority"`
	// The reasons for the priority.
	PriorityReasons []string `json:"priorityReasons,omitempty"`
	// The handlers that receive the published message. At most 50 possible receivers are listed.
	Consumers []jsonConsumer `json:"consumers,omitzero"`
	// When the handler's messages are redelivered.
	Redelivery string `json:"redelivery,omitempty"`
	// The usual fix, in a few words.
	Advice string `json:"advice,omitempty"`
}

// A jsonGroup holds the findings that need the same fix.
type jsonGroup struct {
	// The ID by which findings refer to the group.
	ID string `json:"id"`
	// What the findings share: `publisher`, `topic`, `handler`, `column`, `table`, `repair` or `function`.
	Kind deliverylint.GroupKind `json:"kind"`
	// The name of what the findings share.
	Subject string `json:"subject"`
	// The priority of the group's first finding.
	Priority deliverylint.Priority `json:"priority"`
	// The fingerprints of the group's findings.
	Fingerprints []string `json:"fingerprints"`
	// The line that suppresses this group and no other group.
	Accept *jsonAcceptance `json:"accept,omitempty"`
	// A wider line, which also suppresses other groups.
	AcceptWider *jsonAcceptance `json:"acceptWider,omitempty"`
}

// A jsonAcceptance is a comment or a setting that suppresses findings.
type jsonAcceptance struct {
	// The condition under which it is right to suppress the findings.
	Condition string `json:"condition"`
	// The line to paste.
	Text string `json:"text"`
	// The lines above which to paste a comment. For a setting, the only place is the settings file.
	Places []jsonLine `json:"places"`
	// The number of findings that the line suppresses.
	Findings int `json:"findings"`
}

// A jsonConsumer is a handler that receives a published message.
type jsonConsumer struct {
	// The name of the handler.
	Function string `json:"function"`
	jsonLine
	// What the handler does with the message, such as `writes orders`.
	Effects []string `json:"effects"`
	// True if it is not certain that the handler receives the message.
	Possible bool `json:"possible"`
}

// A jsonMessage is a text with a position: an error, or a step in the flow of a finding.
type jsonMessage struct {
	File string `json:"file"`
	Line int    `json:"line"`
	// The text.
	Message string `json:"message"`
}

// A jsonFix is an automatic fix. A report does not analyze the edited code, so run deliverylint again if you apply
// the edits yourself.
type jsonFix struct {
	// What the fix does.
	Message string `json:"message"`
	// What must be true for an unsafe fix to be right.
	Assumptions []string `json:"assumptions,omitempty"`
	// The changes to existing files.
	Edits []jsonEdit `json:"edits"`
	// The new files or packages that the fix needs. Apply such a fix with `-fix`.
	Creates []string `json:"creates,omitempty"`
}

// A jsonNoFix explains why a finding has no automatic fix.
type jsonNoFix struct {
	// The obstacle.
	Reason string `json:"reason"`
	// What to do instead.
	Next string `json:"next"`
}

// A jsonFixSetting is a setting that would enable an automatic fix.
type jsonFixSetting struct {
	// What must be true for the setting to be right.
	Condition string `json:"condition"`
	// What can go wrong if the condition is false.
	Risk string `json:"risk"`
	// The line to add.
	Text string `json:"text"`
	// The settings file.
	File string `json:"file"`
}

// A jsonWithheld counts the hidden low-confidence findings.
type jsonWithheld struct {
	// The number of hidden findings.
	Findings int `json:"findings"`
	// The number of groups that the hidden findings would form.
	Entries int `json:"entries"`
	// Why the findings are hidden: `large-module` or `requested`.
	Cause deliverylint.WithheldCause `json:"cause"`
	// The same facts as a sentence.
	Message string `json:"message"`
}

// A jsonUnbuilt is a file that its build tags exclude.
type jsonUnbuilt struct {
	File string `json:"file"`
	// The build constraint of the file.
	Constraint string `json:"constraint"`
}

// A jsonEdit replaces a range of bytes in a file.
type jsonEdit struct {
	File string `json:"file"`
	// The offset of the first byte to replace.
	Start int `json:"start"`
	// The offset after the last byte to replace.
	End int `json:"end"`
	// The replacement.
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
