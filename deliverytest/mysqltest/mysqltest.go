// Package mysqltest lets the tests of [deliverytest] run on MySQL or MariaDB.
//
// Name [Database] in the service:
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
// A service has one database. Whichever name it gives that in CREATE DATABASE, in USE or as it connects stands for the run's.
// Statements about users and their rights do nothing, and those that would change the whole server get an error.
//
// If DELIVERYTEST_MYSQL holds a DSN, the tests use that server. Its user needs these rights:
//
//	GRANT ALL ON `deliverytest\_%`.* TO USER;
//	GRANT PROCESS ON *.* TO USER; -- to see which session waits for a lock
//
// Otherwise each test program starts a temporary server, from mysqld or mariadbd.
//
// [deliverytest]: https://pkg.go.dev/github.com/deliverylint/deliverylint/deliverytest
package mysqltest

import (
	"database/sql"
	"os"

	"github.com/go-sql-driver/mysql"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// Database is the value for the field Database of a Service. Do not call it.
func Database() *op.Database {
	p := &op.Database{Backend: op.Backend{Port: 3306}, URL: urlOf, Connect: connectForSetup}
	op.OnServer(p, open, func(s *server) (op.Server, error) { return s.create("") }, (*server).close)
	if config, err := parse(os.Getenv(variable)); err == nil {
		p.Password = config.Passwd
	}
	return p
}

func urlOf(client op.Client, addr string) string {
	user, name := "nobody", ""
	if x, ok := client.(*proxy); ok {
		user, name = x.user, x.name
	}
	return user + ":unused@tcp(" + addr + ")/" + name + "?parseTime=true" // some configurations require a password
}

func connectForSetup(url string) (*sql.DB, error) {
	config, err := mysql.ParseDSN(url + "&multiStatements=true")
	if err != nil {
		return nil, err
	}
	return connect(config)
}

func connect(config *mysql.Config) (*sql.DB, error) {
	connector, err := mysql.NewConnector(config)
	if err != nil {
		return nil, err
	}
	return sql.OpenDB(connector), nil
}
