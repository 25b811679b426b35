package store

import (
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/know/migration"
)

// Schema returns the tables defined by the repository's migrations and by the DDL
// strings in its code.
func (m *Model) Schema() *migration.Schema { return m.schema() }

func (m *Model) readSchema() *migration.Schema {
	git := &textfile.GitFilter{Modules: m.moduleDirs(), Keep: m.prog.Catalog.SchemaPaths()}
	schema := migration.New(m.prog.Files, m.workTrees(), m.prog.DDL, git)
	schema.Scope = m.prog.Scope
	return schema
}
