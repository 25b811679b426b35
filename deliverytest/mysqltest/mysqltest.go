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
// A service has one database. Any name that the service uses in CREATE DATABASE, in USE or when it
// connects stands for the database of the run. Statements about users and privileges do nothing,
// and statements that would change the whole server get an error.
//
// If DELIVERYTEST_MYSQL holds a DSN, the tests use that server. The user in the DSN needs these
// privileges:
//
//	GRANT ALL ON `deliverytest\_%`.* TO USER;
//	GRANT PROCESS ON *.* TO USER; -- to see which session waits for a lock
//
// Otherwise each test binary starts a temporary server with the installed mysqld or mariadbd.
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
