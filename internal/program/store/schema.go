package store

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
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
	switch {
	case m.UsesOnlySQLite():
		schema.Naming = sqltext.SQLiteNaming
	case catalog.RequiresOnlyMySQL(m.goModFiles()):
		schema.Naming = sqltext.MySQLNaming
	}
	return schema
}

// A Resolution says which tables of the migrations a table of the code may be.
type Resolution struct {
	// Definition is the table that it stands for, or nil if that is not certain or not fully known.
	Definition *sqltext.Table
	// Altered takes the place of Definition if the migrations change that table, but do not create it.
	Altered *sqltext.Table
	// Possible holds all that it may be, even if they are only partly known. What one of them has,
	// such as a trigger, forbids an edit.
	Possible []*sqltext.Table
	// IsMentioned reports whether it is likely to be one of those, or the migrations could not be read at all.
	IsMentioned bool
}

// Resolve matches a table with the migrations. The caller must not modify the result.
func (m *Model) Resolve(id ir.TableID) Resolution {
	id.Name.Schema = "" // the migrations are read without regard to it
	return memo.Get(&m.resolutions, id, func(id ir.TableID) (r Resolution) {
		var names []string
		r.IsMentioned = m.prog.Files.IsSealed
		for _, t := range m.Schema().All() {
			if sameness := id.Compare(ir.TableNamed(t.Name)); sameness != ir.OtherTable {
				r.Possible, names = append(r.Possible, t), append(names, t.Name)
				r.IsMentioned = r.IsMentioned || sameness >= ir.LikelySame
			}
		}
		i := id.Pick(names)
		switch {
		case i < 0:
			return r
		case id.MustBe(ir.TableNamed(names[i])):
			r.Possible = r.Possible[i : i+1]
		case id.Name.By == ir.ByModel && hasPrefixedTwin(r.Possible[i], r.Possible): // the ORM may be set up to use either
			return r
		}
		r.Definition, r.Altered, r.IsMentioned = m.Schema().Table(names[i]), m.Schema().Altered(names[i]), true
		return r
	})
}

// hasPrefixedTwin reports whether one of the tables has the name of t after a prefix, and all of its columns.
func hasPrefixedTwin(t *sqltext.Table, tables []*sqltext.Table) bool {
	return slices.ContainsFunc(tables, func(other *sqltext.Table) bool {
		isMissing := func(column string) bool { return !slices.Contains(other.Columns, column) }
		return other != t && strings.HasSuffix(other.Name, t.Name) && !slices.ContainsFunc(t.Columns, isMissing)
	})
}

// Definition returns the table of the migrations that id names, or nil if that is only guessed, or the table
// is not fully known.
func (m *Model) Definition(id ir.TableID) *sqltext.Table {
	if !id.IsMapped() {
		return nil
	}
	return m.Resolve(id).Definition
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
	case id.IsMapped():
	case e.Entity != nil && e.Entity.Table != "":
		id = ir.TableNamed(e.Entity.Table)
	default: // nothing but the type of the rows is known
		id = ir.TableLike(e.Table)
	}
	r := m.Resolve(id)
	return r.Definition, r.IsMentioned
}
