package store

import (
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/migration"
)

// A Model describes the tables and queues that a program uses. Each part is
// computed on first use. A Model is safe for concurrent use.
type Model struct {
	prog *ir.Program

	moduleDirs         func() []string
	schema             func() *migration.Schema
	resolutions        memo.Map[ir.TableID, Resolution]
	queues             func() queueConfig
	libraryQueues      func() queueConfig
	repository         func() Repository
	indexedCollections func() []string
	foundRows          func() bool
	// makesTables reports whether an ORM creates tables from struct tags.
	makesTables func() bool
}

// NewModel returns the model of prog.
func NewModel(prog *ir.Program) *Model {
	p := &Model{prog: prog}
	p.moduleDirs = sync.OnceValue(p.findModuleDirs)
	p.schema = sync.OnceValue(p.readSchema)
	p.repository = sync.OnceValue(p.readRepository)
	p.queues = sync.OnceValue(func() queueConfig { return p.readQueues(false) })
	p.libraryQueues = sync.OnceValue(func() queueConfig { return p.readQueues(true) })
	p.indexedCollections = sync.OnceValue(p.findIndexedCollections)
	p.makesTables = sync.OnceValue(func() bool { return p.hasCallNamed(catalog.MigrateFromTags) })
	p.foundRows = sync.OnceValue(p.findFoundRows)
	return p
}
