package postgres

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/lib/pq"

	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
)

// This file keeps a migration's changes to roles from outlasting the tests. Dropping the run's
// database would not undo them, because a role belongs to the whole server.
//
//   - A role that a test creates is marked with a comment, in the same transaction.
//   - All tests share the marked roles, so creating a role again or dropping a role does nothing.
//   - Each test holds a shared advisory lock while it needs roles. The last test to end drops the
//     marked roles.
//   - ALTER ROLE ... SET is limited to the database of the run.
//   - Any other change to a role without the mark gets an error.

const (
	// roleComment is the SQL literal for the comment that marks a role as created by a test.
	roleComment = `'deliverytest has created this role, and will drop it'`
	// isTestRole is an SQL condition on a row of pg_roles. It holds if a test has created the role.
	isTestRole = `shobj_description(oid, 'pg_authid') IS NOT DISTINCT FROM ` + roleComment
	// rolesLock is the argument list that identifies the advisory lock which a test holds while it
	// uses roles.
	rolesLock = `(1684368489, 1919904869)`
)

// mayConcernRoles matches all SQL that can create or change a role, and much other SQL. SQL that
// does not match skips the slower search for statements about roles.
var mayConcernRoles = regexp.MustCompile(`(?i)\b(?:ROLE|USER|GROUP|GRANT|REVOKE)\b`)

// confineRoles returns sql with each statement that creates, changes or drops a role replaced by a
// statement whose effect cannot outlast the tests. If it replaces any statement, it also takes the
// lock that keeps other tests from dropping roles.
func (d *database) confineRoles(sql string) (string, error) {
	if !mayConcernRoles.MatchString(sql) {
		return sql, nil
	}
	var texts []string
	for _, s := range sqlscan.Postgres(sql).Statements() {
		texts = append(texts, d.confine(s))
	}
	if confined := strings.Join(texts, ";"); confined != sql {
		return confined, d.server.useRoles()
	}
	return sql, nil
}

// confine returns the text that the server gets in place of one statement. A statement that creates
// or changes a role is wrapped in [roleBlock], which marks new roles for later removal, and a
// statement that drops a role does nothing.
func (d *database) confine(statement sqlscan.Tokens) string {
	code := statement.WithoutBlanks()
	verb := verbOf(code)
	switch {
	case startsRoleStatement(code, "DROP"),
		code.At(0).Is("COMMENT") && startsRoleStatement(code[1:], "ON"): // COMMENT ON ROLE would overwrite the comment that marks a test's role
		return "DO 'BEGIN END'"
	case !slices.Contains([]string{"DO", "CREATE", "ALTER", "GRANT", "REVOKE"}, verb):
		return statement.String()
	}
	isBlock := verb == "DO"
	text := d.limitRoleStatements(statement, isBlock)
	code = codeOf(text)
	if isBlock {
		if d.routinesAfter(nil).mayCommit(bodyOf(code)) { // leave a DO block that commits unwrapped, since COMMIT would fail inside roleBlock
			return text
		}
		code = withCodeOfStrings(code)
	}
	changes := d.foreignChanges(code)
	if changes == nil && !createsRole(code) {
		return text
	}
	if changes == nil || d.server.isTemporary {
		changes = []string{"false"}
	}
	block := fmt.Sprintf(roleBlock,
		pq.QuoteLiteral(text), strings.Join(changes, " OR "), verb == "CREATE", pq.QuoteLiteral(d.name))
	return "DO " + pq.QuoteLiteral(block)
}

// foreignChanges returns an SQL condition for each change to a role in code. A condition holds if
// the changed role is foreign, which means that no test has created it.
func (d *database) foreignChanges(code sqlscan.Tokens) (conditions []string) {
	for i, t := range code {
		rest := code[i:]
		switch {
		case startsRoleStatement(rest, "ALTER") && rest.At(2).Name() != "":
			isLimited := rest.At(3).Is("IN") && rest.At(4).Is("DATABASE") &&
				(nameOf(rest.At(5)) == d.name || rest.At(5).Is("%") && rest.At(6).Is("I"))
			if !isLimited {
				conditions = append(conditions, hasForeign(rest[2:3]))
			}
		case t.Is(stringEdge) && changesComputedRole(rest[1:]): // the role is computed at run time, so check each role that the block names
			const namesForeignRole = "EXISTS (SELECT FROM pg_roles WHERE " + isNamed + " AND NOT " + isTestRole + ")"
			conditions = append(conditions, namesForeignRole, fmt.Sprint(code.Has(ownRole...)))
		case t.Is("GRANT", "REVOKE"):
			if roles, members := membership(rest); members != nil { // allowed if either side is a test role, whose drop ends the membership
				conditions = append(conditions, hasForeign(roles)+" AND "+hasForeign(members))
			}
		}
	}
	return conditions
}

// hasForeign returns an SQL condition that holds if any of the named roles exists, and no test has
// created it.
func hasForeign(roles sqlscan.Tokens) string {
	var names []string
	for _, role := range roles {
		if role.Is(ownRole...) {
			names = append(names, role.Text)
		} else {
			names = append(names, pq.QuoteLiteral(nameOf(role)))
		}
	}
	return "EXISTS (SELECT FROM pg_roles WHERE rolname IN (" + strings.Join(names, ", ") + ") AND NOT " + isTestRole + ")"
}

// roleBlock is the format of a PL/pgSQL block that runs a statement about roles, and marks each
// role that the statement creates with [roleComment], so that the role is dropped after the tests.
// The format's arguments are:
//
//   - the statement, as an SQL literal;
//   - an SQL condition under which the block raises an error instead;
//   - whether the statement only creates a role, so that the block may ignore an existing role;
//   - the name of the run's database, as an SQL literal.
//
// Other clients may create roles at the same time. So a new role is marked only if the statement
// names the role, or the role's name contains the database's name. The block first marks the named
// test roles again, which locks them, so that tests which change the same role take turns.
const roleBlock = `
	DECLARE
		script text := %[1]s;
		words text[] := regexp_split_to_array(lower(script), '\W+');
		known oid[];
		found_role name;
	BEGIN
		IF %[2]s THEN
			RAISE 'deliverytest: a role that the tests have not created may not be changed, since it belongs to the whole server';
		END IF;
		FOR attempt IN 1..10 LOOP BEGIN
			known := array(SELECT oid FROM pg_roles);
			FOR found_role IN SELECT rolname FROM pg_roles WHERE ` + isNamed + ` AND ` + isTestRole + ` ORDER BY 1 LOOP
				BEGIN ` + markRole + ` EXCEPTION WHEN insufficient_privilege THEN NULL; END;
			END LOOP;
			EXECUTE script;
			FOR found_role IN SELECT rolname FROM pg_roles WHERE oid <> ALL (known) AND (` + isNamed + ` OR strpos(rolname, %[4]s) > 0) LOOP
				` + markRole + `
			END LOOP;
			RETURN;
		EXCEPTION
			WHEN unique_violation THEN IF attempt = 10 THEN RAISE; END IF;
			WHEN duplicate_object THEN IF %[3]t THEN RETURN; END IF; RAISE;
		END; END LOOP;
	END`

const (
	// isNamed is an SQL condition on a row of pg_roles, for use inside [roleBlock]. It holds if
	// each word of the role's name occurs in the statement that the block runs.
	isNamed = `regexp_split_to_array(lower(rolname), '\W+') <@ words`
	// markRole is the PL/pgSQL statement inside [roleBlock] that marks the role found_role as
	// created by a test.
	markRole = `EXECUTE format('COMMENT ON ROLE %%I IS %%L', found_role, ` + roleComment + `);`
)

// useRoles takes the shared lock that keeps other tests from dropping the roles that tests have
// created. The lock is held until s is closed.
func (s *server) useRoles() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.usesRoles {
		return nil
	}
	_, err := s.presence.ExecContext(context.Background(), "SELECT pg_advisory_lock_shared"+rolesLock)
	s.usesRoles = err == nil
	return err
}

// sweepRoles releases this test's lock on roles, and drops all roles that tests have created,
// unless another test still holds the lock. A role stays if the test's user may not drop it, or if
// a database depends on it.
func (s *server) sweepRoles() error {
	_, err := s.presence.ExecContext(context.Background(), `SELECT pg_advisory_unlock_all(); DO $$
		DECLARE found_role name;
		BEGIN
			FOR found_role IN SELECT rolname FROM pg_roles WHERE `+isTestRole+` LOOP
				EXIT WHEN NOT pg_try_advisory_xact_lock`+rolesLock+`;
				BEGIN EXECUTE format('DROP ROLE %I', found_role); EXCEPTION WHEN OTHERS THEN NULL; END;
			END LOOP;
		END $$`)
	return err
}
