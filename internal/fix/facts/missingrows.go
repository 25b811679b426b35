package facts

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file knows which database calls report a missing row as an error, and with which error variable.

// A rowLibrary is a database library whose error for a missing row is known.
type rowLibrary struct {
	// path is a prefix of the import paths of its packages.
	path       string
	missingRow Sentinel
	// finders are the methods that return missingRow, besides those in [catalog.SingleRowReaders].
	finders []string
}

var rowLibraries = []rowLibrary{
	{path: "database/sql", missingRow: "database/sql.ErrNoRows"},
	{path: "github.com/jmoiron/sqlx", missingRow: "database/sql.ErrNoRows"},
	{path: "github.com/uptrace/bun", missingRow: "database/sql.ErrNoRows", finders: []string{"Scan"}},
	{path: "github.com/jackc/pgx/v4", missingRow: "github.com/jackc/pgx/v4.ErrNoRows"},
	{path: "github.com/jackc/pgx/v5", missingRow: "github.com/jackc/pgx/v5.ErrNoRows"},
	{path: "gorm.io/gorm", missingRow: "gorm.io/gorm.ErrRecordNotFound", finders: []string{"First", "Last", "Take"}},
	{path: "go.mongodb.org/mongo-driver/mongo", missingRow: "go.mongodb.org/mongo-driver/mongo.ErrNoDocuments"},
	{path: "go.mongodb.org/mongo-driver/v2/mongo", missingRow: "go.mongodb.org/mongo-driver/v2/mongo.ErrNoDocuments"},
}

// calleeSymbol returns the qualified name of the function or interface method that n calls,
// such as "(*database/sql.Row).Scan".
func calleeSymbol(n *ir.Node) string {
	return cmp.Or(ir.WithoutTypeArgs(n.Static), "("+n.Iface+")."+n.Method)
}

// libraryOf returns the library that n calls, or nil if it is none of rowLibraries.
func (p *Program) libraryOf(n *ir.Node) *rowLibrary {
	if !n.IsCall() {
		return nil
	}
	symbol := strings.TrimLeft(calleeSymbol(n), "(*")
	if entry := cmp.Or(n.Entry, p.prog.Calls.Resolve(n).Entry); entry != nil {
		symbol = entry.Symbol.Package
	}
	for i := range rowLibraries {
		if strings.HasPrefix(symbol, rowLibraries[i].path) {
			return &rowLibraries[i]
		}
	}
	return nil
}

// mayFindNoRow reports whether n may report a missing row as an error. library is the result of libraryOf.
func mayFindNoRow(n *ir.Node, library *rowLibrary) bool {
	symbol := calleeSymbol(n)
	switch {
	case catalog.SingleRowReaders.Has(symbol):
		return true
	case library != nil:
		return slices.Contains(library.finders, symbol[strings.LastIndexByte(symbol, '.')+1:])
	case n.KeyAccess != nil: // a store such as Redis returns an error for a missing key, but a map does not
		return n.KeyAccess.Op == ir.KeyGet && !n.KeyAccess.Memory
	}
	// An operation without SQL text may report a missing row even for an update or a delete.
	return n.HasEffect(func(e *ir.Effect) bool {
		return e.Statement == nil && (e.Kind == catalog.Read || e.Op == catalog.Update || e.Op == catalog.Delete)
	})
}
