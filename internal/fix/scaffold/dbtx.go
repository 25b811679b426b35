package scaffold

import (
	"fmt"
	"os"
	"path/filepath"
)

// RenderDBTx returns the files of package dbtx, which carries a transaction in a context.
func RenderDBTx(s Spec) ([]File, error) {
	if s.Driver == "pgx" {
		return render(s, "dbtx.go", "dbtx_pgx.go")
	}
	return render(s, "dbtx.go", "dbtx_sql.go")
}

// addDBTx adds package dbtx beside the generated package. The outbox and the inbox share
// it, so an existing copy is kept.
func (p *Plan) addDBTx() error {
	dir := filepath.Join(filepath.Dir(p.target.Dir), "dbtx")
	files, err := RenderDBTx(p.spec)
	if err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(dir, files[1].Name)); err == nil {
		return nil
	}
	if entries, _ := os.ReadDir(dir); len(entries) > 0 {
		return fmt.Errorf("%s holds another package, or one for another driver: choose another parent directory with -dir", dir)
	}
	for _, f := range files {
		p.Files = append(p.Files, File{Name: filepath.Join(dir, f.Name), Data: f.Data})
	}
	if p.spec.pgx4 {
		return p.requirePgx4Types()
	}
	return nil
}
