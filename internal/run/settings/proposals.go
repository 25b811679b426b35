package settings

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/analyzers/requirements"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// TemplateWith returns [Template] with the proposed requirements, as comments, before its examples.
func TemplateWith(proposed []requirements.Use) string {
	if len(proposed) == 0 {
		return Template
	}
	var b strings.Builder
	b.WriteString("## Requirements that the code appears to follow. Uncomment those that all code must meet.\n# require:\n")
	var list catalog.RequirementKind // the latest one that was opened
	item := func(kind catalog.RequirementKind, text, counts string) {
		if list != kind {
			list = kind
			fmt.Fprintf(&b, "#   %s:\n", kind)
		}
		fmt.Fprintf(&b, "#     - %s  # %s\n", text, counts)
	}
	for _, u := range proposed {
		counts := fmt.Sprintf("%d of %d places comply%s", u.Complying, len(u.Sites), unread(u))
		switch u.Kind {
		case catalog.NoPoolWrite, catalog.IdempotentHandlers:
			fmt.Fprintf(&b, "#   %s: true  # %s\n", u.Kind, counts)
		case catalog.GuardedColumn:
			item(u.Kind, scalar(u.Subject()), counts)
		case catalog.InTransaction:
			key := "table: "
			if u.Table == "" {
				key = "function: "
			}
			item(u.Kind, key+scalar(u.Subject()), counts)
			b.WriteString(changesLine(u.Subject(), proposed))
		}
	}
	header, examples, _ := strings.Cut(Template, "\n\n")
	return header + "\n\n" + b.String() + "\n" + examples
}

// unread mentions the places beyond the matches of u that a run will report.
func unread(u requirements.Use) string {
	if u.Unread == 0 {
		return ""
	}
	return fmt.Sprintf(" (%d more cannot be read)", u.Unread)
}

// changesLine returns the line that lists the tables whose changes come with record, or "".
func changesLine(record string, proposed []requirements.Use) string {
	var tables, counts []string
	for _, u := range proposed {
		if u.Kind == catalog.WithEachChange && u.Subject() == record {
			tables = append(tables, scalar(u.Changed))
			counts = append(counts, fmt.Sprintf("%d of %d%s", u.Complying, len(u.Sites), unread(u)))
		}
	}
	if len(tables) == 0 {
		return ""
	}
	return fmt.Sprintf("#       %s: [%s]  # %s\n", catalog.WithEachChange, strings.Join(tables, ", "), strings.Join(counts, ", "))
}

var (
	plainName = regexp.MustCompile(`^[A-Za-z_][\w./-]*$`)
	yamlWord  = regexp.MustCompile(`^(?i:null|true|false)$`)
)

// scalar returns a name from the code as a YAML string on one line.
func scalar(name string) string {
	if plainName.MatchString(name) && !yamlWord.MatchString(name) {
		return name
	}
	return strconv.Quote(name)
}
