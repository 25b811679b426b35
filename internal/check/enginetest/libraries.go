package enginetest

// libraries maps import paths to the declarations that test programs may use.
var libraries = map[string]string{
	"context": `package context
type Context interface {
	Done() <-chan struct{}
	Err() error
	Value(key any) any
}
func Background() Context
func WithValue(parent Context, key, value any) Context`,

	"entgo.io/ent/dialect": `package dialect
type Driver interface{ Dialect() string }`,

	"time": `package time
type Time struct{ wall uint64 }
type Duration int64
func Now() Time
func (Time) After(u Time) bool
func (Time) Unix() int64
func (Time) UnixMilli() int64
func (Time) Equal(u Time) bool
func (Time) AddDate(years, months, days int) Time
func Sleep(d Duration)
func Tick(d Duration) <-chan Time`,

	"database/sql": `package sql
type (
	DB     struct{}
	Tx     struct{}
	Row    struct{}
	Rows   struct{}
	Result interface{ RowsAffected() (int64, error) }
)
type TxOptions struct{ Isolation int }
const LevelReadCommitted, LevelSerializable = 2, 6
var ErrNoRows error
func (*DB) BeginTx(ctx any, opts *TxOptions) (*Tx, error)
func (*DB) Begin() (*Tx, error)
func (*DB) Exec(query string, args ...any) (Result, error)
func (*DB) Query(query string, args ...any) (*Rows, error)
func (*DB) QueryRow(query string, args ...any) *Row
type Stmt struct{}
func (*DB) Prepare(query string) (*Stmt, error)
func (*Stmt) Exec(args ...any) (Result, error)
func (*Tx) Exec(query string, args ...any) (Result, error)
func (*Tx) Query(query string, args ...any) (*Rows, error)
func (*Tx) QueryRow(query string, args ...any) *Row
func (*Tx) Commit() error
func (*Tx) Rollback() error
func (*Row) Scan(dest ...any) error
func (*Rows) Next() bool
func (*Rows) Close() error
func (*Rows) Scan(dest ...any) error`,

	"github.com/streadway/amqp": `package amqp
type (
	Channel    struct{}
	Table      map[string]any
	Publishing struct{ Body []byte; ReplyTo string }
	Delivery   struct {
		MessageId string
		ReplyTo   string
		Body      []byte
	}
)
func (*Channel) Publish(exchange, key string, mandatory, immediate bool, msg Publishing) error
func (*Channel) Consume(queue, consumer string, autoAck, exclusive, noLocal, noWait bool, args Table) (<-chan Delivery, error)
func (*Channel) QueueDeclare(name string, durable, autoDelete, exclusive, noWait bool, args Table) (struct{ Name string }, error)
func (*Channel) ExchangeDeclare(name, kind string, durable, autoDelete, internal, noWait bool, args Table) error
func (*Channel) QueueBind(name, key, exchange string, noWait bool, args Table) error
func (Delivery) Ack(multiple bool) error
func (Delivery) Nack(multiple, requeue bool) error`,
}

// EntClient declares the API that ent generates for an entity P, and the variables
// client and ctx.
const EntClient = `
type (
	config struct{ driver dialect.Driver }
	Client struct{ config; P *PClient }
	Tx struct{ config; P *PClient }
	P struct{ config; Status, Version string }
	PClient struct{ config }
	PCreate struct{ config }
	PUpsertOne struct{ create *PCreate }
	PUpdateOne struct{ config }
	PDeleteOne struct{}
	PQuery struct{ config }
	predicate func()
)
var client, ctx = new(Client), context.Background()
func (*Client) Tx(context.Context) (*Tx, error)
func (*Tx) Client() *Client
func (*Tx) Commit() error
func (*Tx) Rollback() error
func (*P) Update() *PUpdateOne
func (*PClient) Create() *PCreate
func (*PClient) DeleteOneID(string) *PDeleteOne
func (*PClient) Get(context.Context, string) (*P, error)
func (*PClient) Query() *PQuery
func (*PClient) UpdateOneID(string) *PUpdateOne
func (*PCreate) SetID(string) *PCreate
func (*PCreate) SetStatus(string) *PCreate
func (*PCreate) OnConflictColumns(...string) *PUpsertOne
func (*PCreate) Save(context.Context) (*P, error)
func (*PUpsertOne) DoNothing() *PUpsertOne
func (*PUpsertOne) UpdateNewValues() *PUpsertOne
func (*PUpsertOne) Exec(context.Context) error
func (*PUpdateOne) SetStatus(string) *PUpdateOne
func (*PUpdateOne) SetVersion(string) *PUpdateOne
func (*PUpdateOne) AddTotal(int) *PUpdateOne
func (*PUpdateOne) Where(...predicate) *PUpdateOne
func (*PUpdateOne) Exec(context.Context) error
func (*PDeleteOne) Exec(context.Context) error
func (*PQuery) ForUpdate() *PQuery
func (*PQuery) Where(...predicate) *PQuery
func (*PQuery) Only(context.Context) (*P, error)
func ID(string) predicate
func StatusEQ(string) predicate
func VersionLT(string) predicate
`
