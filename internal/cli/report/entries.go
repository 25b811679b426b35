package report

import (
	"fmt"
	"go/token"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file lays out the findings of the text report as a list of decisions. An entry shows the
// first finding of a group, the places of the others, the repair, and the line that accepts them.

const (
	// lineBudget is the length after which further entries are printed without their source.
	lineBudget = 160
	// maxPlaceLines and maxConsumers bound the lists in an entry.
	maxPlaceLines = 3
	maxConsumers  = 2
	// indent is that of the lines which continue a paragraph such as "  accept: ...".
	indent = "          "
)

// writeEntries prints the groups in their order.
func (t textWriter) writeEntries(w io.Writer, groups [][]deliverylint.Finding) {
	src := newSource(t.opts.ReadFile)
	if t.opts.Full || t.opts.Plans || t.opts.Compared {
		for _, group := range groups {
			for i := range group {
				e := t.newEntry(&group[i])
				e.addStory(src)
				e.addRepair(group[i : i+1])
				if i == 0 && !t.opts.Plans || t.opts.Compared {
					e.addAcceptance(true)
				}
				fmt.Fprintln(w, e.String())
			}
		}
		return
	}
	length := 0
	for i, group := range groups {
		e := t.newEntry(&group[0])
		// Entries with one wider line are the same bug with other topics or functions.
		isSequel := i > 0 && shareWiderLine(&groups[i-1][0], e.f)
		e.isShort = isSequel || length > lineBudget
		e.repeatsRepair = isSequel && repair(e.f) == repair(&groups[i-1][0])
		if !e.isShort {
			e.addStory(src)
		}
		e.addOthers(group)
		e.addRepair(group)
		e.addAcceptance(!isSequel)
		fmt.Fprintln(w, e.String())
		length += len(e.lines) + 1
	}
}

func shareWiderLine(a, b *deliverylint.Finding) bool {
	if len(a.Accept) < 2 || len(b.Accept) < 2 {
		return false
	}
	return a.Accept[1].Text == b.Accept[1].Text && slices.Equal(a.Accept[1].Places, b.Accept[1].Places)
}

// An entry collects the lines that are printed for the finding f.
type entry struct {
	textWriter
	f *deliverylint.Finding
	// isShort leaves out the diff of a fix.
	isShort bool
	// repeatsRepair reports whether the entry above has the same repair.
	repeatsRepair bool
	lines         []string
}

// newEntry starts an entry with its heading, whose form editors parse.
func (t textWriter) newEntry(f *deliverylint.Finding) *entry {
	paint := t.paint()
	heading := fmt.Sprintf("%s: %s (%s)", paint.bold(t.place(f.Pos.Filename, f.Pos.Line, f.Pos.Column)), paint.tier(f.Tier, string(f.Tier)), f.Name())
	message := slicex.Map(Wrap(Printable(f.Message), "  ", "  ", t.opts.width()), paint.bold)
	return &entry{textWriter: t, f: f, lines: append([]string{heading}, message...)}
}

func (e *entry) String() string { return strings.Join(e.lines, "\n") + "\n" }

// add appends a paragraph with a label, such as "repair".
func (e *entry) add(label, text string) {
	e.lines = append(e.lines, Wrap(Printable(text), "  "+label+": ", indent, e.opts.width())...)
}

// addStory shows the steps of the finding in its source, and what is at stake.
func (e *entry) addStory(src *source) {
	var b strings.Builder
	s := story{opts: e.opts, src: src}
	s.layOut(e.f.Pos.Filename, steps(e.f))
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

// redelivery says when the message of a finding about duplicates comes again.
func redelivery(f *deliverylint.Finding) []string {
	switch {
	case f.Rule != rulename.MissingInbox && f.Rule != rulename.CheckThenAct, f.Redelivery == "":
		return nil
	case f.Redelivery == "never":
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
	if topic := finding.ShortTopic(f.Topic); hasConstantText(topic) {
		lead = fmt.Sprintf("the event on %q goes to ", topic)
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
		part := fmt.Sprintf("%s (%s)", closureTitle.ReplaceAllString(c.Function, "a handler inside "), t.line(c.Pos))
		if len(c.Effects) > 0 {
			part += ", which " + strings.Replace(strings.Join(c.Effects, ", and "), "writes ", "writes to ", 1)
		}
		parts = append(parts, part)
	}
	return []string{lead + strings.Join(parts, "; and to ")}
}

var (
	closureTitle = regexp.MustCompile(`^func at line \d+ in `)
	unknownPart  = regexp.MustCompile(`\{[^{}]*\}`)
)

// hasConstantText reports whether a topic has a word outside its unknown parts.
func hasConstantText(topic string) bool {
	return strings.ContainsFunc(unknownPart.ReplaceAllString(topic, ""), unicode.IsLetter)
}

// addOthers lists the further findings of a group. Those of another rule are another bug,
// which the same statement accepts, so the first of them gets its message and repair.
func (e *entry) addOthers(group []deliverylint.Finding) {
	for i, list := range slicex.Group(group, func(f deliverylint.Finding) string { return f.Rule }) {
		if f := &list[0]; i > 0 {
			e.add("also", fmt.Sprintf("%s: %s (%s); to repair it, %s", e.line(f.Pos), f.Message, f.Name(), repair(f)))
		}
		for _, alike := range slicex.Group(list[1:], func(f deliverylint.Finding) string { return f.Category }) {
			places := e.placeList(slicex.Map(alike, func(f deliverylint.Finding) token.Position { return f.Pos }))
			text := abbreviate(places, maxPlaceLines*(e.opts.width()-len(indent)))
			if alike[0].Category != list[0].Category { // the message above is not true of these
				text += " (as " + alike[0].Name() + ")"
			}
			e.add("also at", text)
		}
	}
}

// placeList names each file once, as in a.go:10, :25, b.go:7.
func (t textWriter) placeList(list []token.Position) (places []string) {
	for _, inFile := range slicex.Group(list, func(pos token.Position) string { return pos.Filename }) {
		slices.SortFunc(inFile, func(a, b token.Position) int { return a.Line - b.Line })
		places = append(places, t.line(inFile[0]))
		for _, pos := range inFile[1:] {
			places = append(places, fmt.Sprintf(":%d", pos.Line))
		}
	}
	return places
}

// abbreviate joins as many places as fit into a length, and counts the rest.
func abbreviate(places []string, length int) string {
	const roomForCount = 40
	text := places[0]
	for i, place := range places[1:] {
		if rest := len(places) - 1 - i; columns(text+place) > length-roomForCount && rest > 1 {
			return fmt.Sprintf("%s and %d more", text, rest)
		}
		text += ", " + place
	}
	return text
}

// addAcceptance shows the line that accepts the group of the finding, and if asked, a wider one.
func (e *entry) addAcceptance(withWider bool) {
	for i, a := range e.f.Accept {
		label := "accept"
		if i > 0 {
			if label = "or"; !withWider {
				break
			}
		}
		e.add(label, e.instruction(a))
		e.lines = append(e.lines, indent+Printable(a.Text)) // not wrapped, so that it can be copied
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

// whereToPaste names all the places, however many: the line is of no use without them.
func (t textWriter) whereToPaste(places []token.Position) string {
	switch first := places[0]; {
	case first.Line == 0:
		return "add this to " + t.line(first)
	case len(places) == 1:
		return "put this above " + t.line(first)
	}
	return "put this above each of " + strings.Join(t.placeList(places), ", ")
}
