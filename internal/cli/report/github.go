package report

import (
	"bufio"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// annotated is how many annotations of a level GitHub keeps of one step. It drops
// the others without a word, so they are not sent, and their number is told.
const annotated = 10

// notice is the level of an annotation that fails nothing.
const notice deliverylint.Tier = "notice"

// githubWriter writes the log of a GitHub Actions step: the stories, folded by
// file, and a workflow command for each annotation.
type githubWriter struct{ opts Options }

func (g githubWriter) Write(w io.Writer, r *deliverylint.Report) error {
	buf := bufio.NewWriter(w)
	g.log(buf, r)
	left := map[deliverylint.Tier]int{deliverylint.TierError: annotated, deliverylint.TierWarning: annotated, notice: annotated - 1}
	missing := 0
	for _, a := range g.annotations(r) {
		if left[a.level] == 0 {
			missing++
			continue
		}
		left[a.level]--
		fmt.Fprintln(buf, a.command())
	}
	if missing > 0 {
		note := fmt.Sprintf("%d more have no annotation, because GitHub shows only %d of each level; the log has all of them", missing, annotated)
		fmt.Fprintf(buf, "::notice title=deliverylint::%s\n", escapeData(note))
	}
	return buf.Flush()
}

// log writes the stories of each file as a group that the log folds.
func (g githubWriter) log(w io.Writer, r *deliverylint.Report) {
	t := textWriter(g)
	t.opts.Paths, t.opts.Color, t.opts.Full = g.opts.Repo, false, true
	t.opts.omitsRank, t.opts.namesByID = true, g.opts.Repo.Dir != g.opts.Paths.Dir
	for _, list := range slicex.Group(r.Findings, func(f deliverylint.Finding) string { return f.Pos.Filename }) {
		file, text := t.opts.Paths.Show(list[0].Pos.Filename), t.render(&deliverylint.Report{Findings: list})
		fmt.Fprintf(w, "::group::%s (%d)\n%s::endgroup::\n", escapeData(file), len(list), harmless(text))
	}
	fmt.Fprint(w, harmless(t.render(&deliverylint.Report{Notes: r.Notes, Gone: r.Gone, Checklists: r.Checklists, Remaining: r.Remaining, Unrepaired: r.Unrepaired, Comparison: r.Comparison})))
}

// compilerPosition matches what the problem matcher of actions/setup-go takes for a compile error.
var compilerPosition = regexp.MustCompile(`(\.go(:\d+:\d+)?): `)

// GitHubLog returns a writer of whole lines to w that cause no annotation in a GitHub Actions step.
func GitHubLog(w io.Writer) io.Writer { return githubLog{w} }

type githubLog struct{ w io.Writer }

func (l githubLog) Write(lines []byte) (int, error) {
	_, err := io.WriteString(l.w, harmless(string(lines)))
	return len(lines), err
}

// harmless keeps the text of a log from being taken for a command or a compile error.
func harmless(text string) string {
	lines := strings.SplitAfter(compilerPosition.ReplaceAllString(text, "$1 - "), "\n")
	for i, line := range lines {
		if strings.HasPrefix(strings.TrimSpace(line), "::") {
			line = strings.Replace(line, "::", ": :", 1)
		}
		lines[i] = strings.ReplaceAll(line, "##[", "# #[")
	}
	return strings.Join(lines, "")
}

// annotation is one workflow command.
type annotation struct {
	level                            deliverylint.Tier
	file                             string
	line, column, endLine, endColumn int
	title, message                   string
}

// annotations returns the first finding of each group, then what could not be analyzed, and
// then the other findings, so that one cause does not use up what GitHub shows.
func (g githubWriter) annotations(r *deliverylint.Report) []annotation {
	var list, later []annotation
	for _, group := range r.Groups() {
		first := g.annotate(&group[0])
		if len(group) > 1 {
			first.message += "\n" + others(group)
		}
		list = append(list, first)
		for _, f := range group[1:] {
			later = append(later, g.annotate(&f))
		}
	}
	for _, p := range r.Errors {
		list = append(list, annotation{
			level: deliverylint.TierError, file: g.opts.Repo.Show(p.File), line: p.Line, column: p.Column,
			title: "not checked", message: p.Message,
		})
	}
	for _, group := range slicex.Group(omissions(r), func(m remark) string { return m.message }) {
		for i, m := range group {
			a := annotation{
				level: deliverylint.TierWarning, file: g.opts.Repo.Show(m.pos.Filename), line: m.pos.Line,
				title: m.label, message: m.message,
			}
			if i == 0 {
				list = append(list, a)
			} else {
				later = append(later, a)
			}
		}
	}
	for _, m := range remarks(r) {
		if m.urgent {
			later = append(later, annotation{
				level: notice, file: g.opts.Repo.Show(m.pos.Filename), line: m.pos.Line, title: m.label + ": " + m.rule, message: m.withNext(),
			})
		}
	}
	return append(list, later...)
}

func (g githubWriter) annotate(f *deliverylint.Finding) annotation {
	t := textWriter{Options{Paths: g.opts.Repo}}
	stakes := slices.Concat(t.receivers(f), redelivery(f))
	if g.opts.Compared && len(f.Accept) > 0 {
		stakes = append(stakes, "suppress: "+t.instruction(f.Accept[0])+" "+f.Accept[0].Text)
	}
	return annotation{
		level: f.Tier, file: g.opts.Repo.Show(f.Pos.Filename),
		line: f.Pos.Line, column: f.Pos.Column, endLine: f.End.Line, endColumn: f.End.Column,
		title: f.Name(), message: strings.Join(slices.Concat([]string{withSuggestion(f)}, slicex.Map(f.Flow, g.step), stakes), "\n"),
	}
}

// step returns a line of the story below the message.
func (g githubWriter) step(s deliverylint.Step) string {
	return fmt.Sprintf("%s:%d: %s", g.opts.Repo.Show(s.Pos.Filename), s.Pos.Line, s.Message)
}

func (a annotation) command() string {
	var props []string
	add := func(name, value string) { props = append(props, name+"="+escapeProperty(value)) }
	if a.file != "" {
		add("file", a.file)
	}
	if a.line > 0 {
		add("line", fmt.Sprint(a.line))
		if a.endLine >= a.line {
			add("endLine", fmt.Sprint(a.endLine))
		}
		if a.column > 0 {
			add("col", fmt.Sprint(a.column))
		}
		if a.endLine == a.line && a.endColumn > a.column {
			add("endColumn", fmt.Sprint(a.endColumn))
		}
	}
	add("title", a.title)
	return fmt.Sprintf("::%s %s::%s", a.level, strings.Join(props, ","), escapeData(a.message))
}

// escapeData and escapeProperty are how workflow commands write what would end
// them.
func escapeData(s string) string {
	return Printable(strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A").Replace(s))
}

func escapeProperty(s string) string {
	return Printable(strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C").Replace(s))
}

// others counts the findings of a group after the first, and says what they have in common with it.
func others(group []deliverylint.Finding) string {
	return phrase.Count(len(group)-1, "more finding") + " " + Printable(shared(group[0].Group))
}

func shared(g deliverylint.Group) string {
	switch g.Kind {
	case deliverylint.GroupPublisher:
		return "with the publisher " + finding.ShortSymbol(g.Subject)
	case deliverylint.GroupTopic:
		if !finding.IsResolvedTopic(g.Subject) {
			return "with a similar topic"
		}
		return fmt.Sprintf("with the topic %q", g.Subject)
	case deliverylint.GroupHandler:
		return "in the handler " + finding.ShortSymbol(g.Subject)
	case deliverylint.GroupColumn, deliverylint.GroupTable:
		return "about " + g.Subject
	case deliverylint.GroupRepair:
		return "with the same fix"
	}
	return "in " + strings.TrimSuffix(finding.ShortSymbol(g.Subject), ".")
}
