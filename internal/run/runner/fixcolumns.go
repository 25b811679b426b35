package runner

import (
	"path/filepath"
	"time"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
)

// addMigrations adds the migrations for the columns and keys that the fixes of plan need.
func addMigrations(plan *fix.Plan) error {
	var list []scaffold.Alteration
	title := "add_version_columns"
	for _, f := range plan.Fixed {
		if c := f.Fixes[0].Column; c != nil {
			list = append(list, scaffold.Alteration{Dir: filepath.Dir(f.Pos.Filename), Table: c.Table, Up: c.Add(), Down: c.Drop()})
		}
		if k := f.Fixes[0].Key; k != nil {
			list = append(list, scaffold.Alteration{Dir: filepath.Dir(f.Pos.Filename), Table: k.Table, Up: k.Add(), Down: k.Drop()})
			title = "guard_message_writes"
		}
	}
	files, err := scaffold.AlterMigrations(title, list, time.Now())
	for _, file := range files {
		plan.New[file.Name] = file.Data
	}
	return err
}
