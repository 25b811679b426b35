package enginetest

// onDemand is like libraries, for the packages that few tests use.
var onDemand = map[string]string{
	"reflect": `package reflect
type Value struct{}
func ValueOf(any) Value
func (Value) Call([]Value) []Value`,

	"go.uber.org/dig": `package dig
type Option interface{}
func As(...any) Option
func Provide(constructor any, options ...Option) error`,

	"example.com/acme/sqljobs": `package sqljobs
import "database/sql"
type Job struct{ ID string }
var DB *sql.DB
func Register(kind string, run func(*Job) error)`,

	"example.com/acme/memjobs": `package memjobs
type Job struct{ ID string }
func Register(kind string, run func(*Job) error)`,

	"entgo.io/ent/dialect/sql/schema": `package schema
type Column struct {
	Name    string
	Unique  bool
	Default any
}
type Index struct {
	Unique  bool
	Columns []*Column
}
type Table struct {
	Name                string
	Columns, PrimaryKey []*Column
	Indexes             []*Index
}`,
}
