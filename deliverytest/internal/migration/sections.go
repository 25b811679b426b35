package migration

import (
	"regexp"
	"slices"
	"strings"
)

// This file holds each tool's rules for which parts of a file migrate up, and whether they run in a
// transaction. The tools do not scan SQL to find their annotations, so an annotation counts even
// inside a string or a block comment.

// A unit is a part of a file that a tool runs in one transaction, or without any.
type unit struct {
	// sections holds the unit's SQL. No statement reaches from one section into the next.
	sections []section
	// transaction says whether the statements run in a transaction of PostgreSQL.
	transaction transaction
	// variable matches what the tool replaces by a value from its settings, even inside a string.
	// It is nil if the tool replaces nothing.
	variable *regexp.Regexp
}

// A section is a run of lines between two annotations.
type section struct {
	// text holds the lines.
	text string
	// line is the number in the file of the first line.
	line int
	// needsSemicolon is true if the tool refuses or drops a last statement that has no semicolon.
	needsSemicolon bool
}

// A transaction says when the statements of a [unit] run in one transaction.
type transaction int

const (
	// ifPossible uses a transaction for several statements, unless one of them cannot run in it.
	ifPossible transaction = iota
	// unlessEnumGrows is like ifPossible, but also uses none if a statement adds a value to an enum,
	// since the next statement can use that value only after a commit.
	unlessEnumGrows
	// ifSeveral uses a transaction for several statements, as the server does for one request.
	ifSeveral
	// always uses a transaction, even for a statement that fails in it.
	always
	// never lets each statement commit by itself.
	never
)

// An annotation is a line of a file that speaks to the migration tool.
type annotation struct {
	// text is the whole line, without its end.
	text string
	// words holds what the annotation says, in lower case, such as "up" and "notransaction".
	words []string
	// line is the number of the line.
	line int
	// start is the index of the line in the file's text.
	start int
	// next holds the lines up to the next annotation, or to the end of the file.
	next section
}

// verb returns the first word of a, or "".
func (a annotation) verb() string {
	if len(a.words) == 0 {
		return ""
	}
	return a.words[0]
}

// annotationsOf returns the comment lines of f that match the pattern. Its last group, if it has
// any, must capture the annotation's words.
func annotationsOf(f *file, pattern *regexp.Regexp) []annotation {
	var all []annotation
	from := 0 // the index after the line of the last annotation
	for number, rest := 1, f.text; rest != ""; number++ {
		start := len(f.text) - len(rest)
		line, after, _ := strings.Cut(rest, "\n")
		rest = after
		if !strings.HasPrefix(strings.TrimSpace(line), "--") {
			continue
		}
		m := pattern.FindStringSubmatch(line)
		if m == nil {
			continue
		}
		if all != nil {
			all[len(all)-1].next.text = f.text[from:start]
		}
		from = len(f.text) - len(rest)
		words := strings.Fields(strings.ToLower(m[len(m)-1]))
		all = append(all, annotation{text: line, words: words, line: number, start: start, next: section{text: rest, line: number + 1}})
	}
	return all
}

// head returns the lines of f before the first of its annotations.
func head(f *file, annotations []annotation) section {
	if annotations == nil {
		return section{text: f.text, line: 1}
	}
	return section{text: f.text[:annotations[0].start], line: 1}
}

// hasSQL reports whether s has more than comments. It goes by PostgreSQL's rules, and also takes a
// line that starts with # for a comment, as MySQL does.
func (s section) hasSQL() bool {
	return len(Postgres.split(s.text)) > 0 && len(MySQL.split(s.text)) > 0
}

// wholeFile returns all of f as one unit.
func wholeFile(f *file, _ []*file) ([]unit, error) {
	return []unit{{sections: []section{head(f, nil)}}}, nil
}

// golangMigrateUnits returns the whole file. It refuses one that has a down section for another
// tool, since it is then in doubt which of the two tools runs the file.
func golangMigrateUnits(f *file, files []*file) ([]unit, error) {
	for _, pattern := range []*regexp.Regexp{gooseAnnotation, sqlMigrateAnnotation, dbmateAnnotation, ternAnnotation} {
		isDown := false
		for _, a := range annotationsOf(f, pattern) {
			isDown = a.verb() == "down" || strings.Contains(a.text, ternDown) || isDown && a.verb() != "up"
			if isDown && a.next.hasSQL() {
				return nil, f.errorAt(a.line, "the files are named for golang-migrate, which takes this line for a comment, and would run the statements below it. Move them to a file named *.down.sql")
			}
		}
	}
	return wholeFile(f, files)
}

// upSections returns the sections that follow the annotation Up of goose or sql-migrate. Those between
// StatementBegin and StatementEnd need no semicolon.
func upSections(f *file, annotations []annotation) ([]section, error) {
	var sections []section
	isUp, blockLine := false, 0
	for _, a := range annotations {
		switch a.verb() {
		case "up", "down":
			isUp = a.verb() == "up"
		case "statementbegin":
			blockLine = a.line
		case "statementend":
			blockLine = 0
		}
		if isUp {
			a.next.needsSemicolon = blockLine == 0
			sections = append(sections, a.next)
		}
	}
	if blockLine != 0 {
		return nil, f.errorAt(blockLine, "StatementBegin has no StatementEnd")
	}
	return sections, nil
}

// requireUpFirst returns an error unless f has the annotation up, and no SQL before it. spelling is
// that annotation as the named tool writes it.
func requireUpFirst(f *file, annotations []annotation, toolName, spelling string) error {
	up := slices.IndexFunc(annotations, func(a annotation) bool { return a.verb() == "up" })
	switch {
	case up < 0:
		return f.errorAt(1, "the folder is for %s, which refuses a file without the line %q", toolName, spelling)
	case head(f, annotations[up:]).hasSQL():
		return f.errorAt(annotations[up].line, "%s refuses a file with SQL before this line", toolName)
	}
	return nil
}

// requireExactDown returns an error if the named tool would obey an annotation Up of f, but overlook
// an annotation Down and so run the statements below it. exact matches the spellings that it obeys.
func requireExactDown(f *file, annotations []annotation, toolName string, exact *regexp.Regexp) error {
	isForTool := slices.ContainsFunc(annotations, func(a annotation) bool { return a.verb() == "up" && exact.MatchString(a.text) })
	for _, a := range annotations {
		if isForTool && a.verb() == "down" && !exact.MatchString(a.text) {
			return f.errorAt(a.line, "%s overlooks this annotation because of its case or its spaces, and would run the statements below it", toolName)
		}
	}
	return nil
}

func gooseUnits(f *file, _ []*file) ([]unit, error) {
	annotations := annotationsOf(f, gooseAnnotation)
	err := requireUpFirst(f, annotations, "goose", "-- +goose Up")
	if err != nil {
		return nil, err
	}
	u, hasUp := unit{transaction: always}, false
	for _, a := range annotations {
		switch words := strings.Join(a.words, " "); words {
		case "no transaction":
			u.transaction = never
		case "envsub on":
			return nil, f.errorAt(a.line, "the file takes values from the environment, so Setup must call goose itself")
		case "up":
			if hasUp {
				return nil, f.errorAt(a.line, "goose refuses a second annotation Up")
			}
			hasUp = true
		case "down", "statementbegin", "statementend", "envsub off":
		default:
			return nil, f.errorAt(a.line, "goose has no annotation %q", words)
		}
	}
	u.sections, err = upSections(f, annotations)
	return []unit{u}, err
}

// These patterns match the annotations for up and down as a tool itself demands them.
var (
	sqlMigrateExact = regexp.MustCompile(`^-- \+migrate +(?:Up|Down)(?:\s|$)`)
	dbmateExact     = regexp.MustCompile(`^--\s*migrate:(?:up|down)(?:\s|$)`)
)

// sqlMigrateUnits leaves out any SQL before the first annotation, as sql-migrate does.
func sqlMigrateUnits(f *file, _ []*file) ([]unit, error) {
	annotations := annotationsOf(f, sqlMigrateAnnotation)
	if !slices.ContainsFunc(annotations, func(a annotation) bool { return a.verb() == "up" || a.verb() == "down" }) {
		return nil, requireUpFirst(f, annotations, "sql-migrate", "-- +migrate Up")
	}
	sections, err := upSections(f, annotations)
	if err != nil {
		return nil, err
	}
	u := unit{sections: sections, transaction: always}
	if slices.ContainsFunc(annotations, func(a annotation) bool { return a.verb() == "up" && slices.Contains(a.words, "notransaction") }) {
		u.transaction = never
	}
	return []unit{u}, requireExactDown(f, annotations, "sql-migrate", sqlMigrateExact)
}

// dbmateUnits returns one unit for each up block, which dbmate sends as one request.
func dbmateUnits(f *file, _ []*file) ([]unit, error) {
	annotations := annotationsOf(f, dbmateAnnotation)
	err := requireUpFirst(f, annotations, "dbmate", "-- migrate:up")
	if err != nil {
		return nil, err
	}
	var units []unit
	for _, a := range annotations {
		u := unit{sections: []section{a.next}, transaction: always}
		if slices.Contains(a.words, "transaction:false") {
			u.transaction = ifSeveral
		}
		if a.verb() == "up" {
			units = append(units, u)
		}
	}
	return units, requireExactDown(f, annotations, "dbmate", dbmateExact)
}

// These are the two annotations of tern.
const (
	ternDown          = "---- create above / drop below ----"
	ternNoTransaction = "---- tern: disable-tx ----"
)

// goTemplate matches the start of an action in a template of Go, but not an array such as '{{1,2}}'.
var goTemplate = regexp.MustCompile(`\{\{-?\s*(?:[.$]|[a-z]\w*\s)[^{}]*\}\}`)

func ternUnits(f *file, _ []*file) ([]unit, error) {
	up, _, _ := strings.Cut(f.text, ternDown)
	u := unit{sections: []section{{text: up, line: 1}}, transaction: always, variable: goTemplate}
	if strings.Contains(up, ternNoTransaction) {
		u.transaction = never
	}
	return []unit{u}, nil
}

// bunUnits returns the parts between the lines "--bun:split". Only a file named *.tx.up.sql runs
// them all in one transaction.
func bunUnits(f *file, _ []*file) ([]unit, error) {
	annotations := annotationsOf(f, bunAnnotation)
	sections := []section{head(f, annotations)}
	for _, a := range annotations {
		if a.verb() != "split" {
			return nil, f.errorAt(a.line, "bun has no directive %q", a.verb())
		}
		sections = append(sections, a.next)
	}
	if strings.HasSuffix(f.name, ".tx.up.sql") {
		return []unit{{sections: sections, transaction: always}}, nil
	}
	var units []unit
	for _, s := range sections {
		units = append(units, unit{sections: []section{s}, transaction: ifSeveral})
	}
	return units, nil
}

// atlasMember matches the line that starts a member of an archive of Atlas, and captures its name.
var atlasMember = regexp.MustCompile(`^-- (\S+\.sql) --\s*$`)

// atlasUnits returns the whole file or, of an archive, only the member migration.sql.
func atlasUnits(f *file, _ []*file) ([]unit, error) {
	u := unit{sections: []section{head(f, nil)}}
	if hasAtlasDirective(f, "txtar") {
		u.sections = nil
		for _, a := range annotationsOf(f, atlasMember) {
			if a.verb() == "migration.sql" {
				u.sections = append(u.sections, a.next)
			}
		}
	}
	if hasAtlasDirective(f, "txmode none") {
		u.transaction = never
	}
	return []unit{u}, nil
}

// hasAtlasDirective reports whether f has a directive such as "-- atlas:checkpoint". It counts only
// among the comments that start the file, and only if an empty line follows those.
func hasAtlasDirective(f *file, directive string) bool {
	found := false
	for rest := f.text; rest != ""; {
		line, after, _ := strings.Cut(rest, "\n")
		if !strings.HasPrefix(line, "--") && !strings.HasPrefix(line, "#") {
			return found && strings.TrimSpace(line) == ""
		}
		found = found || strings.HasPrefix(strings.TrimLeft(line, "-# "), "atlas:"+directive)
		rest = after
	}
	return found
}
