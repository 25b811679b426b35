package main

import (
	"go/ast"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const (
	stateCondition   = `[\w."]*(?:status|state)"?\s*(?:(?:=|<>|!=)\s*(?:ANY\s*\([^()]*\)|'\w*'|\$\d+|\?)|(?:NOT\s+)?IN\s*(?:\([^()]*\)|\?))`
	versionCondition = `[\w."]*(?:version|revision|seq\w*|(?:updated|occurred|event|modified|observed)_(?:at|time|ts))"?\s*(<=?|>=?)\s*(?:\$\d+|\?|\w+\.[\w.]+)`
	guardCondition   = `(?:` + stateCondition + `|` + versionCondition + `|\([\w.]+ IS NULL\s+OR\s+` + versionCondition + `\))(?:::\w+)?`
)

var (
	versionTerm = regexp.MustCompile(`(?i)` + versionCondition)
	// guardTerms match, as their first group, a guard that can be cut from a statement.
	guardTerms = []*regexp.Regexp{
		regexp.MustCompile(`(?i)(\s+AND\s+` + guardCondition + `)`),
		regexp.MustCompile(`(?is)DO\s+UPDATE.*?(\s+WHERE\s+` + guardCondition + `)[\s;]*(?:RETURNING|.$)`),
	}
	guardArgument  = regexp.MustCompile(`(?i)^"` + guardCondition + `"$|^\w+\.(Status|State)(N?EQ|(Not)?In)\(`)
	stateKey       = regexp.MustCompile(`(?i)^"(status|state)"$`)
	rowLock        = regexp.MustCompile(`(?i)\s+FOR\s+UPDATE[\s;]*.$`)
	placeholder    = regexp.MustCompile(`\$\d+|\?`)
	conflictTarget = regexp.MustCompile(`(?i)ON\s+CONFLICT\s*(\([^()]*\))\s*DO\s+NOTHING`)
)

// breakStatements weakens the database statements of a consumer, and the keys that they rely on.
func (f *function) breakStatements() {
	if !f.consumes {
		return
	}
	for _, c := range f.ownCalls {
		switch {
		case c.direct.has(updates):
			for _, link := range find[*ast.CallExpr](c.CallExpr) {
				f.weakenCondition(c, link)
			}
			f.weakenFilter(c)
		case c.direct.has(claims):
			f.dropUniqueKey(c)
		case c.direct.has(reads):
			f.removeLock(c)
		}
	}
}

// weakenCondition removes or reverses a guard in link, which is write or a call in its chain.
func (f *function) weakenCondition(write *call, link *ast.CallExpr) {
	if sel, ok := link.Fun.(*ast.SelectorExpr); ok && sel.Sel.Name == "Where" && len(link.Args) > 0 && guardArgument.MatchString(f.text(link.Args[0])) {
		f.propose(ordering, "condition-removed", write, f.between(sel.X.End(), link.End()).remove())
	}
	for _, lit := range f.stringsOf(link) {
		if m := versionTerm.FindStringSubmatchIndex(f.text(lit)); m != nil {
			op := f.span(lit).slice(m[2], m[3])
			f.propose(ordering, "condition-reversed", write, op.replace(reversed[f.textAt(op)]))
		}
		for _, term := range guardTerms {
			if m := term.FindStringSubmatchIndex(f.text(lit)); m != nil && !isInSubquery(f.text(lit)[:m[2]]) {
				if edits := f.cutSQL(link, lit, m[2], m[3]); edits != nil {
					f.propose(ordering, "condition-removed", write, edits...)
				}
			}
		}
	}
}

// isInSubquery reports whether the SQL after prefix may belong to a nested SELECT.
func isInSubquery(prefix string) bool { return strings.Count(prefix, "(") > strings.Count(prefix, ")") }

// cutSQL removes a range of the query lit, and the arguments of c that only it used.
// It returns nil if the placeholders cannot be matched with the arguments.
func (f *function) cutSQL(c *ast.CallExpr, lit *ast.BasicLit, start, end int) []edit {
	sql, at := f.text(lit), f.span(lit)
	places := placeholder.FindAllStringIndex(sql, -1)
	numbers := make([]int, len(places))
	var kept []int
	total := 0
	for i, m := range places {
		numbers[i] = i + 1
		if n, err := strconv.Atoi(sql[m[0]+1 : m[1]]); err == nil {
			numbers[i] = n
		}
		total = max(total, numbers[i])
		if m[0] < start || m[0] >= end {
			kept = append(kept, numbers[i])
		}
	}
	kept = sortedSet(kept)
	edits := []edit{at.slice(start, end).remove()}
	for n := 1; n <= total; n++ {
		if slices.Contains(kept, n) {
			continue
		}
		if total >= len(c.Args) || c.Ellipsis.IsValid() {
			return nil
		}
		arg := len(c.Args) - total + n - 1
		edits = append(edits, f.between(c.Args[arg-1].End(), c.Args[arg].End()).remove())
	}
	for i, m := range places {
		if n := slices.Index(kept, numbers[i]) + 1; sql[m[0]] == '$' && n > 0 && n != numbers[i] {
			edits = append(edits, at.slice(m[0]+1, m[1]).replace(strconv.Itoa(n)))
		}
	}
	return edits
}

// weakenFilter removes or reverses a guard in the filter of a MongoDB update.
func (f *function) weakenFilter(write *call) {
	if len(write.Args) < 3 {
		return
	}
	doc := write.Args[1]
	if id, ok := doc.(*ast.Ident); ok {
		doc = f.definition(id)
	}
	lit, ok := doc.(*ast.CompositeLit)
	if !ok {
		return
	}
	for i := 1; i < len(lit.Elts); i++ { // the first element selects the document
		key, _, _ := strings.Cut(f.text(lit.Elts[i]), ":")
		ops := filter(find[*ast.BasicLit](lit.Elts[i]), func(op *ast.BasicLit) bool { return reversed[op.Value] != "" })
		isVersion := len(ops) == 1 && versionName.MatchString(key)
		if isVersion {
			f.propose(ordering, "condition-reversed", write, f.span(ops[0]).replace(reversed[ops[0].Value]))
		}
		if isVersion || stateKey.MatchString(key) {
			f.propose(ordering, "condition-removed", write, f.between(lit.Elts[i-1].End(), lit.Elts[i].End()).remove())
		}
	}
}

// removeLock removes the row lock of a read whose state or version is then tested.
func (f *function) removeLock(read *call) {
	hasGuard := func(g *function) bool {
		return slices.ContainsFunc(g.earlyExits(), func(check *ast.IfStmt) bool {
			_, isVersion := g.versionComparison(check.Cond)
			return g.consumes && (isVersion || stateTest.MatchString(g.text(check.Cond)))
		})
	}
	for _, lit := range f.stringsOf(read.CallExpr) {
		if m := rowLock.FindStringIndex(f.text(lit)); m != nil && (hasGuard(f) || slices.ContainsFunc(f.callers, hasGuard)) {
			f.propose(ordering, "lock-removed", read, f.span(lit).slice(m[0], m[1]-1).remove())
		}
	}
}

// dropUniqueKey removes the keys of a claim's table from the migrations. It also removes the
// claim's conflict target, which the database would reject.
func (f *function) dropUniqueKey(claim *call) {
	insert := sqlWrite.FindStringSubmatch(claim.sql())
	onlyRecords := f.atomicFor == "" && slices.ContainsFunc(f.callers, func(g *function) bool { return g.effects.has(looksUp) })
	switch {
	case insert == nil:
		return
	case onlyRecords: // an unlocked lookup decides
		return
	case upsert.MatchString(claim.sql()): // it is invalid without the key
		return
	case f.atomicFor == duplicates && f.effectsBefore(claim).has(claims): // another claim decides
		return
	}
	var edits []edit
	var columns []string
	for _, lit := range f.stringsOf(claim.CallExpr) {
		if m := conflictTarget.FindStringSubmatchIndex(f.text(lit)); m != nil {
			target := f.span(lit).slice(m[2], m[3])
			edits, columns = append(edits, target.remove()), sqlWord.FindAllString(f.textAt(target), -1)
		}
	}
	table := strings.Trim(insert[1][strings.LastIndex(insert[1], ".")+1:], `"`)
	if drops := f.dropKeys(table, columns); drops != nil {
		f.propose(duplicates, "unique-key-dropped", claim, append(edits, drops...)...)
	}
}

var (
	sqlWord = regexp.MustCompile(`\w+`)
	// keyClause matches a key of a table as its first group, or of a column as its second.
	keyClause = regexp.MustCompile(`(?i)(,(?:\s|--.*\n)*(?:CONSTRAINT\s+\S+\s+)?(?:UNIQUE|PRIMARY\s+KEY)[^(),]*\([^()]*\))|[(,](?:\s|--.*\n)*[^,\n-]*?\w\)?(\s+(?:UNIQUE|PRIMARY\s+KEY))\b`)
	surrogate = regexp.MustCompile(`(?i)serial|auto_?increment|identity|default\s+\w*uuid`)
)

// dropKeys returns the edits that remove from the SQL files each key of table that has all the columns.
func (p *program) dropKeys(table string, columns []string) (edits []edit) {
	name := `(?:\S+\.)?\W?` + regexp.QuoteMeta(table) + `\b`
	create := regexp.MustCompile(`(?is)CREATE\s+TABLE\s+(?:IF\s+NOT\s+EXISTS\s+)?` + name + `(?:--[^\n]*|[^;])*`)
	index := regexp.MustCompile(`(?i)CREATE(\s+UNIQUE)\s+INDEX[^;]*?\sON\s+` + name + `[^;]*`)
	drop := func(key string, keyword span) {
		words := sqlWord.FindAllString(key, -1)
		lacksColumn := slices.ContainsFunc(columns, func(c string) bool { return !slices.Contains(words, c) })
		if !lacksColumn && !surrogate.MatchString(key) {
			edits = append(edits, keyword.remove())
		}
	}
	for _, file := range p.sqlFiles {
		sql := string(p.sources[file])
		for _, m := range index.FindAllStringSubmatchIndex(sql, -1) {
			drop(sql[m[0]:m[1]], span{file, m[2], m[3]})
		}
		for _, t := range create.FindAllStringIndex(sql, -1) {
			def := span{file, t[0], t[1]}
			for _, m := range keyClause.FindAllStringSubmatchIndex(p.textAt(def), -1) {
				drop(p.textAt(def.slice(m[0], m[1])), def.slice(max(m[2], m[4]), m[1]))
			}
		}
	}
	return edits
}
