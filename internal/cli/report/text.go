package report

import (
	"bufio"
	"fmt"
	"io"
	"slices"

	"github.com/deliverylint/deliverylint"
)

// textWriter writes for people: the place and message first, so that editors
// can jump there, then the steps with their source lines.
type textWriter struct{ opts Options }

// maxErrors bounds the errors that follow the findings, which they would otherwise bury.
const maxErrors = 10

func (t textWriter) Write(w io.Writer, r *deliverylint.Report) error {
	buf := bufio.NewWriter(w)
	src := newSource(t.opts.ReadFile)
	paint := painter(t.opts.Color)
	heading := func(f *deliverylint.Finding) {
		fmt.Fprintf(buf, "%s: %s (%s)\n", paint.bold(t.place(f.Pos.Filename, f.Pos.Line, f.Pos.Column)), Printable(f.Message), paint.name(f))
	}
	notes := func(lines []string) {
		for _, line := range lines {
			fmt.Fprintf(buf, "    %s\n", Printable(line))
		}
	}
	groups := groupByPublisher(r.Findings)
	for i := range r.Findings {
		f := &r.Findings[i]
		if t.opts.Context < 0 {
			heading(f)
			notes(t.planLines(f))
			continue
		}
		group := groups[f.Publisher]
		if group != nil && group[0] != f {
			continue
		}
		heading(f)
		s := story{opts: t.opts, src: src}
		s.layOut(f.Pos.Filename, steps(f))
		s.print(buf, paint)
		notes(FixNotes(f))
		notes(t.planLines(f))
		if group != nil {
			for _, other := range group[1:] {
				if len(group) > maxFullGroup && !t.opts.Plans {
					heading(abridged(other))
					continue
				}
				heading(other)
				if len(other.Fixes) > 0 || !slices.Equal(FixNotes(other), FixNotes(f)) {
					notes(FixNotes(other))
				}
				notes(t.planLines(other))
			}
			notes(group.advice())
		}
		fmt.Fprintln(buf)
	}
	t.writeVerdicts(buf, r.Sites)
	for i, p := range r.Errors {
		if i == maxErrors && len(r.Errors) > maxErrors+1 && t.opts.Context >= 0 {
			fmt.Fprintf(buf, "and %d more errors (-c -1 lists them all)\n", len(r.Errors)-i)
			break
		}
		fmt.Fprintf(buf, "%s\n", printableLines(t.problem(p)))
	}
	return buf.Flush()
}

// steps are the flow, or the site alone where a finding has no flow.
func steps(f *deliverylint.Finding) []deliverylint.Step {
	if len(f.Flow) == 0 {
		return []deliverylint.Step{{Pos: f.Pos}}
	}
	return f.Flow
}

func (t textWriter) problem(p deliverylint.Error) string {
	if p.File == "" {
		return p.Message + " (not analyzed)"
	}
	return fmt.Sprintf("%s: %s (not analyzed)", t.place(p.File, p.Line, p.Column), p.Message)
}

func (t textWriter) place(file string, line, column int) string {
	name := Printable(t.opts.Paths.Show(file))
	switch {
	case line <= 0:
		return name
	case column <= 0:
		return fmt.Sprintf("%s:%d", name, line)
	default:
		return fmt.Sprintf("%s:%d:%d", name, line, column)
	}
}

// painter adds terminal colours, or nothing when it is false.
type painter bool

func (p painter) wrap(code, s string) string {
	if !p {
		return s
	}
	return "\x1b[" + code + "m" + s + "\x1b[0m"
}

func (p painter) bold(s string) string { return p.wrap("1", s) }
func (p painter) dim(s string) string  { return p.wrap("2", s) }
func (p painter) red(s string) string  { return p.wrap("31;1", s) }

func (p painter) step(r row) string {
	if r.crash {
		return p.red(Printable(r.text))
	}
	return p.wrap("36", Printable(r.text))
}

func (p painter) name(f *deliverylint.Finding) string {
	if f.Tier == deliverylint.TierError {
		return p.wrap("31", f.Name())
	}
	return p.wrap("33", f.Name())
}
