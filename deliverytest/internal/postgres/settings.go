package postgres

import (
	"database/sql"
	"strings"

	"github.com/lib/pq"
)

// readSettings returns the ALTER statements that give another database the settings of the database
// db, which CREATE DATABASE ... TEMPLATE does not copy. Each statement comes in two parts, and the
// other database's name belongs between the parts.
func readSettings(db *sql.DB) (statements [][2]string, err error) {
	rows, err := db.Query(`
		SELECT CASE WHEN setrole = 0 THEN '' ELSE 'ROLE ' || setrole::regrole || ' IN ' END, unnest(setconfig)
		FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase WHERE datname = current_database()`)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var role, setting string
		if err := rows.Scan(&role, &setting); err != nil {
			return nil, err
		}
		name, value, _ := strings.Cut(setting, "=")
		isList := name == "search_path" || name == "temp_tablespaces" || strings.HasSuffix(name, "_preload_libraries")
		if !isList {
			value = pq.QuoteLiteral(value)
		} else if value == `""` { // list values come quoted, but an empty list comes as "", which SQL rejects
			value = "''"
		}
		statements = append(statements, [2]string{"ALTER " + role + "DATABASE ", " SET " + pq.QuoteIdentifier(name) + " = " + value})
	}
	return statements, rows.Err()
}
