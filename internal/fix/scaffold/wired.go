package scaffold

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/mod/semver"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
)

// A ClientName identifies the template that wraps a broker client.
type ClientName string

// The clients that can be wrapped.
const (
	Sarama    ClientName = "sarama"
	KafkaGo   ClientName = "kafkago"
	Franz     ClientName = "franz"
	Confluent ClientName = "confluent"
	AMQP      ClientName = "amqp"
	JetStream ClientName = "jetstream"
	NATS      ClientName = "nats" // the older API of JetStream
	CoreNATS  ClientName = "corenats"
	Redis     ClientName = "redis"
	SQS       ClientName = "sqs"
	SNS       ClientName = "sns"
	PubSub    ClientName = "pubsub"
	Watermill ClientName = "watermill"
	Asynq     ClientName = "asynq"
	Own       ClientName = "own" // any [Method]
)

// KafkaGoPath is the import path of kafka-go, and OldestKafkaGo the first version that the generated code works with.
const KafkaGoPath, OldestKafkaGo = "github.com/segmentio/kafka-go", "v0.4.17"

// SaramaPaths returns the import paths of sarama, the current one first.
func SaramaPaths() []string { return []string{"github.com/IBM/sarama", "github.com/Shopify/sarama"} }

// orderedMessages describes the messages of the client that a relay keeps in order.
func (name ClientName) orderedMessages() string {
	switch name {
	case Sarama, KafkaGo, Franz, Confluent:
		return "the records with one key (or one topic and no key)"
	case AMQP:
		return "the messages of an exchange"
	case JetStream, NATS, CoreNATS:
		return "all messages of a NATS connection"
	case Redis:
		return "the entries of a stream"
	case SQS, SNS:
		return "the messages of a FIFO group"
	case PubSub:
		return "the messages with one ordering key"
	case Watermill:
		return "the messages of a topic"
	case Asynq:
		return "all tasks of a client"
	}
	return "the messages of your publisher"
}

// A Client is a broker client of the module.
type Client struct {
	Name ClientName
	// Path is its import path. Version is "" if go.mod does not list it.
	Path, Version string
	// Method is set for [Own].
	Method Method
}

// Client returns the client with the given import path, at the module's version.
func (t Target) Client(name ClientName, path string) Client {
	c := Client{Name: name, Path: path}
	if r := (&module{file: t.modFile}).requirement(path); r != nil {
		c.Version = r.Mod.Version
	}
	return c
}

// AtLeast reports whether c is not known to be older than version.
func (c Client) AtLeast(version string) bool {
	return c.Version == "" || semver.Compare(c.Version, version) >= 0
}

// sharedFiles returns the files that the template of c needs besides its own.
func (c Client) sharedFiles() []string {
	switch {
	case c.Name == Sarama, c.Name == KafkaGo, c.Name == Franz, c.Name == Confluent:
		return []string{"kafka_failure.go"}
	case c.Name == JetStream, c.Name == NATS:
		return []string{"nats_message.go", "nats_stream.go"}
	case c.Name == CoreNATS:
		return []string{"nats_message.go"}
	case c.Method.Takes(Typed):
		return []string{"methods.go", "value.go"}
	case c.Name == Own:
		return []string{"methods.go"}
	}
	return nil
}

// ExistingDriver returns the driver of the generated outbox in t, or "" if there is none.
func (t Target) ExistingDriver() string {
	p := &Plan{target: t, previous: generatedSource(t.Dir, "outbox")}
	p.keepPrevious()
	return p.spec.Driver
}

// IsWired reports whether t holds a generated outbox that wraps clients.
func (t Target) IsWired() bool {
	return generatedSource(t.Dir, "outbox") != "" && readText(filepath.Join(t.Dir, "routes.go")) != ""
}

// HasWiredEnqueue reports whether t holds a wired outbox that declares Enqueue.
func (t Target) HasWiredEnqueue() bool {
	return t.IsWired() && strings.Contains(generatedSource(t.Dir, "outbox"), "\nfunc Enqueue(")
}

// renderWired returns the files of an outbox behind the given clients. Its relay sends only
// through them, so it needs neither the publishers nor the API of the other one.
func renderWired(s Spec, clients []Client) ([]File, error) {
	if err := s.Check(); err != nil {
		return nil, err
	}
	names := []string{
		"message.go", "context.go", settingsFile, "routes.go", "start.go", "backlog.go",
		"sweep.go", "send.go", "policy.go", "probe.go", "rows.go",
		"outbox.up.sql", "outbox.down.sql", "outbox.upgrade.sql", "db_test.go", "routes_test.go",
	}
	if s.Enqueue {
		names[0] = "outbox.go"
	}
	if s.Async {
		names = append(names, "async.go", "async_test.go")
	}
	for _, c := range clients {
		for _, name := range c.sharedFiles() {
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	files, err := render(s, names...)
	if err != nil {
		return nil, err
	}
	files[0].Name = "outbox.go" // by which a generated package is recognized
	for _, s.client = range clients {
		more, err := render(s, "client_"+string(s.client.Name)+".go")
		if err != nil {
			return nil, err
		}
		if s.client.Name == Own {
			more[0].Name = "client_" + strings.ToLower(s.client.Method.Title) + ".go"
		}
		files = append(files, more...)
	}
	return files, nil
}

// trimWired removes the wrappers that the module does not call, and what only they need.
func (p *Plan) trimWired() (err error) {
	if p.complete {
		return nil
	}
	// The tests cover all parts but the wrappers. Without a wrapper nothing would use the recorder.
	names := append(slices.Clone(p.uses), "recorderOf", "record")
	for _, f := range p.Files {
		if p.tests && strings.HasSuffix(f.Name, "_test.go") {
			names = append(names, identifier.FindAllString(string(f.Data), -1)...)
		}
	}
	p.Files, err = trim(p.Files, names)
	return err
}

var identifier = regexp.MustCompile(`\w+`)

// usesOfDBTx returns the names that the module and the files of p may take from package dbtx.
func (p *Plan) usesOfDBTx() []string {
	names := slices.Clone(p.uses)
	for _, f := range p.Files {
		if isSource(f.Name) || p.tests {
			names = append(names, selections(string(f.Data))...)
		}
	}
	return names
}

// findObsolete lists the generated files of the package being replaced that a wired one does
// not have and could not be compiled with.
func (p *Plan) findObsolete() {
	names := []string{"relay.go", "lanes.go", "store.go", "parked.go", orderedFile, "outbox_test.go", "relay_test.go", "failure_test.go", "client_nats.go"}
	for _, broker := range Brokers() {
		publisher, test := publisherFiles(broker)
		names = append(names, publisher, test)
	}
	for _, name := range names {
		name = filepath.Join(p.target.Dir, name)
		if p.previous != "" && readText(name) != "" && !slices.ContainsFunc(p.Files, func(f File) bool { return f.Name == name }) {
			p.Obsolete = append(p.Obsolete, name)
		}
	}
}

// Wired reports whether the outbox is behind wrapped clients.
func (v view) Wired() bool { return v.DBTX != "" }

// Setting returns the expression for a setting of the relay, given its field in Relay.
// A wired outbox has constants instead.
func (v view) Setting(field string) string {
	switch {
	case !v.Wired():
		return "r." + field
	case field == "RetryDelay":
		return "firstBackoff"
	}
	return phrase.LowerFirst(field)
}

// Client is the client whose file is being rendered.
func (v view) Client() Client { return v.client }

// SeveralDBs reports whether Start must check the kind of its database.
func (v view) SeveralDBs() bool { return v.severalDBs }

// Handle is the type of the program's own database handle.
func (v view) Handle() string {
	return map[string]string{"sql": "*sql.DB", "pgx": "*pgxpool.Pool", "sqlx": "*sqlx.DB", "gorm": "*gorm.DB", "bun": "*bun.DB"}[v.Driver]
}

// A wrapper is the argument of the template "wrap".
type wrapper struct{ Name, Method, Signature string }

// Wrap describes the wrapper of a method that is written as in an interface.
func (view) Wrap(name, method string) wrapper {
	i := strings.IndexByte(method, '(')
	return wrapper{name, method[:i], method[i:]}
}
