package scaffold

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"iter"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file names the generated tables. A migration says IF NOT EXISTS, so generated code would
// silently use a table of the module that has the same name. Another name costs nothing, so
// whatever looks like the name of a table counts as one.

// An excerpt is a text of the module that may name a table: a schema file, or a string in Go.
type excerpt struct {
	file, text string
	inGo       bool
}

// Patterns for the columns of the generated tables, in all versions.
const (
	inboxColumns  = `consumer\b[^;]*message_id[^;]*processed_at`
	outboxColumns = `aggregatetype[^;]*retry_at`
)

// lockSuffix turns the name of an outbox's table into that of its relay's locks.
const lockSuffix = "_relay"

var (
	// schemaFile matches the files of SQL, Atlas, Prisma, Liquibase, Pop and DBML.
	schemaFile = regexp.MustCompile(`(?i)\.(\w*sql|ddl|hcl|prisma|xml|fizz|dbml)(\.te?mpl)?$|changelog.*\.json$`)
	// insertedTable finds the table in the main file of a generated package.
	insertedTable = regexp.MustCompile(`const insert(?:Message|Record) = .\s*INSERT (?:\w+ )*?INTO (\w+) `)
	// insertsGeneratedRow matches an INSERT with the columns of a generated outbox.
	insertsGeneratedRow = regexp.MustCompile(`(?i)\binsert\s+into\s+outbox\s*\(id, aggregatetype, aggregateid, type, payload\b`)
	// outboxInSQL matches the start of the name of a table or index in the templates of an outbox.
	outboxInSQL = regexp.MustCompile(`\b((?:FROM|INTO|UPDATE|JOIN|TABLE|EXISTS|ON|BY|KEY|INDEX)\s+\(?)outbox`)
)

// Table returns the name of the table of the inbox or outbox.
func (s Spec) Table() string { return cmp.Or(s.table, s.Kind) }

// Table returns the name of the table of the generated package in t, or "" if there is none.
func (t Target) Table(kind string) string {
	if match := insertedTable.FindStringSubmatch(generatedSource(t.Dir, kind)); match != nil {
		return match[1]
	}
	return ""
}

// withTable renames the tables and indexes in a file of an outbox, whose templates have the default names.
func (s Spec) withTable(file []byte) []byte {
	if s.Kind != "outbox" || s.Table() == s.Kind {
		return file
	}
	return outboxInSQL.ReplaceAll(file, []byte("${1}"+s.table))
}

// chooseTable gives a new package a table that the module does not name. An existing package keeps
// its table, which holds its rows.
func (p *Plan) chooseTable() {
	s := &p.spec
	if p.previous != "" {
		s.table = p.target.Table(s.Kind)
		return
	}
	var wired map[string]string // their indexes differ, and each relay prunes the whole table
	if s.Kind == "outbox" {
		wired = p.target.wiredTables()
	}
	userOfTable := func() string { return cmp.Or(wired[s.Table()], p.module.userOf(*s)) }
	user := userOfTable()
	if user == "" {
		return
	}
	prefix := map[string]string{"inbox": "consumer", "outbox": "message"}[s.Kind]
	s.table = prefix + "_" + s.Kind
	for n := 2; userOfTable() != ""; n++ {
		s.table = fmt.Sprintf("%s%d_%s", prefix, n, s.Kind)
	}
	p.note(fmt.Sprintf("The table is named %s, because %s may use the name %s.", s.table, user, s.Kind))
}

// DefinesOutbox reports whether the module at root has the schema of a generated outbox's table.
func DefinesOutbox(root string) bool {
	m, err := inspect(Target{Root: root})
	generated := definition(`\w*outbox`, outboxColumns)
	return err == nil && slices.ContainsFunc(m.excerpts, func(e excerpt) bool { return generated.MatchString(e.text) })
}

// userOf returns a file that has another use for the name of a table of s, or "".
func (m *module) userOf(s Spec) string {
	name, columns := s.Table(), inboxColumns
	if s.Kind == "outbox" {
		name, columns = name+"("+lockSuffix+")?", outboxColumns
	}
	// The migration of a generated table may be there before the package, or outlast it.
	generated := definition(s.Table(), columns)
	isGenerated := slices.ContainsFunc(m.excerpts, func(e excerpt) bool { return generated.MatchString(e.text) })
	mention := tableMention(name)
	for _, e := range m.excerpts {
		switch {
		case !mention.MatchString(e.text):
		case s.Kind == "outbox" && e.inGo && insertsGeneratedRow.MatchString(e.text):
			// It is written for the generated table. A schema that defines another still counts.
		case !isGenerated:
			return e.file
		case s.Kind == "inbox" && e.inGo && !generated.MatchString(e.text):
			// The module's own inbox may have the same columns, and its check would find our row.
			return e.file
		}
	}
	return ""
}

// tableMention returns a pattern for the texts that name a table.
func tableMention(name string) *regexp.Regexp {
	const (
		// SQL, and the spellings of other formats: table "t", tableName: t, create_table("t"), @@map("t").
		keyword = `\b(from|into|update|join|references|truncate|exists|only|to|view|\w*table(_?name)?|model|map)\W+`
		schema  = `([\w%]+\W?\.\W?)?`
	)
	// A string that is only a name may be passed to a query builder, or be returned by TableName.
	return regexp.MustCompile(`(?i)` + keyword + schema + name + `\b|^\W?` + schema + name + `\W?$|\b(pg|sql):"` + schema + name + `\b`)
}

// mentionsKind reports whether text can name a generated table.
func mentionsKind[T string | []byte](text T) bool {
	for end := len("inbox"); end <= len(text); end++ { // lowering all of a module's source would take much longer
		if last := text[end-1]; last != 'x' && last != 'X' {
			continue
		}
		word := strings.ToLower(string(text[max(end-len("outbox"), 0):end]))
		if word == "outbox" || strings.HasSuffix(word, "inbox") {
			return true
		}
	}
	return false
}

// addExcerpt records a text if it can name a generated table.
func (m *module) addExcerpt(e excerpt) {
	if mentionsKind(e.text) {
		if strings.HasSuffix(e.file, "sql") {
			e.text = sqltext.WithoutRows(e.text)
		}
		m.excerpts = append(m.excerpts, e)
	}
}

// addStrings records the strings of a Go file, and the names of its models.
func (m *module) addStrings(name string, source []byte) {
	if !mentionsKind(source) {
		return
	}
	for n := range nodesOf(source) {
		m.addExcerpt(excerpt{name, stringOf(n), true})
		if spec, ok := n.(*ast.TypeSpec); ok {
			if _, isStruct := spec.Type.(*ast.StructType); isStruct && mentionsKind(spec.Name.Name) {
				table := strings.ToLower(wordStart.ReplaceAllString(spec.Name.Name, "${1}_$2"))
				m.models = append(m.models, excerpt{name, table, true})
			}
		}
	}
}

// nodesOf yields the syntax of a Go file, without the imports.
func nodesOf(source []byte) iter.Seq[ast.Node] {
	file, _ := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution) // a part is better than nothing
	file.Decls = slices.DeleteFunc(file.Decls, func(d ast.Decl) bool {
		gen, ok := d.(*ast.GenDecl)
		return ok && gen.Tok == token.IMPORT
	})
	return ast.Preorder(file)
}

// stringOf returns the text of n if it is a literal, and otherwise "".
func stringOf(n ast.Node) (text string) {
	if lit, ok := n.(*ast.BasicLit); ok {
		text, _ = strconv.Unquote(lit.Value)
	}
	return text
}

var wordStart = regexp.MustCompile(`([a-z0-9])([A-Z])`)
