package scaffold

import (
	"fmt"
	"path"
	"path/filepath"
)

// addDo adds the function Do to an inbox, with the package dbtx that it needs. The inbox
// is usable without them, so an obstacle is only noted.
func (p *Plan) addDo() error {
	if p.spec.Kind != "inbox" || p.spec.Driver == "bun" {
		return nil
	}
	if err := p.addDBTx(); err != nil {
		p.note(fmt.Sprintf("Do is left out: %v.", err))
		return nil
	}
	p.spec.DBTX = path.Join(path.Dir(p.target.ImportPath), "dbtx")
	files, err := render(p.spec, "do.go", "do_test.go")
	for _, f := range files {
		p.Files = append(p.Files, File{Name: filepath.Join(p.target.Dir, f.Name), Data: f.Data})
	}
	return err
}
