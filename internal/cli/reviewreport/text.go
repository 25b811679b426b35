// Package reviewreport writes the questions of a review as text, JSON or Markdown.
package reviewreport

import (
	"cmp"
	"fmt"
	"go/token"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/check/gaps"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/review"
)

// A Printer formats questions.
type Printer struct {
	Paths relpath.Paths
	// Color turns terminal colors on.
	Color bool
	// Width is the number of columns of the text.
	Width int
	// Full adds the source around the marked lines to JSON.
	Full bool
	// Flags are those of the suggested commands.
	Flags hint.Flags
}

// Text writes the questions for reading.
func (p Printer) Text(w io.Writer, list []review.Question) error {
	for i := range list {
		if _, err := fmt.Fprintln(w, p.Question(&list[i], i+1, len(list))); err != nil {
			return err
		}
	}
	return nil
}

// The terminal styles.
const (
	plain  = ""
	bold   = "1"
	dim    = "2"
	marked = "33"
)

// A page collects printable lines.
type page struct {
	strings.Builder
	Printer
	// doubts holds the reason codes that have been explained.
	doubts []string
}

// paragraph prints text in as many lines as it needs.
func (p *page) paragraph(style, text string) {
	body := strings.TrimLeft(text, " ")
	indent := text[:len(text)-len(body)]
	for _, line := range report.Wrap(report.Printable(body), indent, indent+"  ", p.width()) {
		p.line(style, line)
	}
}

func (p Printer) width() int { return cmp.Or(p.Width, report.DefaultWidth) }

func (p *page) line(style, text string) {
	text = report.Printable(text)
	if p.Color && style != plain {
		text = "\x1b[" + style + "m" + text + "\x1b[0m"
	}
	p.WriteString(text + "\n")
}

// Question returns the text of q, which is number n of total. The question itself comes
// last, so that it stays on the screen.
func (p Printer) Question(q *review.Question, n, total int) string {
	out := &page{Printer: p}
	mark := ""
	if len(q.Gaps) > 0 {
		mark = " (" + gaps.ReviewMark + ")"
	}
	out.paragraph(bold, fmt.Sprintf("[%d/%d] %s%s: %s", n, total, q.ID, mark, title(q)))
	for _, message := range q.Gaps {
		out.paragraph(plain, "not checked: "+message)
	}
	out.evidence(q)
	out.line(plain, "")
	for i := range q.Sites {
		out.site(q, i+1)
	}
	out.line(plain, "")
	if len(q.Sites) > 1 {
		out.paragraph(plain, "At site 1, "+q.Failure+".")
	}
	out.paragraph(bold, q.Text)
	return out.String()
}

func title(q *review.Question) string {
	return map[review.Concern]string{
		review.Duplicate: "applied twice", review.LostMessage: "lost message", review.Order: "out of order",
		review.LostPublish: "lost publish", review.Unread: "not checked", review.Optional: q.Sites[0].Entry.Rule,
	}[q.Concern] + "? " + string(q.About) + " " + subject(q)
}

// subject returns the subject of q without package paths.
func subject(q *review.Question) string {
	if q.About == review.ScopeTopic || q.About == review.ScopeRepair {
		return finding.ShortTopic(q.Subject)
	}
	return finding.ShortSymbol(q.Subject)
}

func (p Printer) place(pos token.Position) string {
	return fmt.Sprintf("%s:%d", p.Paths.Show(pos.Filename), pos.Line)
}

func (p *page) evidence(q *review.Question) {
	for _, e := range q.Source {
		p.excerpt(&e)
	}
	p.line(plain, "")
	for _, h := range q.Handlers {
		from := ""
		if source := strings.TrimSpace(h.Broker + " " + finding.ShortTopic(strings.Join(h.Topics, ", "))); source != "" {
			from = " (" + source + ")"
		}
		p.paragraph(plain, fmt.Sprintf("handler %s at %s%s: %s", h.Name, p.place(h.Pos), from, h.Delivery))
	}
	for _, s := range q.Statements {
		p.paragraph(plain, fmt.Sprintf("SQL at %s: %s", p.place(s.Pos), report.Cut(s.SQL, 3*p.width())))
	}
	for _, t := range q.Tables {
		p.paragraph(plain, fmt.Sprintf("unique keys of %s: %s", t.Name, keys(t.UniqueKeys)))
		for _, w := range t.Writers {
			p.paragraph(plain, fmt.Sprintf("also written by %s at %s: %s", w.Function, p.place(w.Pos), w.Effect))
		}
	}
	for _, f := range q.Context {
		if f.Pos.IsValid() {
			f.Text += " (" + p.place(f.Pos) + ")"
		}
		p.paragraph(plain, string(f.Kind)+": "+f.Text)
	}
}

func keys(list [][]string) string {
	switch {
	case list == nil:
		return "unknown"
	case len(list) == 0:
		return "none"
	}
	var texts []string
	for _, key := range list {
		texts = append(texts, "("+strings.Join(key, ", ")+")")
	}
	return strings.Join(texts, ", ")
}

func (p *page) excerpt(e *review.Excerpt) {
	p.line(plain, "")
	p.line(dim, p.Paths.Show(e.File))
	for i, l := range e.Lines {
		if i > 0 && l.Number > e.Lines[i-1].Number+1 {
			p.line(dim, "    ...")
		}
		text := report.Cut(report.Printable(fmt.Sprintf("%5d  %s", l.Number, l.Text)), p.width()-2)
		switch note := "<- " + finding.ShortTopic(l.Note); {
		case l.Note == "":
			p.line(plain, strings.TrimRight("  "+text, " "))
		case len(text)+len(note)+4 <= p.width():
			p.line(marked, "> "+text+"  "+note)
		default:
			p.line(marked, "> "+text)
			p.paragraph(marked, "         "+note)
		}
	}
}

// briefSite returns one line that tells a site of q from the others.
func (p *page) briefSite(q *review.Question, number int) string {
	s := &q.Sites[number-1]
	text := strings.Join(slices.Compact([]string{s.Entry.Call, s.Entry.Function}), " in ")
	if topics := strings.Trim(strings.Join(s.Topics, ", "), ", "); topics != "" {
		text += ", to " + finding.ShortTopic(topics)
	} else if len(s.Entry.Effects) > 0 {
		text += ": " + finding.ShortTopic(strings.Join(s.Entry.Effects, ", "))
	}
	if s.Entry.Rule != q.Sites[0].Entry.Rule {
		text = "(" + path.Base(s.Entry.Rule) + ") " + text
	}
	line := fmt.Sprintf("site %d, %s: %s", number, p.place(s.Pos), text)
	if len(line) > p.width() {
		line = fmt.Sprintf("site %d, %s: %s", number, path.Base(p.place(s.Pos)), text)
	}
	return report.Cut(line, p.width())
}

func (p *page) site(q *review.Question, number int) {
	s := &q.Sites[number-1]
	if len(q.Sites) == 1 {
		p.paragraph(plain, fmt.Sprintf("site %d, %s: %s (%s)", number, p.place(s.Pos), s.Failure, s.Entry.Rule))
	} else {
		p.line(plain, p.briefSite(q, number))
	}
	for _, d := range s.Doubts {
		if slices.Contains(p.doubts, d.Code) {
			continue
		}
		p.doubts = append(p.doubts, d.Code)
		text := "    not checked because " + d.Message
		if d.Pos.IsValid() && d.Pos != s.Pos {
			text += " (" + p.place(d.Pos) + ")"
		}
		p.paragraph(dim, text)
	}
	if s.Stored == nil {
		return
	}
	answer := strings.TrimSuffix(string(s.Stored.Answer)+": "+s.Stored.Reason, ": ")
	if !s.Outdated {
		p.paragraph(plain, "    answered "+answer)
		return
	}
	p.paragraph(marked, "    changed since it was answered "+answer)
	p.paragraph(marked, "    then: "+state(s.Stored.Rule, s.Stored.Effects, s.Stored.Handlers))
	p.paragraph(marked, "    now: "+state(s.Entry.Rule, s.Entry.Effects, s.Entry.Handlers))
}

func state(rule string, effects, handlers []string) string {
	return fmt.Sprintf("%s; effects [%s]; handlers [%s]", rule, strings.Join(effects, ", "), strings.Join(handlers, ", "))
}
