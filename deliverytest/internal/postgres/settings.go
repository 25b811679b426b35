package postgres

import (
	"database/sql"
	"strings"

	"github.com/lib/pq"
)

// readSettings returns the statements that give another database the settings of this one, which
// a copy does not get by itself. Each lacks that database's name, between its two strings.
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
		} else if value == `""` { // the names in a list are quoted already, but SQL has no empty one
			value = "''"
		}
		statements = append(statements, [2]string{"ALTER " + role + "DATABASE ", " SET " + pq.QuoteIdentifier(name) + " = " + value})
	}
	return statements, rows.Err()
}
