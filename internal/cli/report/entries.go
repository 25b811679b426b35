package report

import (
	"cmp"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file lays out the findings of the text report: one entry for each group.

const (
	// lineBudget is the length up to which a report is printed in full. In a longer one, the later
	// entries and those of low priority get one line each.
	lineBudget = 160
	// minFull is the number of entries that are printed in full whatever the length.
	minFull = 3
	// maxPlaceLines and maxConsumers bound the lists in an entry.
	maxPlaceLines = 3
	maxConsumers  = 2
)

// writeEntries prints the groups, most harmful first.
func (t textWriter) writeEntries(w io.Writer, groups [][]deliverylint.Finding) {
	src := newSource(t.opts.ReadFile)
	if t.opts.Full || t.opts.Plans || t.opts.Compared {
		for _, f := range slices.Concat(groups...) {
			fmt.Fprintln(w, t.entry(src, []deliverylint.Finding{f}))
		}
		return
	}
	var entries []string
	length := 0
	for _, g := range groups {
		if length > lineBudget && len(entries) >= minFull {
			break
		}
		entries = append(entries, t.entry(src, g))
		length += strings.Count(entries[len(entries)-1], "\n") + 1
	}
	if length > lineBudget {
		entries = entries[:inFull(entries, groups)]
	}
	for _, text := range entries {
		fmt.Fprintln(w, text)
	}
	t.writeBrief(w, groups[len(entries):])
}

// inFull returns how many of the first entries a long report prints in full.
func inFull(entries []string, groups [][]deliverylint.Finding) int {
	used := 0
	for i, text := range entries {
		used += strings.Count(text, "\n") + 1
		if i > 0 && isLow(&groups[i][0]) || i >= minFull && used+len(groups)-i > lineBudget {
			return i
		}
	}
	return len(entries)
}

func isLow(f *deliverylint.Finding) bool {
	return f.Rank.Priority == deliverylint.PriorityLow && f.Tier != deliverylint.TierError
}

// writeBrief prints one line for each group, below a title for each level.
func (t textWriter) writeBrief(w io.Writer, groups [][]deliverylint.Finding) {
	for i, g := range groups {
		switch low := isLow(&g[0]); {
		case i > 0 && low == isLow(&groups[i-1][0]):
		case low:
			fmt.Fprintln(w, t.paint().bold("Less likely to do harm")+" (-full prints these in full):")
		default:
			fmt.Fprintln(w, t.paint().bold("Further findings")+" (-full prints these in full):")
		}
		fmt.Fprintln(w, t.brief(g))
	}
	if len(groups) > 0 {
		fmt.Fprintln(w)
	}
}

// brief returns the line for a group.
func (t textWriter) brief(group []deliverylint.Finding) string {
	if len(group) == 1 {
		return t.oneLine(&group[0])
	}
	return t.oneLine(&group[0]) + "; " + others(group)
}

// entry returns the first finding of a group in full, and the places of the others.
func (t textWriter) entry(src *source, group []deliverylint.Finding) string {
	var b strings.Builder
	f, paint := &group[0], t.paint()
	fmt.Fprintf(&b, "%s: %s (%s)\n", paint.bold(t.place(f.Pos.Filename, f.Pos.Line, f.Pos.Column)), paint.tier(f.Tier, string(f.Tier)), f.Name())
	for _, line := range Wrap(Printable(f.Message), "  ", "  ", t.opts.width()) {
		fmt.Fprintln(&b, paint.bold(line))
	}
	s := story{opts: t.opts, src: src}
	s.layOut(f.Pos.Filename, steps(f))
	s.print(&b, paint)
	notes := t.stakes(f)
	if t.opts.Full && !t.opts.omitsRank && len(f.Rank.Reasons) > 0 {
		notes = append(notes, fmt.Sprintf("%s priority: %s", f.Rank.Priority, strings.Join(f.Rank.Reasons, "; ")))
	}
	if !t.opts.Plans {
		notes = append(notes, action(f))
	}
	var lines []string
	for _, note := range notes {
		lines = append(lines, Wrap(Printable(note), "    ", "      ", t.opts.width())...)
	}
	if !t.opts.Plans {
		lines = append(lines, t.preview(f)...)
	}
	for _, line := range append(lines, t.otherPlaces(group)...) {
		fmt.Fprintln(&b, line)
	}
	if t.opts.Compared {
		writeNotes(&b, acceptance(f)) // not wrapped, so that it can be copied
	}
	if t.opts.Plans {
		writeNotes(&b, append(notesAbovePlan(f), t.planLines(f)...))
		for _, line := range t.preview(f) {
			fmt.Fprintln(&b, line)
		}
	}
	return b.String()
}

// stakes returns the notes that say who misses the message of f, or when it is delivered again.
func (t textWriter) stakes(f *deliverylint.Finding) []string {
	switch {
	case f.Rule == rulename.EarlyAck: // the finding says that the message is not delivered again
		return nil
	case f.Redelivery == "never":
		return []string{"this handler's messages are never redelivered"}
	case f.Redelivery != "":
		return []string{"a message is redelivered " + f.Redelivery}
	case f.Consumers == nil:
		return nil
	}
	event := "the event"
	if topic := finding.ShortTopic(f.Topic); hasConstantText(topic) {
		event = fmt.Sprintf("the event on %q", topic)
	}
	if len(f.Consumers) == 0 {
		return []string{"no consumer of " + event + " was found in the analyzed code"}
	}
	if f.Consumers[0].Possible { // a guess would mislead
		return nil
	}
	var notes []string
	lead := event + " goes to "
	for i, c := range f.Consumers {
		if i > 0 && len(c.Effects) == 0 && !t.opts.Full { // these come last, and are usually wrappers of a client
			break
		}
		if i == maxConsumers && !t.opts.Full {
			return append(notes, "and to "+plural(len(f.Consumers)-i, "more handler"))
		}
		note := fmt.Sprintf("%s%s (%s)", lead, closureTitle.ReplaceAllString(c.Function, "a handler inside "), t.line(c.Pos))
		if len(c.Effects) > 0 {
			note += ", which " + strings.Replace(strings.Join(c.Effects, ", and "), "writes ", "writes to ", 1)
		}
		notes, lead = append(notes, note), "and to "
	}
	return notes
}

var (
	closureTitle = regexp.MustCompile(`^func at line \d+ in `)
	unknownPart  = regexp.MustCompile(`\{[^{}]*\}`)
)

// hasConstantText reports whether a topic has a word outside its unknown parts.
func hasConstantText(topic string) bool {
	return strings.ContainsFunc(unknownPart.ReplaceAllString(topic, ""), unicode.IsLetter)
}

func plural(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// action returns the note that says what to do about f.
func action(f *deliverylint.Finding) string {
	if safe := f.FixesOf(deliverylint.ApplicabilitySafe); len(safe) > 0 {
		return "fix: " + safe[0].Message
	}
	if len(f.Fixes) > 0 {
		return "unsafe fix: " + f.Fixes[0].Message
	}
	return "to do: " + cmp.Or(f.Advice, "see deliverylint explain "+f.Rule)
}

// otherPlaces returns the lines that list the findings of a group after the first.
func (t textWriter) otherPlaces(group []deliverylint.Finding) []string {
	if len(group) == 1 {
		return nil
	}
	var places []string
	for _, list := range byFile(group[1:]) {
		slices.SortFunc(list, func(a, b deliverylint.Finding) int { return a.Pos.Line - b.Pos.Line })
		places = append(places, t.line(list[0].Pos))
		for _, f := range list[1:] {
			places = append(places, fmt.Sprintf(":%d", f.Pos.Line))
		}
	}
	label := others(group) + ": "
	// Each place takes a column at least, which bounds the attempts for a large group.
	for shown := min(len(places), maxPlaceLines*t.opts.width()); ; shown-- {
		text := label + strings.Join(places[:shown], ", ")
		if shown < len(places) {
			text += ", …"
		}
		if out := Wrap(text, "    ", "      ", t.opts.width()); len(out) <= maxPlaceLines || shown == 1 {
			return out
		}
	}
}

func byFile(list []deliverylint.Finding) [][]deliverylint.Finding {
	return slicex.Group(list, func(f deliverylint.Finding) string { return f.Pos.Filename })
}

// others counts the findings of a group after the first, and says what they have in common with it.
func others(group []deliverylint.Finding) string {
	return plural(len(group)-1, "more finding") + " " + Printable(shared(group[0].Group))
}

func shared(g deliverylint.Group) string {
	switch g.Kind {
	case deliverylint.GroupPublisher:
		return "with the publisher " + finding.ShortSymbol(g.Subject)
	case deliverylint.GroupTopic:
		return fmt.Sprintf("with the topic %q", finding.ShortTopic(g.Subject))
	case deliverylint.GroupHandler:
		return "in the handler " + finding.ShortSymbol(g.Subject)
	case deliverylint.GroupColumn:
		return "about " + g.Subject
	case deliverylint.GroupRepair:
		return "with the same repair"
	}
	return "in " + strings.TrimSuffix(finding.ShortSymbol(g.Subject), ".")
}
