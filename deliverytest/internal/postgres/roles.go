package postgres

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"github.com/lib/pq"

	"github.com/deliverylint/deliverylint/deliverytest/internal/statement"
)

// This file keeps what a migration does to roles from outlasting the tests. A role belongs to the whole server.
//
// One that a test creates gets a comment in the same transaction. All tests share it, so creating it again or
// dropping it does nothing, and the last test to end drops it. Each holds a shared lock for as long as it needs roles.
// The settings of any role are limited to the database of the run. Other changes to a role without the comment are refused.

const (
	roleComment = `'deliverytest has created this role, and will drop it'`
	isTestRole  = `shobj_description(oid, 'pg_authid') IS NOT DISTINCT FROM ` + roleComment
	rolesLock   = `(1684368489, 1919904869)`

	role     = `(?:ROLE|USER|GROUP)\s+`
	roleList = identifier + `(?:\s*,\s*` + identifier + `)*`
)

var (
	mayConcernRoles = regexp.MustCompile(`(?i)\b(?:ROLE|USER|GROUP|GRANT|REVOKE)\b`)
	anyName         = regexp.MustCompile(identifier)
	userMapping     = regexp.MustCompile(`(?i)\bUSER MAPPING (?:IF|FOR)\b`)

	createRole = regexp.MustCompile(`(?i)\bCREATE\s+` + role)
	// dropRole also matches what would remove the comment.
	dropRole    = regexp.MustCompile(`(?i)^(?:DROP|COMMENT ON) ` + role)
	dropInBlock = regexp.MustCompile(`(?i)((?:;|--.*\n|\b(?:BEGIN|THEN|ELSE|LOOP)\b)\s*)DROP\s+` + role + `(?:IF\s+EXISTS\s+)?` + roleList)
	setForRole  = regexp.MustCompile(`(?i)\b(ALTER\s+` + role + `(?:%I|` + identifier + `))(\s+(?:RE)?SET\b)`)
	alterRole   = regexp.MustCompile(`(?i)\bALTER ` + role + `(` + identifier + `)(?: IN DATABASE (%I|` + identifier + `))?`)
	// executed matches a change in a string that a block executes, unless it is a static one of ALTER.
	executed  = regexp.MustCompile(`(?i)'\s*(?:DROP ` + role + `|ALTER ` + role + `(?:%[Is]|'))( IN DATABASE)?`)
	ownRole   = regexp.MustCompile(`(?i)\b(?:CURRENT_USER|CURRENT_ROLE|SESSION_USER)\b`)
	grantRole = regexp.MustCompile(`(?i)\b(?:GRANT|REVOKE(?: \w+ OPTION FOR)?) (` + roleList + `) (?:TO|FROM) (` + roleList + `)`)
)

// confineRoles returns sql with other statements in place of those that create or change roles.
func (d *database) confineRoles(sql string) (string, error) {
	if !mayConcernRoles.MatchString(sql) {
		return sql, nil
	}
	var texts []string
	for _, p := range split(sql) {
		texts = append(texts, d.confine(p))
	}
	if confined := strings.Join(texts, ";"); confined != sql {
		return confined, d.server.useRoles()
	}
	return sql, nil
}

func (d *database) confine(p part) string {
	text, verb := p.text, p.verb()
	switch {
	case userMapping.MatchString(p.code):
		return text
	case dropRole.MatchString(p.code):
		return "DO 'BEGIN END'"
	case verb == "DO":
		text = dropInBlock.ReplaceAllString(text, "${1}NULL")
	case verb != "CREATE" && verb != "ALTER" && verb != "GRANT" && verb != "REVOKE":
		return text
	}
	if verb == "DO" || verb == "ALTER" && setForRole.MatchString(p.code) {
		text = setForRole.ReplaceAllString(text, "$1 IN DATABASE "+d.name+"$2")
	}
	code := split(text)[0].code
	if verb == "DO" { // its strings may be executed
		code = statement.OneLine(comment.ReplaceAllString(text, " "))
	}
	changes := d.foreignChanges(code)
	if changes == nil && !createRole.MatchString(code) || verb == "DO" && d.routinesAfter("").mayCommit(p.body()) {
		return text
	}
	if changes == nil || d.server.isTemporary {
		changes = []string{"false"}
	}
	return "DO " + pq.QuoteLiteral(fmt.Sprintf(roleBlock, pq.QuoteLiteral(text), strings.Join(changes, " OR "), verb == "CREATE", pq.QuoteLiteral(d.name)))
}

// foreignChanges returns a condition for each change to a role in code. It holds if no test has created that role.
func (d *database) foreignChanges(code string) (conditions []string) {
	for _, m := range alterRole.FindAllStringSubmatch(code, -1) {
		if m[2] == "" || m[2] != "%I" && nameOf(m[2]) != d.name {
			conditions = append(conditions, hasForeign(m[1]))
		}
	}
	for _, m := range executed.FindAllStringSubmatch(code, -1) { // it may be about any role that the block names
		if m[1] == "" {
			conditions = append(conditions, "EXISTS (SELECT FROM pg_roles WHERE "+isNamed+" AND NOT "+isTestRole+")", fmt.Sprint(ownRole.MatchString(code)))
		}
	}
	for _, m := range grantRole.FindAllStringSubmatch(code, -1) { // a membership ends with either role
		conditions = append(conditions, hasForeign(m[1])+" AND "+hasForeign(m[2]))
	}
	return conditions
}

func hasForeign(list string) string {
	var names []string
	for _, name := range anyName.FindAllString(list, -1) {
		switch strings.ToUpper(name) {
		case "CURRENT_USER", "CURRENT_ROLE", "SESSION_USER":
			names = append(names, name)
		default:
			names = append(names, pq.QuoteLiteral(nameOf(name)))
		}
	}
	return "EXISTS (SELECT FROM pg_roles WHERE rolname IN (" + strings.Join(names, ", ") + ") AND NOT " + isTestRole + ")"
}

// roleBlock is the format of the block that runs a statement. It also takes the condition
// for a refusal, whether the statement only creates a role, and the name of the database.
//
// Others may create roles meanwhile, so a new one counts only if the statement names it, or it is named after the database.
// Setting the comment also locks a role, so that the tests which change it take turns.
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
	isNamed  = `regexp_split_to_array(lower(rolname), '\W+') <@ words`
	markRole = `EXECUTE format('COMMENT ON ROLE %%I IS %%L', found_role, ` + roleComment + `);`
)

// useRoles keeps other tests from dropping roles, until s is closed.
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

// sweepRoles drops the roles that tests have created, unless another test uses any.
// One stays if s may not drop it, or if a database depends on it.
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
