package load

import (
	"go/ast"
	"slices"
	"strings"
	"testing"
)

const withLibrary = `
-- go.mod --
module example.com/m
go 1.24
require example.com/lib v0.0.0
replace example.com/lib => ./lib
-- a.go --
package a

import "example.com/lib"

func Save() { lib.Save() }
-- lib/go.mod --
module example.com/lib
go 1.24
-- lib/lib.go --
package lib

import (
	"database/sql"
	"example.com/lib/log"
)

// Save saves.
func Save() { log.Print(); sql.Open("", "") }
-- lib/log/log.go --
package log

func Print() {}
`

func TestBodies(t *testing.T) {
	var asked []string
	res := mustLoad(t, withLibrary, Config{Bodies: func(path string, imports []string, sources [][]byte) bool {
		asked = append(asked, path+" "+strings.Join(imports, " "))
		return strings.Contains(string(sources[0]), "sql.Open")
	}})
	wantClean(t, res)
	wantStrings(t, "asked", asked, "example.com/lib database/sql example.com/lib/log", "example.com/lib/log ")
	wantStrings(t, "packages", ids(res), "example.com/lib", "example.com/m")
	lib := res.Packages[0]
	if lib.Main || lib.Target || lib.Module != "example.com/lib" || lib.Info == nil {
		t.Errorf("lib: %+v", lib)
	}
	decls := lib.Files[0].Decls
	if save := decls[len(decls)-1].(*ast.FuncDecl); len(save.Body.List) != 2 || save.Doc != nil {
		t.Errorf("Save has %d statements and the comment %v, want 2 and none", len(save.Body.List), save.Doc)
	}
}

func TestCandidate(t *testing.T) {
	res := mustLoad(t, withLibrary, Config{
		Candidate: func(path string, imports []string) bool {
			return !slices.Contains(imports, "database/sql")
		},
		Bodies: func(path string, _ []string, _ [][]byte) bool {
			t.Errorf("asked for %s", path)
			return true
		},
	})
	wantStrings(t, "packages", ids(res), "example.com/m")
}

const withSharedLibrary = `
-- go.mod --
module example.com/shop/orders
go 1.24
require example.com/shop/events v0.0.0
require example.com/others/tools v0.0.0
replace example.com/shop/events => ./events
replace example.com/others/tools => ./tools
-- a.go --
package orders

import (
	"example.com/others/tools"
	"example.com/shop/events/broker"
)

func Save() { broker.Save(); tools.Save() }
-- events/go.mod --
module example.com/shop/events
go 1.24
-- events/stream/stream.go --
package stream

type Stream interface{ Subscribe() }
-- events/log/log.go --
package log

func Print() {}
-- events/stream/names/names.go --
package names

func Name() string { return "" }
-- events/broker/broker.go --
package broker

import (
	"database/sql"
	"example.com/shop/events/stream"
)

func Save() stream.Stream { sql.Open("", ""); return nil }
-- tools/go.mod --
module example.com/others/tools
go 1.24
-- tools/tools.go --
package tools

import (
	"database/sql"
	"example.com/others/tools/kinds"
)

func Save() kinds.Kind { sql.Open("", ""); return 0 }
-- tools/kinds/kinds.go --
package kinds

type Kind int
`

// TestSharedLibrary: what a shared library's package for a broker imports is read too, if it
// has the same owner as the main module.
func TestSharedLibrary(t *testing.T) {
	res := mustLoad(t, withSharedLibrary, Config{
		Candidate: func(path string, imports []string) bool { return slices.Contains(imports, "database/sql") },
		Bodies:    func(string, []string, [][]byte) bool { return true },
	})
	wantClean(t, res)
	wantStrings(t, "packages", ids(res), "example.com/others/tools", "example.com/shop/events/stream", "example.com/shop/events/broker", "example.com/shop/orders")
}
