package report

import (
	"fmt"
	"go/token"
	"io"
	"strings"

	"github.com/deliverylint/deliverylint"
)

// textWriter writes for people: the place first, so that editors
// can jump there, then the steps with their source lines.
type textWriter struct{ opts Options }

func (t textWriter) Write(w io.Writer, r *deliverylint.Report) error {
	_, err := io.WriteString(w, t.render(r))
	return err
}

func (t textWriter) render(r *deliverylint.Report) string {
	buf := new(strings.Builder)
	rest := *r
	if t.opts.Unknown {
		t.writeUnknown(buf, r)
	}
	switch {
	case t.opts.OmitFindings:
	case t.opts.Context < 0:
		t.writeLines(buf, r.Findings)
	case t.opts.Compared && !t.opts.Full && !t.opts.Plans:
		rest.Notes = t.writeByLine(buf, r)
	default:
		t.writeEntries(buf, r.Groups())
	}
	t.writeRemarks(buf, remarks(&rest))
	t.writeChecklists(buf, r.Checklists)
	WriteOmissions(buf, r, t.opts)
	if t.opts.Sites {
		t.writeSites(buf, r.Sites)
	}
	t.writeErrors(buf, r.Errors)
	return buf.String()
}

// writeLines prints one line for each finding, in source order.
func (t textWriter) writeLines(w io.Writer, list []deliverylint.Finding) {
	printed := newPrintedAdvice()
	for _, f := range list {
		fmt.Fprintln(w, t.oneLine(&f))
		for _, line := range t.planLines(&f, printed) {
			fmt.Fprintln(w, line)
		}
	}
}

func (t textWriter) oneLine(f *deliverylint.Finding) string {
	place := t.place(f.Pos.Filename, f.Pos.Line, f.Pos.Column)
	return fmt.Sprintf("%s: %s (%s)", t.paint().bold(place), Printable(f.Message), t.paint().tier(f.Tier, f.Name()))
}

// steps are the flow, or the site alone where a finding has no flow.
func steps(f *deliverylint.Finding) []deliverylint.Step {
	if len(f.Flow) == 0 {
		return []deliverylint.Step{{Pos: f.Pos}}
	}
	return f.Flow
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

// line is like place, without the column.
func (t textWriter) line(pos token.Position) string { return t.place(pos.Filename, pos.Line, 0) }

func (t textWriter) paint() painter { return painter(t.opts.Color) }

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

func (p painter) step(r row, text string) string {
	if r.crash {
		return p.red(text)
	}
	return p.wrap("36", text)
}

// change paints a line of a diff.
func (p painter) change(line string) string {
	switch {
	case strings.HasPrefix(line, "+"):
		return p.wrap("32", line)
	case strings.HasPrefix(line, "-"):
		return p.wrap("31", line)
	}
	return p.dim(line)
}

// tier paints text in the color of a tier.
func (p painter) tier(tier deliverylint.Tier, text string) string {
	if tier == deliverylint.TierError {
		return p.wrap("31", text)
	}
	return p.wrap("33", text)
}
