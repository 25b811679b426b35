package delivery

import (
	"os"
	"regexp"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/mysqltest"
)

// This file lets the invented services, which are written for PostgreSQL, run on MySQL and MariaDB.

type dialect string

const (
	postgreSQL dialect = ""
	mySQL      dialect = "MySQL"
	mariaDB    dialect = "MariaDB"
)

const dialectVariable = "DELIVERY_DIALECT"

// spoken is the dialect of the case that this program runs.
var spoken = dialect(os.Getenv(dialectVariable))

func (d dialect) database() deliverytest.Database {
	if d == postgreSQL {
		return nil
	}
	return mysqltest.Database
}

func (d dialect) pick(forPostgreSQL, forOthers string) string {
	if d == postgreSQL {
		return forPostgreSQL
	}
	return forOthers
}

var (
	toMySQL = strings.NewReplacer(
		" text", " varchar(255)", "::text", "", " timestamptz", " datetime(6)", "now()", "now(6)",
		" bigserial", " bigint AUTO_INCREMENT", " serial", " int AUTO_INCREMENT UNIQUE", " uuid DEFAULT gen_random_uuid()", " char(36) DEFAULT (uuid())",
		"DROP CONSTRAINT inbox_pkey", "DROP PRIMARY KEY", " DEFERRABLE INITIALLY DEFERRED", "",
		"SELECT FROM", "SELECT 1 FROM", "interval '", "INTERVAL ", " minutes'", " MINUTE",
	)
	insertUnlessThere = regexp.MustCompile(`INSERT (.*) ON CONFLICT DO NOTHING`)
	placeholder       = regexp.MustCompile(`\$\d`)
)

func (d dialect) translate(sql string) string {
	return d.pick(sql, insertUnlessThere.ReplaceAllString(toMySQL.Replace(sql), "INSERT IGNORE $1"))
}

// bind also translates numbered placeholders, and puts the arguments in their order.
func (d dialect) bind(sql string, args []any) (_ string, bound []any) {
	if d == postgreSQL {
		return sql, args
	}
	sql = placeholder.ReplaceAllStringFunc(d.translate(sql), func(number string) string {
		n, _ := strconv.Atoi(number[1:])
		bound = append(bound, args[n-1])
		return "?"
	})
	return sql, bound
}
