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
// It guards against accidents, such as a migration or a setting that was meant for another server.
// It does not look into a string that PREPARE runs.

// aliases holds the names by which a service calls its database, such as "shop". The proxy treats
// each of these names as the name of the run's database.
type aliases struct {
	// all lists the database names that the service has given in CREATE DATABASE, in USE, or when
	// logging in.
	all []string
	// used is the database name that the service has given in a USE statement, or "".
	used string
}

// currentAliases returns the names that the service has used for the database d so far.
func (d *database) currentAliases() aliases {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.aliases
}

// addAlias records that the service calls the database d by the given name. It ignores the name of
// a system database.
func (d *database) addAlias(name string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !slices.Contains(d.aliases.all, name) && !isSystem(name) {
		d.aliases.all = append(slices.Clip(d.aliases.all), name)
	}
}

// isOwn reports whether name is the real name of the database d, or a name by which the service has
// called d, as in "USE shop".
func (d *database) isOwn(name string) bool {
	return name == d.name || slices.Contains(d.currentAliases().all, name)
}

// isSystem reports whether name is the name of one of the server's built-in databases.
func isSystem(name string) bool {
	return slices.Contains([]string{"information_schema", "performance_schema", "mysql", "sys"}, strings.ToLower(name))
}

// notAllowed returns the error for a statement that would affect more than the run's database. what
// describes the statement, such as "SET GLOBAL".
func notAllowed(what string) error {
	return fmt.Errorf("%s is not allowed, since a test may use only the database that it is given", what)
}

// confine rewrites the request s in place, so that it affects only the database d. It returns an
// error for the client if the request cannot be rewritten in that way.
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

// confineStatement handles a statement that is about a database, a user or the whole server. It
// redirects the statement to d, turns it into a no-op, or returns an error. It leaves any other
// statement as it is.
func (d *database) confineStatement(p part) error {
	verb, object := p.verb(), p.at(1)
	if object.Is("OR") { // CREATE OR REPLACE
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
		p.disable() // users and privileges do not matter, since the proxy logs in with the test's user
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
		return errors.New("DELIMITER is a command of the mysql client, and no server knows it. " +
			"Leave it out, and end each statement with a semicolon")
	}
	return nil
}

// setsGlobal reports whether the SET statement p assigns to a global variable, which all clients of
// the server share.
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

// disable replaces the statement p by "DO 0", which does nothing.
func (p part) disable() {
	p.erase()
	*p[0] = keywords("DO 0")
}

// confineUse rewrites the USE statement p to select the database d, and records the original name
// as an alias of d. It returns an error for a system database, or if the service has already
// selected a database with another name.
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

// confineDatabase handles a CREATE, ALTER or DROP DATABASE statement p. rest holds the tokens of p
// after the word DATABASE. Options such as a collation are applied to d. A statement that has
// nothing to apply becomes a no-op, and a statement that would lose tables or affect another
// database gets an error.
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
	default:
		// Turn the statement into an ALTER DATABASE of d with the same options, such as COLLATE,
		// because the collation decides which keys count as equal.
		d.addAlias(name)
		p[:len(p)-len(options)].erase()
		*p[0] = keywords("ALTER DATABASE " + d.name)
	}
	return nil
}

// confineNames rewrites each name such as shop.orders in the statement p to orders, if shop is the
// name or an alias of the database d. It returns an error if p names any other database, except for
// the server's built-in databases. Only a statement that reads may name the built-in database
// "mysql".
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

// qualifiers returns the index of each token in p that names a database before a dot, as shop does
// in shop.orders. A name before a dot can also be a table, as in orders.id, so the name's position
// in the statement decides. A name that equals the parameter own always counts as a database.
func (p part) qualifiers(own string) (indexes []int) {
	// A clause records what kind of SQL the loop below is reading inside one pair of parentheses.
	type clause struct {
		// listsTables is true inside a list of tables, such as the list after FROM.
		listsTables bool
		// isFunction is true in the arguments of a function such as EXTRACT(YEAR FROM t.created),
		// where FROM is followed by a value and not by a table.
		isFunction bool
	}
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
		case before.Is("."): // after a dot, even a keyword is a name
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

// withOwnLocks returns the SQL of s with the lock name in each call such as GET_LOCK replaced by a
// hash of the database's name and the lock name. All databases of a server share the named locks,
// so parallel runs would otherwise block each other. The new SQL calls DATABASE() rather than
// spelling out the database's name, because it may be part of a routine that is copied to other
// databases.
func withOwnLocks(s script, f flavor) string {
	before, after := "(SHA2(CONCAT(DATABASE(), ':', LOWER(", ")), 256)"
	if f == mariaDB {
		// Leave out LOWER, because MariaDB's lock names are case-sensitive.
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

// endOfArgument returns the comma or closing parenthesis that ends the function argument which
// starts at the index from. It returns nil if the argument does not end.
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
