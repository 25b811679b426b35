package report

import (
	"bufio"
	"fmt"
	"go/token"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
)

// markdownWriter writes a short summary for a pull request. Text from the user's code
// is escaped or stands in code spans.
type markdownWriter struct{ opts Options }

// maxItems bounds the list of the summary.
const maxItems = 30

func (m markdownWriter) Write(w io.Writer, r *deliverylint.Report) error {
	var items []remark
	for _, isError := range []bool{true, false} { // errors first, since the list may be cut
		for _, f := range r.Findings {
			if (f.Tier == deliverylint.TierError) == isError {
				items = append(items, remark{pos: f.Pos, label: string(f.Tier), message: withSuggestion(&f), rule: f.Name()})
			}
		}
	}
	for _, p := range r.Errors {
		items = append(items, remark{pos: token.Position{Filename: p.File, Line: p.Line}, label: "not checked", message: p.Message})
	}
	items = slices.Concat(items, omissions(r), remarks(r))
	summary := "Result: " + phrase.Count(len(r.Findings), "finding")
	if old := oldFindings(r); len(old) > 0 {
		summary += " (not listed: " + strings.Join(old, ", ") + ")"
	}
	if r.Withheld > 0 {
		summary += "; " + DescribeWithheld(r)
	}
	if r.Comparison != nil {
		summary = "Result: " + ComparisonSummary(r, m.opts.Repo) + CountReviews(r)
		for _, g := range r.Gaps {
			items = append(items, remark{pos: g.Pos, label: "not checked", message: g.Message})
		}
	}

	buf := bufio.NewWriter(w)
	fmt.Fprintf(buf, "## deliverylint\n\n%s.\n\n", summary)
	text := textWriter{Options{Paths: m.opts.Repo}}
	for _, item := range items[:min(len(items), maxItems)] {
		place := text.line(item.pos)
		fmt.Fprintf(buf, "- **%s** %s: %s\n", item.label, CodeSpan(strings.TrimSpace(place+" "+item.rule)), prose(item.withNext()))
	}
	if more := len(items) - maxItems; more > 0 {
		fmt.Fprintf(buf, "- and %d more\n", more)
	}
	for _, review := range reviewsOfPass(r, text.opts) {
		fmt.Fprintf(buf, "- **review**: %s\n", prose(review))
	}
	for _, limit := range limitsOfPass(r, text.opts, "") {
		fmt.Fprintf(buf, "- **not checked**: %s\n", prose(limit))
	}
	writeMarkdownChecklists(buf, r.Checklists)
	for _, warning := range r.Warnings {
		fmt.Fprintf(buf, "- **incomplete**: %s\n", prose(warning))
	}
	fmt.Fprintln(buf)
	return buf.Flush()
}

var (
	// wordOrCommand matches a command in backticks, or else anything between spaces.
	wordOrCommand = regexp.MustCompile("`[^`]+`|\\S+")
	// plainWord matches a word, with the punctuation around it, that no renderer makes anything of.
	plainWord = regexp.MustCompile(`^\(?["']?-?[\pL\pN]+(?:['-][\pL\pN]+)*["']?\)?[.,:;]?$`)
	// punctuated splits off the punctuation that a sentence puts around a word.
	punctuated = regexp.MustCompile(`^(\(?)(.+?)(\)?[.,:;]?)$`)
)

// prose returns a sentence as Markdown. Any word that is not plain becomes a code span, since
// escaping would not keep a code host from making a link, a mention or an emoji of it.
func prose(text string) string {
	return wordOrCommand.ReplaceAllStringFunc(Printable(text), func(word string) string {
		switch isQuoted := len(word) > 2 && word[0] == '`' && word[len(word)-1] == '`'; {
		case isQuoted:
			return CodeSpan(word[1 : len(word)-1])
		case plainWord.MatchString(word), strings.Trim(word, ".,:;)") == "":
			return word
		}
		parts := punctuated.FindStringSubmatch(word)
		before, code, after := parts[1], parts[2], parts[3]
		if before != "" && closesFirst(code) { // as in (*T).m
			before, code = "", before+code
		}
		if strings.HasPrefix(after, ")") && strings.Count(code, "(") > strings.Count(code, ")") { // as in f()
			code, after = code+")", after[1:]
		}
		return before + CodeSpan(code) + after
	})
}

// closesFirst reports whether the first parenthesis of text is a closing one.
func closesFirst(text string) bool {
	i := strings.IndexAny(text, "()")
	return i >= 0 && text[i] == ')'
}

// CodeSpan returns a Markdown code span that text cannot end.
func CodeSpan(text string) string {
	ticks := strings.Repeat("`", LongestTicks(text)+1)
	return ticks + " " + Printable(text) + " " + ticks
}

// LongestTicks returns the length of the longest run of backticks in text.
func LongestTicks(text string) int {
	longest := 0
	for run := range strings.FieldsFuncSeq(text, func(r rune) bool { return r != '`' }) {
		longest = max(longest, len(run))
	}
	return longest
}
