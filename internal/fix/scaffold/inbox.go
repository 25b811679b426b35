package scaffold

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"
)

// addDo adds the function Do to an inbox, with the package dbtx that it needs. The inbox
// is usable without them, so an obstacle is only noted.
func (p *Plan) addDo() error {
	if p.spec.Kind != "inbox" || p.spec.Driver == "bun" {
		return nil
	}
	p.spec.DBTX = path.Join(path.Dir(p.target.ImportPath), "dbtx")
	files, err := render(p.spec, "do.go", "do_test.go")
	if err != nil {
		return err
	}
	// Do is of no use without the function that wraps a pool, and may also be called by hand.
	wrappers := map[string]string{"sql": "SQL", "sqlx": "Sqlx", "gorm": "Gorm", "pgx": "Pgx"}
	names := slices.Concat(p.uses, selections(string(files[0].Data)), []string{wrappers[p.spec.Driver]})
	if p.tests {
		names = append(names, selections(string(files[1].Data))...)
	}
	if err := p.addDBTx(names); err != nil {
		p.note(fmt.Sprintf("Do is left out: %v.", err))
		return nil
	}
	for _, f := range files {
		p.Files = append(p.Files, File{Name: filepath.Join(p.target.Dir, f.Name), Data: f.Data})
	}
	return nil
}

// OldGorm reports whether the code must not refer to gorm.ErrDuplicatedKey.
func (v view) OldGorm() bool { return v.oldGorm }
