package store

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/migration"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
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

// PossibleTables returns the tables of the migrations that a table may be, even if they are only partly
// known. What one of them has, such as a trigger, forbids an edit. The caller must not modify the result.
func (m *Model) PossibleTables(id ir.TableID) []*sqltext.Table {
	return memo.Get(&m.possibleTables, id, func(id ir.TableID) []*sqltext.Table {
		all := m.Schema().All()
		if i := slices.IndexFunc(all, func(t *sqltext.Table) bool { return isNamed(t, id) }); i >= 0 {
			return []*sqltext.Table{all[i]}
		}
		return slices.DeleteFunc(all, func(t *sqltext.Table) bool { return !id.MayBe(ir.TableNamed(t.Name)) })
	})
}

// isNamed reports whether id names t. The migrations are read without regard to the schema of a table.
func isNamed(t *sqltext.Table, id ir.TableID) bool {
	id.Name.Schema = ""
	return id.MustBe(ir.TableNamed(t.Name))
}

// names reports whether id is certain to name t. A model names its plural, or its singular if there is no other candidate.
func (m *Model) names(id ir.TableID, t *sqltext.Table) bool {
	isSingular := id.Name.By == ir.ByModel && heuristic.Normalize(t.Name) == heuristic.Normalize(id.Name.Text)
	return isNamed(t, id) || isSingular && len(m.PossibleTables(id)) == 1
}

// Definition returns the table of the migrations that id names, or nil if that is not certain, or the table
// is not fully known.
func (m *Model) Definition(id ir.TableID) *sqltext.Table {
	switch id.Name.By {
	case ir.ByConstant:
		return m.Schema().Table(id.Name.Text)
	case ir.ByModel:
		if possible := m.PossibleTables(id); len(possible) == 1 && m.names(id, possible[0]) {
			return m.Schema().Table(possible[0].Name)
		}
	}
	return nil
}

// TableOf returns the table of the migrations that e uses, or nil if that is not fully known.
func (m *Model) TableOf(e *ir.Effect) *sqltext.Table {
	t, _ := m.tableOf(e)
	return t
}

// tableOf is like [Model.TableOf], but also reports whether the migrations seem to mention the table.
func (m *Model) tableOf(e *ir.Effect) (t *sqltext.Table, found bool) {
	id := e.TableID()
	switch {
	case e.Statement != nil:
		id = ir.TableNamed(e.Table)
	case id.Name.By == ir.ByConstant, id.Name.By == ir.ByModel:
	case e.Entity != nil && e.Entity.Table != "":
		id = ir.TableNamed(e.Entity.Table)
	default: // nothing but the type of the rows is known
		return m.Schema().Of(e.Table)
	}
	isLikely := func(t *sqltext.Table) bool { return id.IsLikely(ir.TableNamed(t.Name)) }
	return m.Definition(id), slices.ContainsFunc(m.PossibleTables(id), isLikely)
}
