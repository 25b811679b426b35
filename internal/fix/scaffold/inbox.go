package scaffold

import (
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"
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

const (
	// inboxColumns matches the columns of a generated inbox's table.
	inboxColumns = `consumer\b[^;]*message_id[^;]*processed_at`
	// spareInboxTable is its name in a module that has a table inbox of its own.
	spareInboxTable = "consumer_inbox"
)

// InboxTable returns the name of the table of an inbox.
func (s Spec) InboxTable() string { return cmp.Or(s.inboxTable, "inbox") }

// chooseInboxTable avoids the name of a table of the module. An existing package keeps its table.
func (p *Plan) chooseInboxTable() {
	hasOtherInbox := func(dir string) bool {
		h := readHistory(dir)
		return h.defines("inbox", "") && !h.defines("inbox", inboxColumns)
	}
	switch {
	case p.spec.Kind != "inbox":
	case strings.Contains(p.previous, spareInboxTable):
		p.spec.inboxTable = spareInboxTable
	case p.previous == "" && slices.ContainsFunc(p.module.sqlDirs, hasOtherInbox):
		p.spec.inboxTable = spareInboxTable
		p.note("The table is named " + spareInboxTable + ", because the module has a different table named inbox.")
	}
}
