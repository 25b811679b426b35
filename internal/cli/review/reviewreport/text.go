// Package reviewreport writes the questions of a review as text, JSON or Markdown.
package reviewreport

import (
	"fmt"
	"go/token"
	"io"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/cli/review"
)

// A Printer formats questions.
type Printer struct {
	Paths relpath.Paths
	// Color turns terminal colors on.
	Color bool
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
}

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
	out.line(bold, fmt.Sprintf("[%d/%d] %s: %s", n, total, q.ID, title(q)))
	out.evidence(q)
	out.line(plain, "")
	for i := range q.Sites {
		out.site(&q.Sites[i], i+1)
	}
	out.line(plain, "")
	out.line(bold, q.Failure+".")
	out.line(bold, q.Text)
	return out.String()
}

func title(q *review.Question) string {
	return map[review.Concern]string{
		review.Duplicate: "applied twice", review.LostMessage: "lost message", review.Order: "out of order",
		review.LostPublish: "lost publish", review.Optional: q.Sites[0].Entry.Rule,
	}[q.Concern] + "? " + string(q.About) + " " + q.Subject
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
		if source := strings.TrimSpace(h.Broker + " " + strings.Join(h.Topics, ", ")); source != "" {
			from = " (" + source + ")"
		}
		p.line(plain, fmt.Sprintf("handler %s at %s%s: %s", h.Name, p.place(h.Pos), from, h.Delivery))
	}
	for _, s := range q.Statements {
		p.line(plain, fmt.Sprintf("SQL at %s: %s", p.place(s.Pos), s.SQL))
	}
	for _, t := range q.Tables {
		p.line(plain, fmt.Sprintf("unique keys of %s: %s", t.Name, keys(t.UniqueKeys)))
		for _, w := range t.Writers {
			p.line(plain, fmt.Sprintf("also written by %s at %s: %s", w.Function, p.place(w.Pos), w.Effect))
		}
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
		if l.Note == "" {
			p.line(plain, strings.TrimRight(fmt.Sprintf("  %5d  %s", l.Number, l.Text), " "))
		} else {
			p.line(marked, fmt.Sprintf("> %5d  %s  <- %s", l.Number, l.Text, l.Note))
		}
	}
}

func (p *page) site(s *review.Site, number int) {
	p.line(plain, fmt.Sprintf("site %d, %s: %s (%s)", number, p.place(s.Pos), s.Failure, s.Entry.Rule))
	for _, d := range s.Doubts {
		text := "    undecided because " + d.Message
		if d.Pos.IsValid() && d.Pos != s.Pos {
			text += " (" + p.place(d.Pos) + ")"
		}
		p.line(dim, text)
	}
	if s.Stored == nil {
		return
	}
	answer := strings.TrimSuffix(string(s.Stored.Answer)+": "+s.Stored.Reason, ": ")
	if !s.Outdated {
		p.line(plain, "    answered "+answer)
		return
	}
	p.line(marked, "    changed since it was answered "+answer)
	p.line(marked, "    then: "+state(s.Stored.Rule, s.Stored.Effects, s.Stored.Handlers))
	p.line(marked, "    now:  "+state(s.Entry.Rule, s.Entry.Effects, s.Entry.Handlers))
}

func state(rule string, effects, handlers []string) string {
	return fmt.Sprintf("%s; effects [%s]; handlers [%s]", rule, strings.Join(effects, ", "), strings.Join(handlers, ", "))
}
