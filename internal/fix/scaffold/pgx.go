package scaffold

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"

	"github.com/deliverylint/deliverylint/internal/base/atomicfile"
	"github.com/deliverylint/deliverylint/internal/base/goflags"
)

// The import paths of the supported versions of pgx.
const (
	pgx4 = "github.com/jackc/pgx/v4"
	pgx5 = "github.com/jackc/pgx/v5"
)

// PGX4 reports whether the driver is version 4 of pgx.
func (v view) PGX4() bool { return v.pgx4 }

// PGXPath is the import path of pgx.
func (v view) PGXPath() string {
	if v.pgx4 {
		return pgx4
	}
	return pgx5
}

// usesPgx4 reports whether the package being replaced uses pgx v4, or else whether all pgx
// pools of the module do.
func (p *Plan) usesPgx4() bool {
	if previous := importsOf(p.previous); slices.Contains(previous, pgx4) || slices.Contains(previous, pgx5) {
		return slices.Contains(previous, pgx4)
	}
	return p.module.imports[pgx4+"/pgxpool"] && !p.module.imports[pgx5+"/pgxpool"]
}

// requirePgx4Types lists in go.mod the module that declares the result types of pgx v4, at
// the version already in use. Before go 1.17, go.mod omits such indirect dependencies, and
// the go command refuses to import them.
func (p *Plan) requirePgx4Types() error {
	const path = "github.com/jackc/pgconn"
	if p.module.requirement(path) != nil {
		return nil
	}
	name := filepath.Join(p.target.Root, "go.mod")
	old := []byte(readText(name))
	file, err := modfile.Parse(name, old, nil)
	if err != nil {
		return err
	}
	// In a workspace or under -mod=mod, the go command would add checksums to the user's files.
	cmd := exec.Command("go", "list", "-mod=readonly", "-m", "-f", "{{.Version}}", path)
	cmd.Dir, cmd.Env = p.target.Root, append(goflags.Clean(os.Environ()), "GOWORK=off")
	version, err := cmd.Output()
	if err != nil {
		return fmt.Errorf("%s: add a requirement for %s, whose version go list cannot find: %w", name, path, err)
	}
	file.AddNewRequire(path, strings.TrimSpace(string(version)), false)
	file.SortBlocks()
	p.module.file = file
	p.Edits = append(p.Edits, atomicfile.File{Name: name, Old: old, Data: modfile.Format(file.Syntax)})
	return nil
}
