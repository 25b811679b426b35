package sqltext

// This file finds the DDL statements that an SQL script executes.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
)

var (
	// substitution matches template actions, Flyway placeholders and the verbs of format().
	substitution = regexp.MustCompile(`\{\{[^{}\n]*\}\}|\$\{[\w:.-]+\}|%(?:\d\$)?[IL]`)
	// leadingAction matches a template action at the start of a text.
	leadingAction = regexp.MustCompile(`^\{\{[^{}\n]*\}\}`)
)

// runScript applies the statements of a script, and reports whether it was read to its end.
func (db *database) runScript(script string, depth int) (isWhole bool) {
	r := readScript(strings.ReplaceAll(script, "/*!50003 TRIGGER", "CREATE TRIGGER")) // mysqldump wraps triggers in comments
	for _, batch := range r.batches {
		for _, statement := range splitStatements(r.lexScript(batch)) {
			db.run(statement, depth)
		}
	}
	return r.unclosed == ""
}

// UnclosedLine returns the line on which a script opens a quote or comment that has no end, or 0.
// It is 0 too if the script has no DDL that this could hide.
func UnclosedLine(script string) int {
	script = clean(script)
	if rest := readScript(script).unclosed; rest != "" && MayHaveDDL(script) {
		return 1 + strings.Count(script[:len(script)-len(rest)], "\n")
	}
	return 0
}

// MayHaveDDL reports whether a script has the words that it takes to change the schema. It also
// looks inside quotes and comments, so the answer holds even if those are misread.
func MayHaveDDL(script string) bool {
	words := map[string]bool{}
	addWords(words, script)
	hasAny := func(list string) bool {
		return slices.ContainsFunc(strings.Fields(list), func(word string) bool { return words[word] })
	}
	return hasAny("sp_rename call perform exec execute") ||
		hasAny("create alter drop rename") && hasAny("table index trigger rule function procedure type schema database")
}

// lexScript is like lex, but discards the rows of INSERT statements, which make
// up most of a large script.
func (d dialect) lexScript(src string) []token {
	if strings.ContainsAny(src, "{%") {
		src = replaceVerbs(substitution.ReplaceAllString(src, string(openGap)))
	}
	l := &lexer{src: src, dialect: d}
	var toks []token
	inRows := false
	for l.pos < len(src) {
		l.out = l.out[:0]
		l.step()
		for _, t := range l.out {
			// The backticks of SQLite select MySQL's quoting too, and DDL rarely has a string in double quotes.
			if t.kind == isString && src[t.off] == '"' {
				t.kind = isQuoted
			}
			switch t.up {
			case "INTO":
				inRows = len(toks) > 0 && toks[len(toks)-1].up == "INSERT"
			case ";", "CREATE", "ALTER", "DROP":
				inRows = false
			}
			if !inRows {
				toks = append(toks, t)
			}
		}
	}
	return toks
}

// run applies the DDL in a statement or block. Conditions are assumed to hold,
// since in migrations they test whether the change was already made.
func (db *database) run(toks []token, depth int) {
	if depth > limit.ScriptNesting.Max() {
		return
	}
	r := &ddlReader{db: db, toks: toks}
	dynamic := false // strings in the current statement may be executed
	for len(r.toks) > 0 {
		switch t := r.next(); t.up {
		case ";":
			dynamic = false
		case "CREATE":
			r.create()
		case "ALTER":
			r.alter()
		case "DROP":
			r.drop()
		case "RENAME":
			r.renameTables()
		case "SP_RENAME":
			r.spRename()
		case "USE", "SEARCH_PATH":
			if r.skip("TO", "="); !r.at("INDEX", "KEY") {
				db.schema = schemaName(r.word())
			}
		case "DO":
			if r.accept("LANGUAGE") {
				r.next()
			}
			if r.peek(0).kind == isString {
				db.runScript(r.next().text, depth+1)
			}
		case "EXECUTE", "EXEC", "PREPARE", ":=":
			dynamic = true
		case "SET":
			dynamic = dynamic || r.peek(0).kind == isParam
		case "CALL", "PERFORM", "SELECT":
			db.call(r.objectName().name, depth+1)
		case "":
			if dynamic && startsWithDDL(t.text) {
				db.runScript(t.text+r.appendedText(), depth+1)
			}
		}
	}
}

// appendedText consumes the rest of a concatenation, and returns it with a gap for each variable or call.
func (r *ddlReader) appendedText() string {
	var text strings.Builder
	for r.accept("||", "+") {
		if t := r.next(); t.kind == isString {
			text.WriteString(t.text)
			continue
		}
		text.WriteRune(openGap)
		for r.accept(".", "::") {
			r.next()
		}
		if r.accept("(") {
			r.list()
			r.accept(")")
		}
	}
	return text.String()
}

func startsWithDDL(text string) bool {
	toks := detectDialect(text).lexScript(text)
	return len(toks) > 0 && slices.Contains([]string{"CREATE", "ALTER", "DROP", "RENAME"}, toks[0].up)
}

// DeferringNames returns the names in the statements of a script that make a constraint
// INITIALLY DEFERRED, including those in the bodies of blocks.
func DeferringNames(script string) (names []string) {
	if !strings.Contains(strings.ToUpper(script), "DEFERRED") {
		return nil
	}
	r := readScript(script)
	for _, statement := range splitStatements(r.lexScript(strings.Join(r.batches, ";\n"))) {
		defers := false
		for i, t := range statement {
			defers = defers || i > 0 && statement[i-1].up == "INITIALLY" && t.up == "DEFERRED"
			if t.kind == isString && len(t.text) < len(script) {
				names = append(names, DeferringNames(t.text)...)
			}
		}
		for _, t := range statement {
			if defers && t.name() {
				names = append(names, t.text)
			}
		}
	}
	return names
}

// call applies the body of a routine the first time it is called.
func (db *database) call(name string, depth int) {
	body := db.uncalled[name]
	delete(db.uncalled, name)
	if as := slices.IndexFunc(body, func(t token) bool { return t.up == "AS" }); as >= 0 && as+1 < len(body) && body[as+1].kind == isString {
		db.runScript(body[as+1].text, depth)
	} else {
		db.run(body, depth)
	}
}

// schemaName maps default and unknown schemas to "".
func schemaName(name string) string {
	if name == "public" || name == "dbo" || name == "main" || hasGap(name) {
		return ""
	}
	return name
}
