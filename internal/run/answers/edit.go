package answers

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/token"

	"github.com/deliverylint/deliverylint/internal/base/textfile"
)

const header = "# Answers to the questions of `deliverylint review`. Commit this file.\n" +
	"# Delete an entry to be asked again. Comments are kept.\n"

// A block is an entry with its text, which includes the comments above it.
type block struct {
	entry Entry
	text  string
}

// A Change replaces the entry Old by New. One of them may be nil.
type Change struct{ Old, New *Entry }

// Edit returns the content of the file after the changes. Other entries keep their
// text. The comments of a replaced entry stay; those of a deleted entry go with it.
func (f *File) Edit(changes []Change) ([]byte, error) {
	if f.inline {
		return nil, fmt.Errorf("%s:%d: cannot edit a list in brackets: start each answer with a dash", f.Name, max(f.listLine, 1))
	}
	text, err := textfile.Decode(f.Data)
	if err != nil {
		return nil, err
	}
	head, blocks, tail := f.split(text)
	indent := "  "
	if len(blocks) > 0 {
		indent = dashIndent.FindStringSubmatch(blocks[0].text)[1]
	}
	for _, c := range changes {
		blocks = apply(blocks, c, indent)
	}
	var out strings.Builder
	out.WriteString(head)
	for _, b := range blocks {
		out.WriteString(b.text)
	}
	out.WriteString(tail)
	edited := out.String()
	if bytes.Contains(f.Data, []byte("\r\n")) {
		edited = strings.ReplaceAll(edited, "\n", "\r\n")
	}
	if after, err := Read(f.Name, []byte(edited)); err != nil || len(after.Entries) != len(blocks) {
		return nil, fmt.Errorf("%s: cannot edit the file without damaging it: write it as one plain YAML document", f.Name)
	}
	return []byte(edited), nil
}

var (
	dashIndent = regexp.MustCompile(`(?m)^( *)-`)
	emptyList  = regexp.MustCompile(`^([^:]*:)\s*(\[\s*\]|null|~)`)
)

// split divides the text of f into its entries and the parts before and after them.
func (f *File) split(text string) (head string, blocks []block, tail string) {
	if text != "" && !strings.HasSuffix(text, "\n") {
		text += "\n"
	}
	lines := strings.SplitAfter(text, "\n")
	if f.listLine == 0 {
		if !slices.ContainsFunc(lines, func(line string) bool { return !isBlankOrComment(line) }) {
			text = cmp.Or(text, header) + fmt.Sprintf("version: %d\n", Version)
		}
		return text + "answers:\n", nil, ""
	}
	lines[f.listLine-1] = emptyList.ReplaceAllString(lines[f.listLine-1], "$1")
	from := f.listLine
	for i, e := range f.Entries {
		to := cmp.Or(f.lastLine, len(lines))
		if i+1 < len(f.starts) {
			to = f.starts[i+1] - 1
		}
		for to > f.starts[i] && isBlankOrComment(lines[to-1]) {
			to-- // the line introduces the next entry
		}
		blocks, from = append(blocks, block{e, strings.Join(lines[from:to], "")}), to
	}
	return strings.Join(lines[:f.listLine], ""), blocks, strings.Join(lines[from:], "")
}

func isBlankOrComment(line string) bool {
	line = strings.TrimSpace(line)
	return line == "" || line[0] == '#'
}

func apply(blocks []block, c Change, indent string) []block {
	var comments strings.Builder
	blocks = slices.DeleteFunc(blocks, func(b block) bool {
		replaced := c.Old != nil && b.entry.SameSite(c.Old) || c.New != nil && b.entry.SameSite(c.New)
		if replaced {
			for _, t := range lexer.Tokenize(b.text) {
				if t.Type == token.CommentType {
					fmt.Fprintf(&comments, "%s#%s\n", indent, t.Value)
				}
			}
		}
		return replaced
	})
	if c.New == nil {
		return blocks
	}
	at := slices.IndexFunc(blocks, func(b block) bool { return compare(&b.entry, c.New) > 0 })
	if at < 0 {
		at = len(blocks)
	}
	return slices.Insert(blocks, at, block{*c.New, comments.String() + format(c.New, indent)})
}

// format returns the lines of e, without its empty fields.
func format(e *Entry, indent string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s- rule: %s\n", indent, Scalar(e.Rule))
	field := func(key, value string) {
		if value != "" {
			fmt.Fprintf(&b, "%s  %s: %s\n", indent, key, Scalar(value))
		}
	}
	list := func(key string, values []string) {
		if len(values) > 0 {
			fmt.Fprintf(&b, "%s  %s:\n", indent, key)
		}
		for _, value := range values {
			fmt.Fprintf(&b, "%s    - %s\n", indent, Scalar(value))
		}
	}
	field("package", e.Package)
	field("function", e.Function)
	field("call", e.Call)
	list("effects", e.Effects)
	list("handlers", e.Handlers)
	if e.Index > 0 {
		fmt.Fprintf(&b, "%s  index: %d\n", indent, e.Index)
	}
	field("overrides", string(e.Overrides))
	field("config", e.Config)
	field("answer", string(e.Answer))
	field("reason", e.Reason)
	return b.String()
}

var (
	plain   = regexp.MustCompile(`^[A-Za-z(]([\w()*+,./; -]*[\w)+.])?$`)
	keyword = regexp.MustCompile(`(?i)^(true|false|null|yes|no|on|off|y|n)$| - |---|\.\.\.`)
)

// Scalar returns text as a YAML string for a block collection, quoted if necessary.
func Scalar(text string) string {
	if plain.MatchString(text) && !keyword.MatchString(text) {
		return text
	}
	return strconv.Quote(strings.ToValidUTF8(text, "\uFFFD"))
}
