package settings

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/analyzers/requirements"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// TemplateWith returns [Template] with the proposal, as comments, before its examples.
func TemplateWith(p requirements.Proposal) string {
	header, examples, _ := strings.Cut(Template, "\n\n")
	if len(p.Routes) > 0 { // a file can have only one list of functions
		_, examples, _ = strings.Cut(examples, "\n\n")
	}
	return header + "\n\n" + requireSection(p.Requirements) + routeSection(p.Routes) + examples
}

// routeSection returns the declarations of the routes as handlers, or "" if there are none.
func routeSection(routes []requirements.StatusRoute) string {
	if len(routes) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString("## These routes store a state from the request. Uncomment those whose caller reports\n" +
		"## events and retries, so that they are checked like webhooks.\n# functions:\n")
	for _, route := range routes {
		var columns []string
		for _, column := range route.Columns {
			columns = append(columns, column.Subject())
		}
		what := strconv.Quote(route.Title + " sets " + strings.Join(columns, ", ")) // names from the code stay on one line
		what = what[1 : len(what)-1]
		if route.Function == "" {
			fmt.Fprintf(&b, "##  %s; to declare it, move the function literal into a function\n", what)
		} else {
			fmt.Fprintf(&b, "#   %s: {kind: handler, func: self}  # %s\n", scalar(route.Function), what)
		}
	}
	return b.String() + "\n"
}

// requireSection returns the proposed requirements, or "" if there are none.
func requireSection(proposed []requirements.Use) string {
	if len(proposed) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString("## Requirements that the code appears to follow or need. Uncomment those that all code must meet.\n# require:\n")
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
	return b.String() + "\n"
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
