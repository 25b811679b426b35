package sqltext

import (
	"cmp"
	"slices"
	"strings"
)

// This file reads the bodies of stored procedures and functions.

// A Routine is a stored procedure or function, all of whose writes are known.
type Routine struct {
	params []string
	writes []Statement
	// Branches reports whether the body has conditions, loops or exception handlers.
	Branches bool
}

// Routines returns the routines that the histories leave, by lower-case name. It omits those that
// may run other code, that are overloaded, or that several histories define.
func Routines(histories ...[]string) map[string]*Routine {
	definitions, ambiguous := map[string][]token{}, map[string]bool{}
	for _, scripts := range histories {
		for name, toks := range routineDefinitions(scripts, ambiguous) {
			other, defined := definitions[name]
			ambiguous[name] = ambiguous[name] || defined && !slices.EqualFunc(toks, other, sameToken)
			definitions[name] = toks
		}
	}
	routines := map[string]*Routine{}
	for name, toks := range definitions {
		if r := readRoutine(toks, definitions); r != nil && !ambiguous[name] {
			routines[name] = r
		}
	}
	return routines
}

func sameToken(a, b token) bool { return a.kind == b.kind && a.text == b.text }

// routineDefinitions returns what follows the name in the last definition of each routine. It
// adds those that have several signatures to overloaded.
func routineDefinitions(scripts []string, overloaded map[string]bool) map[string][]token {
	definitions := map[string][]token{}
	for _, script := range scripts {
		read := readScript(clean(script))
		for _, batch := range read.batches {
			for _, toks := range splitStatements(read.lex(batch)) {
				r := &ddlReader{db: new(database), toks: toks}
				drops := r.accept("DROP")
				if !drops && !r.accept("CREATE") {
					continue
				}
				if r.skip("OR", "REPLACE"); !r.accept("FUNCTION", "PROCEDURE") {
					continue
				}
				name := r.objectName().name
				if old, defined := definitions[name]; drops {
					delete(definitions, name)
				} else {
					overloaded[name] = overloaded[name] || defined && !slices.Equal(parameterNames(old), parameterNames(r.toks))
					definitions[name] = r.toks
				}
			}
		}
	}
	return definitions
}

// parameterNames returns the first name in each parameter of a definition.
func parameterNames(definition []token) (names []string) {
	r := &ddlReader{toks: definition}
	if r.accept("(") {
		for _, param := range r.list() {
			param.skip("IN", "OUT", "INOUT", "VARIADIC")
			names = append(names, param.word())
		}
	}
	return names
}

// bodyOf returns the tokens of the body in a definition, or nil if it is not SQL or is cut off.
func bodyOf(definition []token) []token {
	t := nest(definition)
	all := span{0, len(definition)}
	if i := t.find(all, "LANGUAGE"); i < all.hi && !slices.Contains([]string{"sql", "plpgsql"}, strings.ToLower(t.at(i+1).text)) {
		return nil
	}
	if as := t.find(all, "AS"); t.at(as+1).kind == isString {
		return lex(t.at(as + 1).text)
	}
	if begin := t.find(all, "BEGIN"); begin < all.hi && t.at(all.hi-1).up == "END" {
		return definition[begin:]
	}
	return nil
}

// readRoutine returns the routine with the given definition, or nil if it may have writes that
// are not seen, such as those of one of the defined routines.
func readRoutine(definition []token, defined map[string][]token) *Routine {
	body := bodyOf(definition)
	if len(body) == 0 {
		return nil
	}
	r := &Routine{params: parameterNames(definition)}
	for i := 0; i < len(body); i++ {
		_, isRoutine := defined[strings.ToLower(body[i].text)]
		switch up := body[i].up; {
		case isRoutine && i+1 < len(body) && body[i+1].up == "(", slices.Contains([]string{"CALL", "EXEC", "EXECUTE", "PERFORM"}, up):
			return nil
		case slices.Contains([]string{"IF", "CASE", "LOOP", "WHILE", "REPEAT", "EXCEPTION", "HANDLER"}, up):
			r.Branches = true
		}
	}
	for len(body) > 0 {
		end := slices.IndexFunc(body, func(t token) bool { return t.up == ";" })
		if end < 0 {
			end = len(body)
		}
		writes, ok := writesIn(body[:end])
		if !ok {
			return nil
		}
		r.writes, body = append(r.writes, writes...), body[min(end+1, len(body)):]
	}
	return r
}

// writesIn returns the writes of the statement that follows the control flow in toks, and
// whether that accounts for the words that write.
func writesIn(toks []token) (writes []Statement, ok bool) {
	mayWrite := false
	for i, t := range toks {
		before := "BEGIN"
		if i > 0 {
			before = toks[i-1].up
		}
		isVerb := startsWrite(toks, i)
		mayWrite = mayWrite || isVerb
		startsStatement := isVerb || t.up == "WITH" || t.up == "SELECT"
		if startsStatement && slices.Contains([]string{"BEGIN", "ATOMIC", "THEN", "ELSE", "LOOP", "QUERY"}, before) {
			statements := parse(toks[i:])
			ok = !statements[0].Routine
			return slices.DeleteFunc(statements, func(s Statement) bool { return !s.Writes }), ok
		}
	}
	return nil, !mayWrite
}

// startsWrite reports whether token i is the verb of a statement that changes rows.
func startsWrite(toks []token, i int) bool {
	locks := i > 0 && oneOf(toks[i-1].up, "FOR", "KEY")  // FOR [NO KEY] UPDATE
	isFuncCall := i+1 < len(toks) && toks[i+1].up == "(" // INSERT(s, 1, 2, 'x')
	return (isWriteVerb(toks[i].up) || toks[i].up == "TRUNCATE") && !locks && !isFuncCall
}

// Writes returns the writes of r in terms of the placeholders of a statement that calls it.
func (r *Routine) Writes(call *Statement) []Statement {
	bind := func(columns []Column) []Column {
		columns = slices.Clone(columns)
		for i, c := range columns {
			columns[i] = r.bind(c, call.Arguments)
		}
		return columns
	}
	writes := slices.Clone(r.writes)
	for i := range writes {
		s := &writes[i]
		s.Set, s.Compared, s.ConflictSet, s.ConflictCompared = bind(s.Set), bind(s.Compared), bind(s.ConflictSet), bind(s.ConflictCompared)
	}
	return writes
}

// bind replaces a parameter of r in c with its argument. A local variable is unknown.
func (r *Routine) bind(c Column, arguments []Column) Column {
	position := c.Param - 1
	switch c.From {
	case FromColumnRef:
		position = slices.Index(r.params, c.Ref)
	case FromParam:
	default:
		c.Param = 0 // of the routine, not of the call
		return c
	}
	value := Column{From: FromUnknown}
	if position >= 0 && position < len(arguments) {
		value = arguments[position]
	}
	value.Name, value.Op = c.Name, c.Op
	return value
}

// WholeRowRoutines returns, for each table, a routine that may depend on the number of its columns: one
// of its statements names the table and has a SELECT *, or inserts into it without a list of columns.
func WholeRowRoutines(histories ...[]string) map[string]string {
	routines := map[string]string{}
	for _, scripts := range histories {
		for name, definition := range routineDefinitions(scripts, map[string]bool{}) {
			for _, toks := range splitStatements(bodyOf(definition)) {
				t := &text{toks: toks}
				hasStar := t.returnsStar()
				for i, tok := range toks {
					isPositional := oneOf(t.at(i-1).up, "INTO", ".") && oneOf(t.at(i+1).up, "VALUES", "SELECT")
					if table := t.ident(i); tok.name() && (hasStar || isPositional) {
						routines[table] = min(cmp.Or(routines[table], name), name)
					}
				}
			}
		}
	}
	return routines
}
