package report

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/check/impact"
	"github.com/deliverylint/deliverylint/internal/know/finding"
)

// This file lays out the findings of the text report: one entry for each group.

const (
	// lineBudget is the length up to which entries are printed in full. The rest get one line each.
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
	used, full := 0, 0
	for ; full < len(groups) && (full == 0 || !isLow(&groups[full][0])); full++ {
		text := t.entry(src, groups[full])
		if used += strings.Count(text, "\n") + 1; full >= minFull && used+len(groups)-full > lineBudget {
			break
		}
		fmt.Fprintln(w, text)
	}
	t.writeBrief(w, groups[full:])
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
			fmt.Fprintln(w, t.paint().bold("Further entries")+" (-full prints these in full):")
		}
		fmt.Fprintln(w, t.brief(g))
	}
	if len(groups) > 0 {
		fmt.Fprintln(w)
	}
}

// minBrief is the least part of a message that is worth printing.
const minBrief = 24

// brief returns the line for a group. The message gives way to the place and the rule.
func (t textWriter) brief(group []deliverylint.Finding) string {
	f := &group[0]
	place, more := t.place(f.Pos.Filename, f.Pos.Line, f.Pos.Column), ""
	if len(group) > 1 {
		more = fmt.Sprintf(" +%d", len(group)-1)
	}
	room := t.opts.width() - columns(place+": "+more)
	name := f.Name()
	if room-len(name) < 2*minBrief {
		name = f.Category
	}
	message := ""
	if room -= len(" ()" + name); room >= minBrief/2 {
		message = " " + Cut(Printable(f.Message), room)
	}
	return fmt.Sprintf("%s:%s (%s)%s", t.paint().bold(place), message, t.paint().tier(f.Tier, name), more)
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
	if t.opts.Full && len(f.Rank.Reasons) > 0 {
		notes = append(notes, fmt.Sprintf("%s priority: %s", f.Rank.Priority, strings.Join(f.Rank.Reasons, "; ")))
	}
	if !t.opts.Plans {
		notes = append(notes, action(f))
	}
	var lines []string
	for _, note := range notes {
		lines = append(lines, Wrap(Printable(note), "    ", "      ", t.opts.width())...)
	}
	for _, line := range append(lines, t.otherPlaces(group)...) {
		fmt.Fprintln(&b, line)
	}
	if t.opts.Compared {
		writeNotes(&b, acceptance(f)) // not wrapped, so that it can be copied
	}
	if t.opts.Plans {
		writeNotes(&b, append(notesAbovePlan(f), t.planLines(f)...))
	}
	return b.String()
}

// stakes returns the notes that say who misses the message of f, or when it is delivered again.
func (t textWriter) stakes(f *deliverylint.Finding) []string {
	if f.Redelivery != "" {
		return []string{"redelivered: " + f.Redelivery}
	}
	if f.Consumers == nil {
		return nil
	}
	of := ""
	if f.Topic != "" {
		of = fmt.Sprintf(" of %q", finding.ShortTopic(f.Topic))
	}
	if len(f.Consumers) == 0 {
		return []string{"consumer" + of + ": none was found in the analyzed code"}
	}
	label := "consumer"
	if f.Consumers[0].Possible {
		label = "possible consumer"
	}
	if f.Consumers[0].Possible && len(f.Consumers[0].Effects) == 0 { // the first has the most
		return []string{"consumer" + of + ": " + impact.NoUsefulConsumer}
	}
	if f.Consumers[0].Possible && len(f.Consumers) > maxConsumers && !t.opts.Full { // any two would mislead
		return []string{fmt.Sprintf("consumer%s: %s (deliverylint map traces further)", of, finding.AnyOf(len(f.Consumers)))}
	}
	var notes []string
	for i, c := range f.Consumers {
		if i == maxConsumers && !t.opts.Full {
			notes[i-1] += fmt.Sprintf("; and %d more", len(f.Consumers)-i)
			break
		}
		effects := cmp.Or(strings.Join(c.Effects, ", "), "has no effect that was recognized")
		notes = append(notes, fmt.Sprintf("%s%s: %s (%s) %s", label, of, c.Function, t.line(c.Pos), effects))
		of = ""
	}
	return notes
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
	label := fmt.Sprintf("%d more %s: ", len(places), Printable(shared(group[0].Group)))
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

// shared says what the findings of g have in common.
func shared(g deliverylint.Group) string {
	switch g.Kind {
	case deliverylint.GroupPublisher:
		return "through " + finding.ShortSymbol(g.Subject)
	case deliverylint.GroupTopic:
		return fmt.Sprintf("to %q", finding.ShortTopic(g.Subject))
	case deliverylint.GroupHandler:
		return "under " + finding.ShortSymbol(g.Subject)
	case deliverylint.GroupColumn:
		return "on " + g.Subject
	case deliverylint.GroupRepair:
		return "with the same repair"
	}
	return "in " + strings.TrimSuffix(finding.ShortSymbol(g.Subject), ".")
}
