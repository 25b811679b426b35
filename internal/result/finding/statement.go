package finding

import (
	"fmt"
	"go/token"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	declares "github.com/deliverylint/deliverylint/internal/know/directive"
)

// A Statement is something that a team can declare about its service, in one line of the
// settings or in a comment, and that makes findings go away.
type Statement struct {
	Kind StatementKind
	// Subjects are the topics, or the one table, function or rule, as the settings name them.
	Subjects []string
	// Pos is the code above which the comment goes. For a setting it only names the file.
	Pos token.Position
	// Last is the last line that an ignore comment covers.
	Last int
	// Condition is the clause that must be true for the statement to be right. It is "" if
	// the statement affects the finding, but is not one to offer for it.
	Condition string
	// ForSeveral reports whether the statement says more than this finding needs, so that
	// it is worth offering only if it settles others too.
	ForSeveral bool
	Extent     Extent
}

// An Extent says whether a statement may also cover messages that a report does not show.
type Extent uint8

const (
	// Bounded means that its subjects tell which messages it covers.
	Bounded Extent = iota
	// AnyTopic is that of a publisher whose callers may choose the topic. The report offers
	// it only as a wider alternative.
	AnyTopic
	// UnresolvedTopic is that of a name with an unknown part. The report does not offer it.
	UnresolvedTopic
)

// A StatementKind says what a statement declares.
type StatementKind uint8

// The kinds of statement.
const (
	LossyTopic     StatementKind = iota // topics: {NAME: {delivery: best-effort}}
	OrderedTopic                        // topics: {NAME: {ordered: true}}
	LossyPublisher                      // publishers: {NAME: {delivery: best-effort}}
	LogTable                            // tables: {NAME: {role: log}}
	Notify                              // //deliverylint:notify
	Periodic                            // //deliverylint:periodic
	Ignore                              // //deliverylint:ignore
)

// Placeholder stands for the reason in a line that the user is to paste.
const Placeholder = "REASON"

// PlaceholderWarning is said of a line that was pasted without a reason.
const PlaceholderWarning = "replace " + Placeholder + " with your reason, so that others can tell whether it still holds"

// HasPlaceholder reports whether comment is one of deliverylint's, and ends with the placeholder.
func HasPlaceholder(comment string) bool {
	body := strings.TrimSpace(strings.TrimPrefix(comment, "//"))
	return strings.HasPrefix(body, prefix) && strings.HasSuffix(body, " "+Placeholder)
}

// IsSetting reports whether s goes into the settings rather than into the code.
func (s *Statement) IsSetting() bool { return s.Kind < Notify }

// IsAboutTopics reports whether the subjects of s are patterns of topics.
func (s *Statement) IsAboutTopics() bool { return s.Kind == LossyTopic || s.Kind == OrderedTopic }

// Setting returns the section that holds the setting s, and the value of each subject there.
// The reason must be YAML.
func (s *Statement) Setting(reason string) (section, value string) {
	entry := func(property string) string { return fmt.Sprintf("{%s, reason: %s}", property, reason) }
	switch s.Kind {
	case LossyTopic:
		return "topics", entry("delivery: " + string(catalog.BestEffort))
	case OrderedTopic:
		return "topics", entry("ordered: true")
	case LossyPublisher:
		return "publishers", entry("delivery: " + string(catalog.BestEffort))
	}
	return "tables", entry("role: " + string(catalog.RoleLog))
}

// Line returns the text that makes the statement.
func (s *Statement) Line() string {
	switch s.Kind {
	case Notify:
		return "//" + prefix + declares.Notify + " " + Placeholder
	case Periodic:
		return "//" + prefix + declares.Periodic
	case Ignore:
		opener := "//"
		if !strings.HasSuffix(s.Pos.Filename, ".go") { // a migration
			opener = "-- "
		}
		return opener + prefix + "ignore " + s.Subjects[0] + " " + Placeholder
	}
	section, value := s.Setting(strconv.Quote(Placeholder)) // a comma or a colon would end a plain value
	entries := slicex.Map(s.Subjects, func(name string) string { return yamlKey(name) + ": " + value })
	return section + ": {" + strings.Join(entries, ", ") + "}"
}

var (
	plainKey    = regexp.MustCompile(`^[A-Za-z][\w./-]*$`)
	yamlLiteral = regexp.MustCompile(`(?i)^(y|n|yes|no|on|off|true|false|null)$`)
)

// yamlKey quotes name unless YAML reads it as a string anyway.
func yamlKey(name string) string {
	if plainKey.MatchString(name) && !yamlLiteral.MatchString(name) {
		return name
	}
	return strconv.Quote(name)
}

// Same reports whether two statements say the same, whatever their wording.
func (s *Statement) Same(other *Statement) bool { return s.key() == other.key() }

// Distinct returns the first of each statement in list that is not among except.
func Distinct(list, except []Statement) (distinct []Statement) {
	seen := map[statementKey]bool{}
	for _, s := range except {
		seen[s.key()] = true
	}
	for _, s := range list {
		if key := s.key(); !seen[key] {
			seen[key], distinct = true, append(distinct, s)
		}
	}
	return distinct
}

// A statementKey identifies a statement.
type statementKey struct {
	kind     StatementKind
	subjects string
	pos      token.Position
}

func (s *Statement) key() statementKey {
	return statementKey{s.Kind, strings.Join(s.Subjects, "\n"), s.Pos}
}

// names reports whether s says of the subject of other what other says.
func (s *Statement) names(other *Statement, subject string) bool {
	if s.Kind != other.Kind || s.Pos != other.Pos {
		return false
	}
	return slices.ContainsFunc(s.Subjects, func(name string) bool {
		return name == subject || s.IsAboutTopics() && catalog.MatchesTopic(name, subject)
	})
}

// ShareStatements gives f, which stands for the same finding of several services, the statements that
// remove all of those. A setting does so only if they have one settings file. A statement that would
// leave the finding of some service is not offered, and goes to f.Touched.
func (f *Finding) ShareStatements(alike []Finding) {
	f.Statements, f.Touched = nil, nil
	for i, each := range alike {
		f.Touched = append(f.Touched, each.Touched...)
		for _, s := range each.Statements {
			isSame := func(other Statement) bool { return other.key() == s.key() }
			lacksIt := func(other Finding) bool { return !slices.ContainsFunc(other.Statements, isSame) }
			switch {
			case slices.ContainsFunc(alike, lacksIt):
				f.Touched = append(f.Touched, s)
			case i == 0:
				f.Statements = append(f.Statements, s)
			}
		}
	}
}

// An Acceptance is a line to paste, with what it does to a report.
type Acceptance struct {
	Condition, Line string
	// Places are the lines above which the comment goes. For a setting, the one place only names the file.
	Places []token.Position
	// Findings counts the findings of the report that the line removes.
	Findings int
}
