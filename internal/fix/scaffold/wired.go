package scaffold

import (
	"slices"
	"strings"

	"golang.org/x/mod/semver"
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
	NATS      ClientName = "nats"
	SQS       ClientName = "sqs"
	SNS       ClientName = "sns"
	PubSub    ClientName = "pubsub"
	Watermill ClientName = "watermill"
	Asynq     ClientName = "asynq"
)

// A Client is a broker client of the module.
type Client struct {
	Name ClientName
	// Path is its import path. Version is "" if go.mod does not list it.
	Path, Version string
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

// ExistingDriver returns the driver of the generated outbox in t, or "" if there is none.
func (t Target) ExistingDriver() string {
	p := &Plan{target: t, previous: generatedSource(t.Dir, "outbox")}
	p.keepPrevious()
	return p.spec.Driver
}

// renderWired returns the files that put an outbox behind the given clients.
func renderWired(s Spec, clients []Client) ([]File, error) {
	if len(clients) == 0 {
		return nil, nil
	}
	files, err := render(s, "context.go", "async.go", "routes.go", "start.go", "async_test.go", "routes_test.go")
	if err != nil {
		return nil, err
	}
	for _, s.client = range clients {
		more, err := render(s, "client_"+string(s.client.Name)+".go")
		if err != nil {
			return nil, err
		}
		files = append(files, more...)
	}
	return files, nil
}

// KeepExisting removes the files that exist from p if they belong to a current generated
// package, so that wiring can add to one that its owner has edited.
func (p *Plan) KeepExisting() {
	if p.previous != "" && !p.isUpgrade() {
		p.Files = slices.DeleteFunc(p.Files, func(f File) bool { return readText(f.Name) != "" })
	}
}

// Client is the client whose file is being rendered.
func (v view) Client() Client { return v.client }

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
