package scaffold

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// renderDBTx returns the files of package dbtx, which carries a transaction in a context.
func renderDBTx(s Spec) ([]File, error) {
	if s.Driver == "pgx" {
		return render(s, "dbtx.go", "dbtx_pgx.go")
	}
	return render(s, "dbtx.go", "dbtx_sql.go")
}

// addDBTx adds package dbtx beside the generated package. Other packages may share it, so
// a copy that cannot be replaced is only extended by the declarations that the names need.
func (p *Plan) addDBTx(names []string) error {
	dir := filepath.Join(filepath.Dir(p.target.Dir), "dbtx")
	files, err := renderDBTx(p.spec)
	if err != nil {
		return err
	}
	main := filepath.Join(dir, files[0].Name)
	_, err = os.Stat(filepath.Join(dir, files[1].Name))
	entries, _ := os.ReadDir(dir)
	switch spec := generatedFor.FindStringSubmatch(readText(main)); {
	case len(entries) == 0:
	case err != nil:
		return fmt.Errorf("%s holds another package, or one for another driver: choose another parent directory with -dir", dir)
	case spec == nil: // such a package is whole, and has other internals
		return nil
	case p.complete, !p.replacesDBTx(dir):
		return p.extend(dir, files, names)
	}
	if files, err = p.trimDBTx(dir, files, names); err != nil {
		return err
	}
	for _, f := range files {
		p.Files = append(p.Files, File{Name: filepath.Join(dir, f.Name), Data: f.Data})
	}
	if p.spec.pgx4 {
		return p.requirePgx4Types()
	}
	return nil
}

// replacesDBTx reports whether the package dbtx in dir can be generated anew.
func (p *Plan) replacesDBTx(dir string) bool {
	main, driver := filepath.Join(dir, "dbtx.go"), filepath.Join(dir, "dbtx_sql.go")
	if p.spec.Driver == "pgx" {
		driver = filepath.Join(dir, "dbtx_pgx.go")
	}
	spec := generatedFor.FindStringSubmatch(readText(main))
	if spec == nil || !isMarked(main) || !isMarked(driver) {
		return false
	}
	return spec[1] == p.spec.DB && (spec[2] == p.spec.Driver || spec[2] == "sql") // or else functions would be lost
}

// trimDBTx keeps what the names need, what the package in dir has, what most fixes
// call, and AfterCommit for those who extend fixed code. A fix can add the rest, which needs no other module.
func (p *Plan) trimDBTx(dir string, files []File, names []string) ([]File, error) {
	if p.complete {
		return files, nil
	}
	names = slices.Concat(names, []string{"SQL", "Sqlx", "Gorm", "Pgx", "TxKey", "AfterCommit"})
	declared, _ := declaredIn(dir) // none if the package is new
	for name := range declared {
		names = append(names, strings.TrimPrefix(name, "Unit."))
	}
	return trim(files, names)
}

// generatedFor matches the sentence in which package dbtx names its database and driver.
var generatedFor = regexp.MustCompile(`Generated for -db (postgres|mysql|sqlite) -driver (sql|pgx|sqlx|gorm|bun)\b`)

// A DBTx is the whole of a package dbtx, of which a module may have a part.
type DBTx struct {
	DB           string
	Files        []File
	declarations []Declaration
}

// CompleteDBTx returns the whole of the package dbtx with the given doc comment and imports.
// It returns nil if the comment does not say what the package was generated for.
func CompleteDBTx(doc string, imports []string) (*DBTx, error) {
	match := generatedFor.FindStringSubmatch(doc)
	if match == nil {
		return nil, nil
	}
	files, err := renderDBTx(Spec{DB: match[1], Driver: match[2], pgx4: slices.Contains(imports, pgx4)})
	if err != nil {
		return nil, err
	}
	all, _, err := declarationsIn(files)
	if err != nil {
		return nil, err
	}
	return &DBTx{match[1], files, all}, nil
}

// Missing returns the declarations that the names need, other than those that exist.
// exists is given a method as T.m.
func (d *DBTx) Missing(names []string, exists func(name string) bool) []Declaration {
	return missing(d.declarations, names, exists)
}
