// Package mysqltest lets the tests of [deliverytest] run on MySQL or MariaDB.
//
// Set the field Database of the service to [Database]:
//
//	deliverytest.Service[Event]{
//		Database: mysqltest.Database,
//		Setup:    deliverytest.Migrate("migrations"),
//		Start: func(p *deliverytest.Process) (deliverytest.Handler[Event], error) {
//			db, err := sql.Open("mysql", p.URL())
//			...
//		},
//	}
//
// The URL of a process is then a DSN of go-sql-driver/mysql, to which you can append "&name=value":
//
//	USER:PASSWORD@tcp(127.0.0.1:PORT)/NAME?parseTime=true
//
// The connection pool that Setup gets accepts several statements in one call.
//
// # Statements
//
// A service has one database. Any name that the service uses in CREATE DATABASE, in USE or when it
// connects stands for the database of the run. The test does not replace that name inside a string.
//
// Statements about users and privileges do nothing. Statements that would affect another database
// or the whole server get an error, but the test cannot check a statement that PREPARE runs. XA
// transactions and MariaDB's sequences get an error too. Scheduled events that Setup creates are
// not copied to the database of a run.
//
// # Faults
//
// A failed statement leaves its transaction open, as it does in MySQL itself. Once a transaction
// has locked rows, each further write, CALL or locking read that could wait also gets the fault
// "deadlock". That fault returns the error 1213, and rolls back the transaction.
//
// # The server
//
// If DELIVERYTEST_MYSQL holds a DSN, the tests use that server. The user in the DSN needs these
// privileges:
//
//	GRANT ALL ON `deliverytest\_%`.* TO USER;
//	GRANT PROCESS ON *.* TO USER; -- to see which session waits for a lock
//
// The server must not require TLS. No other client should poll information_schema.innodb_trx there,
// or a race can time out.
//
// If the variable is not set, each test binary starts a temporary server with the installed mysqld
// or mariadbd. That does not work on Windows. The temporary server uses utf8mb4 and UTC, and knows
// the named time zones of your machine. It keeps no binary log, so it also accepts a stored
// function that is not DETERMINISTIC.
//
// [deliverytest]: https://pkg.go.dev/github.com/deliverylint/deliverylint/deliverytest
package mysqltest

import (
	"database/sql"
	"os"

	"github.com/go-sql-driver/mysql"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// Database makes a test run on MySQL or MariaDB. Assign the function itself to the field Database
// of a deliverytest.Service; do not call it.
func Database() *op.Database {
	p := &op.Database{Backend: op.Backend{Port: 3306}, URL: urlOf, Connect: connectForSetup}
	op.OnServer(p, open, func(s *server) (op.Server, error) { return s.create("") }, (*server).close)
	if config, err := parse(os.Getenv(variable)); err == nil {
		p.Password = config.Passwd
	}
	return p
}

// urlOf returns the DSN with which go-sql-driver/mysql connects to a proxy that listens at addr.
// client is that proxy. If client is nil, the DSN names no database.
func urlOf(client op.Client, addr string) string {
	user, name := "nobody", ""
	if x, ok := client.(*proxy); ok {
		user, name = x.user, x.name
	}
	return user + ":unused@tcp(" + addr + ")/" + name + "?parseTime=true" // some programs reject a DSN without a password
}

// connectForSetup returns the connection pool that the test's Setup function gets for a DSN from
// [urlOf]. The pool allows several statements in one request, as migration files need.
func connectForSetup(url string) (*sql.DB, error) {
	config, err := mysql.ParseDSN(url + "&multiStatements=true")
	if err != nil {
		return nil, err
	}
	return connect(config)
}

// connect returns a connection pool for config. It does not dial the server yet.
func connect(config *mysql.Config) (*sql.DB, error) {
	connector, err := mysql.NewConnector(config)
	if err != nil {
		return nil, err
	}
	return sql.OpenDB(connector), nil
}
