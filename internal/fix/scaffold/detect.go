package scaffold

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/semver"
)

// A signature maps the values of a flag to the packages that indicate them. A package
// that ends in "/..." includes those below it.
type signature map[string][]string

var (
	dbSignature = signature{
		"postgres": {
			"github.com/jackc/pgx/...", "github.com/lib/pq", "gorm.io/driver/postgres", "github.com/uptrace/bun/dialect/pgdialect",
			"github.com/go-pg/pg/...",
		},
		"mysql": {"github.com/go-sql-driver/mysql", "gorm.io/driver/mysql"},
		"sqlite": {
			"modernc.org/sqlite", "github.com/mattn/go-sqlite3", "github.com/glebarez/sqlite", "github.com/glebarez/go-sqlite",
			"gorm.io/driver/sqlite", "github.com/uptrace/bun/dialect/sqlitedialect",
		},
	}
	driverSignature = signature{
		"sql":  {"database/sql", "github.com/jackc/pgx/v5/stdlib"},
		"pgx":  {pgx5, pgx5 + "/pgxpool", pgx4 + "/pgxpool"},
		"sqlx": {"github.com/jmoiron/sqlx"},
		"gorm": {"gorm.io/gorm"},
		"bun":  {"github.com/uptrace/bun"},
	}
	brokerSignature = signature{
		"kafka":     {"github.com/twmb/franz-go/..."},
		"kafka-go":  {kafkaGoPath},
		"sarama":    saramaPaths(),
		"nats":      {"github.com/nats-io/nats.go/..."},
		"amqp":      {"github.com/rabbitmq/amqp091-go"},
		"watermill": {"github.com/ThreeDotsLabs/watermill/..."},
		"custom": {
			"github.com/confluentinc/confluent-kafka-go/...", "github.com/streadway/amqp", "github.com/wagslane/go-rabbitmq",
			"github.com/aws/aws-sdk-go-v2/service/sqs", "github.com/aws/aws-sdk-go-v2/service/sns",
			"github.com/aws/aws-sdk-go/service/sqs", "github.com/aws/aws-sdk-go/service/sns",
			"cloud.google.com/go/pubsub/...", "gocloud.dev/pubsub", "github.com/Azure/azure-sdk-for-go/sdk/messaging/...",
			"github.com/hibiken/asynq", "github.com/nsqio/go-nsq", "github.com/apache/pulsar-client-go/...",
			"github.com/eclipse/paho.mqtt.golang", "github.com/nats-io/stan.go",
		},
	}
)

// oldestClient has the oldest client version that each publisher is known to work with.
// amqp091-go 1.7 compiles but can miss a confirmation.
var oldestClient = map[string]string{"kafka": "v1.15.0", "kafka-go": "v0.4.17", "nats": "v1.31.0", "amqp": "v1.8.1"}

// evidence maps flag values to a package of the module that indicates them.
type evidence map[string]string

func (e evidence) String() string {
	var parts []string
	for _, value := range slices.Sorted(maps.Keys(e)) {
		parts = append(parts, fmt.Sprintf("%s (%s)", value, e[value]))
	}
	return list(parts)
}

func (sig signature) match(paths []string) evidence {
	found := evidence{}
	for value, patterns := range sig {
		for _, pattern := range patterns {
			root, tree := strings.CutSuffix(pattern, "/...")
			if i := slices.IndexFunc(paths, func(p string) bool { return p == root || tree && within(p, root) }); i >= 0 {
				found[value] = paths[i]
				break
			}
		}
	}
	return found
}

// find matches the module's imports or, if none matches, its direct requirements.
func (m *module) find(sig signature) evidence {
	if found := sig.match(slices.Sorted(maps.Keys(m.imports))); len(found) > 0 {
		return found
	}
	var required []string
	for _, r := range m.file.Require {
		if !r.Indirect {
			required = append(required, r.Mod.Path)
		}
	}
	return sig.match(required)
}

// detect fills in the fields of the spec that no flag has set.
func (p *Plan) detect(guess bool) error {
	s, m := &p.spec, p.module
	p.keepPrevious()
	dbs := m.find(dbSignature)
	if len(dbs) == 0 { // another module may import the driver
		dbs = maps.Clone(m.opened)
	}
	maps.DeleteFunc(dbs, func(db, _ string) bool { return !slices.Contains(databases(s.Driver), db) })
	p.guessedDB = s.DB == "" && len(dbs) != 1
	if s.DB == "" && len(dbs) == 0 && s.Driver != "pgx" {
		if file := m.sendsQuestionMarks(); file != "" { // PostgreSQL would reject them
			if !guess {
				return fmt.Errorf("scaffold: the SQL in %s has ? placeholders, which suggest mysql or sqlite: choose one with -db", file)
			}
			s.DB = "mysql"
		}
	}
	p.choose(&s.DB, "-db", dbs, "postgres")
	drivers := m.find(driverSignature)
	maps.DeleteFunc(drivers, func(driver, _ string) bool { return !slices.Contains(databases(driver), s.DB) })
	if len(drivers) > 1 && drivers["sql"] != "database/sql" {
		delete(drivers, "sql") // pgx's adapter also serves sqlx, bun and migration tools
	}
	p.choose(&s.Driver, "-driver", drivers, "sql")
	s.pgx4 = s.Driver == "pgx" && p.usesPgx4()
	s.oldGorm = s.Driver == "gorm" && !p.target.Client("gorm.io/gorm").AtLeast("v1.25.0")
	s.testDriver = m.sqlDriver(*s)
	if s.Kind == "inbox" {
		return nil
	}
	return p.detectBroker()
}

// keepPrevious takes the settings of a package that is being regenerated, so that its
// API does not depend on what the module has come to import.
func (p *Plan) keepPrevious() {
	if p.previous == "" {
		return
	}
	db, driver := "sqlite", "sql"
	switch queries := p.previous + readText(filepath.Join(p.target.Dir, "store.go")); {
	case strings.Contains(queries, "UTC_TIMESTAMP"):
		db = "mysql"
	case strings.Contains(queries, "now() - $"):
		db = "postgres"
	}
	imported := driverSignature.match(importsOf(strings.ReplaceAll(p.previous, pgx4, pgx5)))
	for _, d := range Drivers() {
		if d != "sql" && imported[d] != "" {
			driver = d
		}
	}
	p.spec.DB, p.spec.Driver = cmp.Or(p.spec.DB, db), cmp.Or(p.spec.Driver, driver)
}

func (p *Plan) detectBroker() error {
	clients, generated := p.module.find(brokerSignature), evidence{}
	for _, broker := range Brokers() {
		if name, _ := publisherFiles(broker); readText(filepath.Join(p.target.Dir, name)) != "" {
			generated[broker] = name
		}
		r := p.module.requirement(clients[broker])
		if r != nil && semver.Compare(r.Mod.Version, oldestClient[broker]) < 0 {
			clients["custom"] = fmt.Sprintf("%s is older than %s", r.Mod.Path, oldestClient[broker])
			delete(clients, broker)
		}
	}
	if p.replacesCore() { // it sends through the module's own publishers
		p.spec.Broker = cmp.Or(p.spec.Broker, "custom")
	}
	p.spec.wasCustom = p.needsOrdered() || generated["custom"] != ""
	if len(generated) > 0 {
		clients = generated
	} else if b := p.spec.Broker; b != "" && b != "custom" && len(clients) > 0 && clients[b] == "" {
		p.note(fmt.Sprintf("-broker %s needs a client that the module does not use; consider -broker %s.", b, clients))
	}
	if len(generated) == 0 && p.previous != "" && onlyKafkaOrCustom(clients) { // the user has replaced the package's publisher
		p.spec.Broker = cmp.Or(p.spec.Broker, "custom")
	}
	if p.spec.Broker == "" && len(clients) > 1 {
		return fmt.Errorf("scaffold: the module suggests %s: choose one with -broker", clients)
	}
	p.choose(&p.spec.Broker, "-broker", clients, "")
	for _, broker := range slices.Sorted(maps.Keys(generated)) {
		if broker != p.spec.Broker {
			p.note(fmt.Sprintf("%s is not regenerated: delete it and its test, or run again with -broker %s.", generated[broker], broker))
		}
	}
	p.spec.client = p.publisherClient()
	return nil
}

// onlyKafkaOrCustom reports whether the only client is one for which a package may have had a publisher of the user's.
func onlyKafkaOrCustom(clients evidence) bool {
	return len(clients) == 1 && cmp.Or(clients["kafka-go"], clients["sarama"], clients["custom"]) != ""
}

// publisherClient returns the client of the publisher, if its code depends on the client's path or version.
func (p *Plan) publisherClient() Client {
	switch p.spec.Broker {
	case "kafka-go":
		return p.target.Client(kafkaGoPath)
	case "sarama":
		// The existing publisher comes first, because the module passes it types of that path.
		name, _ := publisherFiles("sarama")
		paths := signature{"sarama": saramaPaths()}
		existing := paths.match(importsOf(readText(filepath.Join(p.target.Dir, name))))
		return p.target.Client(cmp.Or(existing["sarama"], p.module.find(paths)["sarama"], saramaPaths()[0]))
	}
	return Client{}
}

// choose sets an empty value to the only candidate, or else to the flag's default.
// Ambiguity is not an error, because commands that rely on the default must keep working.
func (p *Plan) choose(value *string, flag string, candidates evidence, fallback string) {
	switch {
	case *value != "":
	case len(candidates) == 1:
		*value = slices.Collect(maps.Keys(candidates))[0]
		p.note(fmt.Sprintf("Detected %s %s.", flag, candidates))
	case len(candidates) > 1:
		*value = fallback
		p.note(fmt.Sprintf("Warning: the module suggests %s: choose one with %s. Using the default, %s.", candidates, flag, fallback))
	case fallback != "":
		*value = fallback
		p.note(fmt.Sprintf("Using the default %s %s; the module suggests no other supported value.", flag, fallback))
	}
}

// An sqlDriver is a database/sql driver that the generated tests can connect with.
type sqlDriver struct {
	// Path is the import path and Name the registered name.
	Path, Name string
	// Options are appended to the name of a SQLite file.
	Options string
}

// sqlDrivers returns the possible drivers for s. The first is the default.
func sqlDrivers(s Spec) []sqlDriver {
	const pure, cgo = "?_pragma=busy_timeout(10000)&_pragma=journal_mode(wal)", "?_busy_timeout=10000&_journal_mode=wal"
	switch {
	case s.DB == "postgres":
		return []sqlDriver{
			{"github.com/jackc/pgx/v5/stdlib", "pgx", ""}, {"github.com/lib/pq", "postgres", ""},
			{"github.com/jackc/pgx/v4/stdlib", "pgx", ""}, {"github.com/uptrace/bun/driver/pgdriver", "pg", ""},
		}
	case s.DB == "mysql":
		return []sqlDriver{{"github.com/go-sql-driver/mysql", "mysql", ""}}
	case s.Driver == "gorm":
		return []sqlDriver{{"github.com/glebarez/sqlite", "sqlite", pure}, {"gorm.io/driver/sqlite", "sqlite3", cgo}}
	}
	return []sqlDriver{
		{"modernc.org/sqlite", "sqlite", pure}, {"github.com/mattn/go-sqlite3", "sqlite3", cgo}, {"github.com/glebarez/go-sqlite", "sqlite", pure},
	}
}

// sqlDriver returns a driver that the module already has, or the zero value. Adding
// the latest version of another could raise the module's go line.
func (m *module) sqlDriver(s Spec) sqlDriver {
	var required sqlDriver
	for _, d := range sqlDrivers(s) {
		if m.imports[d.Path] {
			return d
		}
		if r := m.requirement(d.Path); r != nil && r.Mod.Path == strings.TrimSuffix(d.Path, "/stdlib") {
			required = cmp.Or(required, d)
		}
	}
	return required
}

// Databases returns the sorted names of the databases whose drivers a module imports.
// imports reports whether the module imports a package whose path starts with prefix.
func Databases(imports func(prefix string) bool) []string {
	isImported := func(pattern string) bool { return imports(strings.TrimSuffix(pattern, "/...")) }
	return slices.DeleteFunc(slices.Sorted(maps.Keys(dbSignature)), func(db string) bool { return !slices.ContainsFunc(dbSignature[db], isImported) })
}
