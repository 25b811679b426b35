package proof_test

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/deliverylint/deliverylint/test/servers"
)

// This file has the servers and the schemas, which the library and the private harness share.

// A lab has the servers of one test.
type lab struct {
	postgres, amqp string
	// Only the variants of the examples use MongoDB.
	mongo       string
	mongoClient *mongo.Client
}

// newLab starts PostgreSQL and RabbitMQ, and names them to the library in the environment.
// So only one parallel test at the top level may call it, which is TestGenerated.
func newLab(t *testing.T) *lab {
	t.Helper()
	l := &lab{postgres: servers.Postgres(t, "max_connections=1000"), amqp: servers.RabbitMQ(t)}
	if l.postgres == "" || l.amqp == "" {
		t.Skip("a server is missing")
	}
	os.Setenv("DELIVERYTEST_POSTGRES", l.postgres)
	os.Setenv("DELIVERYTEST_RABBITMQ", l.amqp)
	return l
}

// nameMySQL starts that server, and names it as [newLab] does the others.
func nameMySQL(t *testing.T) {
	t.Helper()
	address := servers.MySQL(t)
	if address == "" {
		t.Skip("no MySQL")
	}
	os.Setenv("DELIVERYTEST_MYSQL", "root@tcp("+address+")/")
}

// subjects are those of the stream EVENTS.
var subjects = []string{"orders.>", "outbox.>", "told.>", deadLetterTopic}

// readFiles returns the texts of the files in dir that match the patterns, in that order.
func readFiles(t *testing.T, dir string, patterns ...string) (texts []string) {
	t.Helper()
	for _, pattern := range patterns {
		names, err := fs.Glob(os.DirFS(dir), pattern)
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range names {
			text, err := os.ReadFile(filepath.Join(dir, name))
			if err != nil {
				t.Fatal(err)
			}
			texts = append(texts, string(text))
		}
	}
	return texts
}

// servicesSchema returns the SQL for a repaired copy of the services or the examples. Their wrong forms run on it too.
func servicesSchema(t *testing.T, dir string) []string {
	return readFiles(t, dir, "services/schema.sql", "inbox/*.up.sql", "services/*/migrations/*.sql", "outbox/*.up.sql", "examples/schema.sql")
}

// servicesRows returns the SQL that inserts what the given number of messages are about.
func servicesRows(entities int) string {
	text := `INSERT INTO shipments VALUES ('e0', '', -1); INSERT INTO meters VALUES ('e0', -1, '2000-01-01Z');
		INSERT INTO bookings VALUES ('e0', 's-1'); INSERT INTO tickets VALUES ('e0', 's-1');`
	for i := range entities {
		text += fmt.Sprintf(`INSERT INTO orders VALUES ('%[1]s', 'new'); INSERT INTO accounts VALUES ('%[1]s', 0);
			INSERT INTO credits VALUES ('m%[2]d', FALSE);`, entity(i), i)
	}
	return text
}

// migrateJobs creates the tables of River.
func migrateJobs(url string) error {
	ctx := context.Background()
	pool, err := pgxpool.New(ctx, url)
	if err != nil {
		return err
	}
	defer pool.Close()
	m, err := rivermigrate.New(riverpgxv5.New(pool), nil)
	if err == nil {
		_, err = m.Migrate(ctx, rivermigrate.DirectionUp, nil)
	}
	return err
}
