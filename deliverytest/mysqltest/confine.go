package mysqltest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
)

// This file keeps the statements of a service within the database of its run.
//
// It guards against a migration or a setting that was meant for another server. It does not see into a string that PREPARE runs.

// aliases holds the names that a service has given its database. They all stand for the run's.
type aliases struct {
	all []string
	// used is the one in USE.
	used string
}

func (d *database) currentAliases() aliases {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.aliases
}

func (d *database) addAlias(name string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !slices.Contains(d.aliases.all, name) && !isSystem(name) {
		d.aliases.all = append(slices.Clip(d.aliases.all), name)
	}
}

func (d *database) isOwn(name string) bool {
	return name == d.name || slices.Contains(d.currentAliases().all, name)
}

func isSystem(name string) bool {
	return slices.Contains([]string{"information_schema", "performance_schema", "mysql", "sys"}, strings.ToLower(name))
}

func notAllowed(what string) error {
	return fmt.Errorf("%s is not allowed, since a test may use only the database that it is given", what)
}

// confine changes s so that it stays within d, or says why it cannot.
func (d *database) confine(s script) error {
	for _, p := range s.parts() {
		if err := d.confineStatement(p); err != nil {
			return err
		}
		if err := d.confineNames(p); err != nil {
			return err
		}
	}
	return nil
}

func (d *database) confineStatement(p part) error {
	verb, object := p.verb(), p.at(1)
	if object.Is("OR") { // REPLACE
		object = p.at(3)
	}
	isDefinition := verb == "CREATE" || verb == "ALTER" || verb == "DROP" || verb == "RENAME"
	switch {
	case verb == "USE":
		return d.confineUse(p)
	case isDefinition && object.Is("DATABASE", "SCHEMA"):
		return d.confineDatabase(p, p[slices.Index(p, object)+1:])
	case isDefinition && object.Is("USER", "ROLE"), verb == "GRANT", verb == "REVOKE",
		verb == "FLUSH" && object.Is("PRIVILEGES"),
		verb == "SET" && (object.Is("PASSWORD", "DEFAULT") || object.Is("ROLE") && !p.at(2).Is("=", ":")):
		p.disable() // the proxy logs in for any user
	case isDefinition && object.Is("TABLESPACE", "UNDO", "LOGFILE", "SERVER", "INSTANCE", "RESOURCE", "SPATIAL") && !p.has("INDEX"),
		(verb == "START" || verb == "STOP") && !object.Is("TRANSACTION"), verb == "LOCK" && object.Is("INSTANCE"),
		slices.Contains([]string{"FLUSH", "RESET", "PURGE", "CHANGE", "INSTALL", "UNINSTALL", "SHUTDOWN", "RESTART", "CLONE", "XA"}, verb) && !object.Is(":"):
		return notAllowed(strings.TrimSpace(verb + " " + strings.ToUpper(object.Name())))
	case verb == "SET" && setsGlobal(p):
		return notAllowed("SET GLOBAL")
	case verb == "KILL":
		id, _ := strconv.ParseUint(p[len(p)-1].Text, 10, 32)
		if !d.sessions.Any(func(s *session) bool { return s.id == sessionID(id) }) {
			return notAllowed("KILL of another session")
		}
	case verb == "DELIMITER":
		return errors.New("DELIMITER is a command of the program mysql, and no server knows it. Leave it out, and end each statement with a semicolon")
	}
	return nil
}

// setsGlobal reports whether p assigns to a variable of the whole server.
func setsGlobal(p part) bool {
	for i, t := range p {
		isScope := t.Is("GLOBAL", "PERSIST", "PERSIST_ONLY") && p.at(i+1).Name() != "" && !p.at(i+1).Is("FROM")
		isQualified := t.Is("@@global", "@@persist", "@@persist_only") && p.at(i+3).Is("=", ":", ".")
		if p.at(i-1).Is("SET", ",") && (isScope || isQualified) {
			return true
		}
	}
	return false
}

// disable makes p do nothing.
func (p part) disable() {
	p.erase()
	*p[0] = keywords("DO 0")
}

func (d *database) confineUse(p part) error {
	name := p.at(1).Name()
	if name == "" || name == d.name {
		return nil
	} else if isSystem(name) {
		return notAllowed("USE " + name)
	}
	d.addAlias(name)
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.aliases.used != "" && d.aliases.used != name {
		return fmt.Errorf("a test has only one database, so it cannot USE both %s and %s", d.aliases.used, name)
	}
	d.aliases.used = name
	*p[1] = keywords(d.name)
	return nil
}

// confineDatabase deals with a statement about a database, in which rest follows that word.
func (d *database) confineDatabase(p, rest part) error {
	for rest.at(0).Is("IF", "NOT", "EXISTS") {
		rest = rest[1:]
	}
	name, options := d.name, rest
	if len(rest) > 0 && !rest[0].Is("DEFAULT", "CHARACTER", "CHARSET", "COLLATE") {
		name, options = rest[0].Name(), rest[1:]
	}
	l, err := d.currentLayout()
	if err != nil {
		return err
	}
	switch verb, isEmpty := p.verb(), len(l.tables) == 0; {
	case isSystem(name), verb == "ALTER" && !d.isOwn(name), options.has("READ"):
		return notAllowed(verb + " DATABASE " + name)
	case verb == "DROP" && !isEmpty:
		return errors.New("DROP DATABASE is not allowed once the database of the test has tables")
	case verb == "DROP":
		p.disable()
	case verb == "CREATE" && (!isEmpty || len(options) == 0):
		d.addAlias(name)
		p.disable()
	default: // the collation decides which keys are equal
		d.addAlias(name)
		p[:len(p)-len(options)].erase()
		*p[0] = keywords("ALTER DATABASE " + d.name)
	}
	return nil
}

// confineNames removes the name of d from before those of its objects, and refuses that of another database.
func (d *database) confineNames(p part) error {
	isRead := slices.Contains(readVerbs, p.verb()) && !p.writesItself()
	for _, i := range p.qualifiers(d.name) {
		switch name := p[i].Name(); {
		case d.isOwn(name):
			p[i : i+2].erase()
		case !isSystem(name), !isRead && strings.EqualFold(name, "mysql"):
			return notAllowed(name + "." + p.at(i+2).Name())
		}
	}
	return nil
}

// qualifiers returns the index of each name of a database that a dot follows. own is known to be one.
// Another is told from the name of a table, as in orders.id, by where it stands.
func (p part) qualifiers(own string) (indexes []int) {
	// A clause is what is known within one pair of parentheses.
	type clause struct{ listsTables, isFunction bool }
	open := []clause{{}}
	awaitsOn := p.at(0).Is("CREATE", "DROP") && p.has("INDEX", "TRIGGER") && !p.has("TABLE", "VIEW")
	for i, t := range p {
		c, before := &open[len(open)-1], p.at(i-1)
		if t.Name() != "" && p.at(i+1).Is(".") && !before.Is(".") {
			isObject := before.Is("INTO", "TO", "EXISTS", "REFERENCES", "VIEW", "TRIGGER",
				"PROCEDURE", "FUNCTION", "CALL", "TRUNCATE") ||
				before.Is("ON") && awaitsOn ||
				c.listsTables && before.Is("FROM", "JOIN", "UPDATE", "TABLE", "TABLES", "IGNORE", ",")
			if isObject || t.Name() == own || p.at(i+3).Is(".") {
				indexes = append(indexes, i)
			}
		}
		awaitsOn = awaitsOn && !before.Is("ON")
		switch {
		case before.Is("."): // a keyword is then a name
		case t.Is("("):
			open = append(open, clause{isFunction: before.Is("EXTRACT", "TRIM", "SUBSTRING", "SUBSTR", "MID")})
		case t.Is(")") && len(open) > 1:
			open = open[:len(open)-1]
		case t.Is("FROM", "JOIN", "UPDATE", "TABLE"), t.Is("TABLES") && before.Is("LOCK", "DROP"):
			c.listsTables = !c.isFunction && !before.Is("KEY", "FOR")
		case t.Is("SELECT", "SET", "WHERE", "GROUP", "HAVING", "WINDOW", "ORDER", "LIMIT", "FOR", "INTO", "RETURNING"):
			c.listsTables = false
		}
	}
	return indexes
}

// withOwnLocks returns the text of s with other names for its locks, since all databases of a server share those.
// The name of the database is not written out in them, as a routine may be copied.
func withOwnLocks(s script, f flavor) string {
	before, after := "(SHA2(CONCAT(DATABASE(), ':', LOWER(", ")), 256)"
	if f == mariaDB { // it heeds their case
		before = "(SHA2(CONCAT(DATABASE(), ':', ("
	}
	replaced := map[*sqlscan.Token]string{}
	for _, p := range s.parts() {
		for i, t := range p {
			if !t.Is("GET_LOCK", "RELEASE_LOCK", "IS_FREE_LOCK", "IS_USED_LOCK") || !p.at(i+1).Is("(") {
				continue
			}
			if end := p.endOfArgument(i + 2); end != nil {
				replaced[p[i+1]], replaced[end] = before, after+end.Text
			}
		}
	}
	var b strings.Builder
	for i, t := range s {
		b.WriteString(cmp.Or(replaced[&s[i]], t.Text))
	}
	return b.String()
}

// endOfArgument returns the comma or parenthesis after the one that starts at an index, or nil.
func (p part) endOfArgument(from int) *sqlscan.Token {
	depth := 0
	for _, t := range p[from:] {
		switch {
		case depth == 0 && t.Is(",", ")"):
			return t
		case t.Is("("):
			depth++
		case t.Is(")"):
			depth--
		}
	}
	return nil
}
