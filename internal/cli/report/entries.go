package report

import (
	"fmt"
	"go/token"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file lays out the findings of the text report as a list of decisions. An entry shows the
// first finding of a group, the places of the others, the repair, and the line that accepts them.

const (
	// lineBudget is the number of lines after which further entries are printed without their source.
	lineBudget = 160
	// maxPreviews is the number of entries that show what their fix changes.
	maxPreviews = 3
	// maxPlaces and maxConsumers bound the lists in an entry.
	maxPlaces    = 5
	maxConsumers = 2
	// indent is that of the lines which continue a paragraph such as "  suppress: ...".
	indent = "          "
)

// writeEntries prints the groups in their order, with an entry for each group or for each finding.
func (t textWriter) writeEntries(w io.Writer, groups [][]deliverylint.Finding) {
	if t.opts.Full || t.opts.Plans {
		t.writeEachFinding(w, groups)
	} else {
		t.writeGroups(w, groups)
	}
}

// writeEachFinding prints a whole entry for every finding.
func (t textWriter) writeEachFinding(w io.Writer, groups [][]deliverylint.Finding) {
	src := newSource(t.opts.ReadFile)
	previews, printed := 0, newPrintedAdvice()
	for _, group := range groups {
		for i := range group {
			e := t.newEntry(&group[i])
			e.printed = printed
			e.addStory(src)
			if e.choosePreview(previews) {
				previews++
			}
			e.addRepair(group[i : i+1])
			switch {
			case t.opts.Compared: // each finding has an acceptance of its own
				e.addAcceptance(true)
			case t.opts.Plans: // the reader has chosen to repair it
			case i == 0: // the group shares its acceptance
				e.addAcceptance(true)
			}
			fmt.Fprintln(w, e.String())
		}
	}
}

// writeGroups prints one entry for each group. An entry is short if it is a sequel, which shows the bug
// of the entry above with another topic or function, or if the report has used up lineBudget.
func (t textWriter) writeGroups(w io.Writer, groups [][]deliverylint.Finding) {
	src := newSource(t.opts.ReadFile)
	previews := 0
	printed := 0
	for i, group := range groups {
		e := t.newEntry(&group[0])
		// Report.Groups puts the groups that share a wider acceptance side by side.
		isSequel := i > 0 && shareWiderAcceptance(&groups[i-1][0], e.f)
		e.isShort = isSequel || printed > lineBudget
		e.repeatsRepair = isSequel && repair(e.f) == repair(&groups[i-1][0])
		if !e.isShort {
			e.addStory(src)
		}
		e.addOthers(group)
		if e.choosePreview(previews) {
			previews++
		}
		e.addRepair(group)
		e.addAcceptance(!isSequel)
		fmt.Fprintln(w, e.String())
		printed += len(e.lines) + 1
	}
}

// shareWiderAcceptance reports whether a and b have the same Accept[1], which removes the groups of both.
func shareWiderAcceptance(a, b *deliverylint.Finding) bool {
	if len(a.Accept) < 2 || len(b.Accept) < 2 {
		return false
	}
	return a.Accept[1].Text == b.Accept[1].Text && slices.Equal(a.Accept[1].Places, b.Accept[1].Places)
}

// An entry collects the lines that are printed for the finding f.
type entry struct {
	textWriter
	f *deliverylint.Finding
	// isShort leaves out the story, and the diff of a fix.
	isShort bool
	// fixPreview shows what the fix changes, or is empty.
	fixPreview []string
	// repeatsRepair reports whether the entry above has the same repair.
	repeatsRepair bool
	// printed holds what the plans above have shown, or is nil.
	printed *printedAdvice
	lines   []string
}

// newEntry starts an entry with its heading, whose form editors parse.
func (t textWriter) newEntry(f *deliverylint.Finding) *entry {
	paint := t.paint()
	heading := fmt.Sprintf("%s: %s (%s)", paint.bold(t.place(f.Pos.Filename, f.Pos.Line, f.Pos.Column)), paint.tier(f.Tier, string(f.Tier)), f.Name())
	message := slicex.Map(Wrap(Printable(f.Message), "  ", "  ", t.opts.width()), paint.bold)
	return &entry{textWriter: t, f: f, lines: append([]string{heading}, message...)}
}

func (e *entry) String() string { return strings.Join(e.lines, "\n") + "\n" }

// add appends a paragraph with a label, such as "fix".
func (e *entry) add(label, text string) {
	e.lines = append(e.lines, Wrap(Printable(text), "  "+label+": ", indent, e.opts.width())...)
}

// choosePreview sets fixPreview unless enough earlier entries have one, and reports whether it did.
func (e *entry) choosePreview(earlier int) bool {
	if !e.isShort && (earlier < maxPreviews || e.opts.Full) {
		e.fixPreview = e.preview(e.f)
	}
	return len(e.fixPreview) > 0
}

// addStory shows the steps of the finding in its source, and what is at stake.
func (e *entry) addStory(src *source) {
	var b strings.Builder
	s := story{opts: e.opts, src: src}
	s.layOut(e.f.Pos.Filename, e.distinctSteps())
	s.mark(e.f.Pos)
	s.print(&b, e.paint())
	e.lines = append(e.lines, strings.Split(strings.TrimSuffix(b.String(), "\n"), "\n")...)

	notes := e.receivers(e.f)
	if e.opts.Full {
		notes = append(notes, redelivery(e.f)...)
	}
	if rank := e.f.Rank; e.opts.Full && !e.opts.omitsRank && len(rank.Reasons) > 0 {
		notes = append(notes, fmt.Sprintf("%s priority: %s", rank.Priority, strings.Join(rank.Reasons, "; ")))
	}
	for _, note := range notes {
		e.add("note", note)
	}
}

// distinctSteps returns the steps of the finding, without those that only repeat the one before at
// a place which the acceptance lists. A faulty helper has one for each caller.
func (e *entry) distinctSteps() (list []deliverylint.Step) {
	all := steps(e.f)
	if e.opts.Full || e.opts.Plans || len(e.f.Accept) == 0 {
		return all
	}
	for i, step := range all {
		isHere := func(pos token.Position) bool { return pos.Filename == step.Pos.Filename && pos.Line == step.Pos.Line }
		if i == 0 || step.Message != all[i-1].Message || !slices.ContainsFunc(e.f.Accept[0].Places, isHere) {
			list = append(list, step)
		}
	}
	return list
}

// redelivery says when the message of a finding about duplicates comes again.
func redelivery(f *deliverylint.Finding) []string {
	switch {
	case f.Rule != rulename.MissingInbox && f.Rule != rulename.CheckThenAct, f.Redelivery == "":
		return nil
	case f.Redelivery == "never": // the one result of impact.Redelivery that does not fit the sentence below
		return []string{"this handler's messages are never redelivered"}
	default:
		return []string{"a message is redelivered " + f.Redelivery}
	}
}

// receivers returns the notes that say who misses a lost event.
func (t textWriter) receivers(f *deliverylint.Finding) []string {
	if len(f.Consumers) == 0 || f.Consumers[0].Possible { // a guess would mislead
		return nil
	}
	lead := "the event goes to "
	if finding.IsResolvedTopic(f.Topic) {
		lead = fmt.Sprintf("the event on %q goes to ", f.Topic)
	}
	var parts []string
	for i, c := range f.Consumers {
		if i > 0 && len(c.Effects) == 0 && !t.opts.Full { // these come last, and are usually wrappers of a client
			break
		}
		if i == maxConsumers && !t.opts.Full {
			parts = append(parts, phrase.Count(len(f.Consumers)-i, "more handler"))
			break
		}
		parts = append(parts, t.describeConsumer(c))
	}
	return []string{lead + strings.Join(parts, "; and to ")}
}

// writeVerb matches the start of "writes orders" and of "writes to a store".
var writeVerb = regexp.MustCompile(`^writes (to )?`)

// describeConsumer words c for a sentence, as in "a handler inside Run (a.go:7), which writes to orders".
// It rewrites two terse forms of the API: the title that explain.Title gives a closure, and the
// effect "writes orders" of impact.Consumers. Any other text is printed as it is.
func (t textWriter) describeConsumer(c deliverylint.Consumer) string {
	text := fmt.Sprintf("%s (%s)", closureTitle.ReplaceAllString(c.Function, "a handler inside "), t.line(c.Pos))
	if len(c.Effects) > 0 {
		text += ", which " + writeVerb.ReplaceAllString(strings.Join(c.Effects, ", and "), "writes to ")
	}
	return text
}

var closureTitle = regexp.MustCompile(`^func at line \d+ in `)

// addOthers lists the further findings of a group. Those of another rule are another bug,
// which the same statement accepts, so the first of them gets its message and repair.
func (e *entry) addOthers(group []deliverylint.Finding) {
	for i, list := range slicex.Group(group, func(f deliverylint.Finding) string { return f.Rule }) {
		if f := &list[0]; i > 0 {
			e.add("also", fmt.Sprintf("%s: %s (%s); to fix it, %s", e.line(f.Pos), f.Message, f.Name(), repair(f)))
		}
		for _, alike := range slicex.Group(list[1:], func(f deliverylint.Finding) string { return f.Category }) {
			text := e.placeList(slicex.Map(alike, func(f deliverylint.Finding) token.Position { return f.Pos }))
			if len(e.f.Accept) > 0 && len(e.f.Accept[0].Places) >= len(group) { // a comment for each
				text = phrase.Count(len(alike), "more place") + ", listed under suppress"
			}
			if alike[0].Category != list[0].Category { // the message above is not true of these
				text += " (as " + alike[0].Name() + ")"
			}
			e.add("also at", text)
		}
	}
}

// placeList names each file once, as in a.go:10, :25, b.go:7, and counts the places after the first few.
func (t textWriter) placeList(list []token.Position) string {
	var places []string
	for _, inFile := range slicex.Group(list, func(pos token.Position) string { return pos.Filename }) {
		slices.SortFunc(inFile, func(a, b token.Position) int { return a.Line - b.Line })
		places = append(places, t.line(inFile[0]))
		for _, pos := range inFile[1:] {
			places = append(places, fmt.Sprintf(":%d", pos.Line))
		}
	}
	if rest := len(places) - maxPlaces; rest > 0 && !t.opts.Full {
		return fmt.Sprintf("%s and %d more (see -full)", strings.Join(places[:maxPlaces], ", "), rest)
	}
	return strings.Join(places, ", ")
}

// addAcceptance shows the line that accepts the group of the finding, and if asked, a wider one.
func (e *entry) addAcceptance(withWider bool) {
	show := func(label string, a deliverylint.Acceptance) {
		e.add(label, e.instruction(a))
		e.lines = append(e.lines, indent+Printable(a.Text)) // not wrapped, so that it can be copied
	}
	if len(e.f.Accept) > 0 {
		show("suppress", e.f.Accept[0])
	}
	if len(e.f.Accept) > 1 && withWider {
		show("or", e.f.Accept[1])
	}
}

// instruction says on what condition to paste the line of a, and where.
func (t textWriter) instruction(a deliverylint.Acceptance) string {
	count := ""
	if a.Findings > 1 {
		count = " (" + phrase.Count(a.Findings, "finding") + ")"
	}
	return fmt.Sprintf("if %s%s, %s:", a.Condition, count, t.whereToPaste(a.Places))
}

// whereToPaste says where the line of an acceptance goes.
func (t textWriter) whereToPaste(places []token.Position) string {
	switch first := places[0]; {
	case first.Line == 0:
		return "add this to " + t.line(first)
	case len(places) == 1:
		return "put this above " + t.line(first)
	}
	return "put this above each of " + t.placeList(places)
}
