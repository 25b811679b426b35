package scaffold

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// A MigrationTool determines the name and format of a migration file.
type MigrationTool string

const (
	goose         MigrationTool = "goose"
	golangMigrate MigrationTool = "golang-migrate"
	dbmate        MigrationTool = "dbmate"
	flyway        MigrationTool = "flyway"
	noTool        MigrationTool = "none"
	// The remaining tools are only detected.
	sqlMigrate MigrationTool = "sql-migrate"
	tern       MigrationTool = "tern"
	// pairedFiles end in _up.sql and _down.sql.
	pairedFiles MigrationTool = "paired SQL"
	// plainFiles are numbered files that a script or the database's image runs.
	plainFiles MigrationTool = "plain SQL"
)

// MigrationTools returns the values of the -migrations flag.
func MigrationTools() []string {
	return []string{string(goose), string(golangMigrate), string(dbmate), string(flyway), string(noTool)}
}

var (
	versionPrefix    = regexp.MustCompile(`^(?:V(\d+(?:[._]\d+)*)__|(\d+)[_.-])`)
	digits           = regexp.MustCompile(`\d+`)
	gooseMarker      = regexp.MustCompile(`(?i)--\s*\+goose up`)
	downMarker       = regexp.MustCompile(`(?im)^--\W*(\w+\W+)?(down|undo|rollback|changeset)\b`)
	dbmateMarker     = regexp.MustCompile(`--\s*migrate:up`)
	sqlMigrateMarker = regexp.MustCompile(`(?i)--\s*\+migrate up`)
)

const ternMarker = "---- create above / drop below ----"

// dialectMarker matches SQL that only one of the databases accepts.
var dialectMarker = map[string]*regexp.Regexp{
	"postgres": regexp.MustCompile(`(?i)\b(jsonb|timestamptz|bigserial|bytea|gen_random_uuid|create extension)\b`),
	"mysql":    regexp.MustCompile(`(?i)\b(auto_increment|engine\s*=\s*innodb)\b`),
	"sqlite":   regexp.MustCompile(`(?i)\bautoincrement\b`),
}

// A history is a directory of migrations.
type history struct {
	dir  string
	tool MigrationTool // empty if unknown
	// latest is the highest version, as it is spelled in the file name.
	latest string
	// names lists the names of the migrations.
	names []string
	// sql is the text of all migrations, without their rows of data.
	sql string
}

// readHistory reads the migrations in dir, which need not exist.
func readHistory(dir string) history {
	h := history{dir: dir}
	var sql strings.Builder
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		match := versionPrefix.FindStringSubmatch(e.Name())
		if match == nil {
			continue
		}
		if version := match[1] + match[2]; slices.Compare(versionParts(version), versionParts(h.latest)) > 0 {
			h.latest = version
		}
		text := sqltext.WithoutRows(readText(filepath.Join(dir, e.Name())))
		sql.WriteString(text + "\n")
		h.names = append(h.names, e.Name())
		h.tool = cmp.Or(h.tool, toolOf(e.Name(), text, h.names))
	}
	h.sql = sql.String()
	return h
}

// toolOf returns the tool of a file whose name starts with a version, or "". The names are those
// of the files up to it, in order.
func toolOf(name, text string, names []string) MigrationTool {
	switch {
	case gooseMarker.MatchString(text):
		return goose
	case dbmateMarker.MatchString(text):
		return dbmate
	case sqlMigrateMarker.MatchString(text) && !strings.HasSuffix(name, ".up.sql"):
		return sqlMigrate
	case strings.Contains(text, ternMarker):
		return tern
	case strings.HasSuffix(name, ".up.sql"):
		return golangMigrate
	case strings.HasSuffix(name, "_up.sql") && slices.Contains(names, strings.TrimSuffix(name, "up.sql")+"down.sql"):
		return pairedFiles
	case name[0] == 'V':
		return flyway
	}
	return ""
}

func versionParts(version string) []int64 {
	var parts []int64
	for _, text := range digits.FindAllString(version, -1) {
		n, _ := strconv.ParseInt(text, 10, 64) // saturates
		parts = append(parts, n)
	}
	return parts
}

// nextVersion returns a version after latest in the same style: the current time for a
// timestamp, and otherwise the next number.
func nextVersion(latest string, now time.Time) string {
	const layout = "20060102150405"
	if latest == "" {
		return "00001"
	}
	if t, err := time.Parse(layout, latest); err == nil {
		return max(now.UTC().Format(layout), t.Add(time.Second).Format(layout))
	}
	prefix, parts := strings.TrimRight(latest, "0123456789"), versionParts(latest)
	return fmt.Sprintf("%s%0*d", prefix, len(latest)-len(prefix), uint64(parts[len(parts)-1])+1)
}

// files returns the next migration of h.
func (h history) files(title, up, down string, now time.Time) []File {
	version := nextVersion(h.latest, now)
	base := filepath.Join(h.dir, version+"_"+title)
	switch h.tool {
	case goose:
		return []File{{base + ".sql", []byte("-- +goose Up\n" + up + "\n-- +goose Down\n" + down)}}
	case dbmate:
		return []File{{base + ".sql", []byte("-- migrate:up\n" + up + "\n-- migrate:down\n" + down)}}
	case sqlMigrate:
		return []File{{base + ".sql", []byte("-- +migrate Up\n" + up + "\n-- +migrate Down\n" + down)}}
	case tern:
		return []File{{base + ".sql", []byte(up + "\n" + ternMarker + "\n\n" + down)}}
	case pairedFiles:
		return []File{{base + "_up.sql", []byte(up)}, {base + "_down.sql", []byte(down)}}
	case plainFiles: // every file of the directory may be run, so there is no down migration
		return []File{{base + ".sql", []byte(up)}}
	case flyway:
		return []File{{filepath.Join(h.dir, "V"+version+"__"+title+".sql"), []byte(up)}}
	}
	return []File{{base + ".up.sql", []byte(up)}, {base + ".down.sql", []byte(down)}}
}

// checksumStep continues the step for a new migration of h, if its tool rejects files that it has not recorded.
func (h history) checksumStep() string {
	if readText(filepath.Join(h.dir, "atlas.sum")) == "" {
		return ""
	}
	return "\n      First run atlas migrate hash, and add the change to your schema if Atlas derives migrations from one."
}

// defines reports whether a CREATE or ALTER statement for the table matches pattern.
func (h history) defines(table, pattern string) bool {
	return definition(table, pattern).MatchString(h.sql)
}

// definition returns an expression for the CREATE and ALTER statements for the table that match pattern.
func definition(table, pattern string) *regexp.Regexp {
	const statement = `(?i)(create|alter)\s+table\s+(if\s+(not\s+)?exists\s+)?(\S+\.)?["\x60]?`
	return regexp.MustCompile(statement + table + `["\x60]?[\s(][^;]*` + pattern)
}

// hasDownMigrations reports whether h has the marks of a tool that is not known, which plain SQL would not satisfy.
func (h history) hasDownMigrations() bool { return downMarker.MatchString(h.sql) }

// findHistory returns the directory to add a migration to. Its tool is empty if there is none.
func (p *Plan) findHistory(o Options) (history, error) {
	if o.MigrationsDir != "" {
		h := readHistory(o.MigrationsDir)
		if h.tool = cmp.Or(o.Migrations, h.tool); h.tool == "" {
			return h, fmt.Errorf("scaffold: cannot tell the migration tool of %s: name it with -migrations", h.dir)
		}
		return h, nil
	}
	var found history
	var dirs []string
	for _, dir := range p.module.sqlDirs {
		if h := readHistory(dir); h.tool != "" && (o.Migrations == "" || o.Migrations == h.tool) {
			found, dirs = h, append(dirs, dir)
		}
	}
	if len(dirs) == 0 && o.Migrations == "" {
		for _, dir := range p.module.sqlDirs {
			if h := readHistory(dir); h.defines(`\w+`, "") && !h.hasDownMigrations() {
				h.tool = plainFiles
				found, dirs = h, append(dirs, dir)
			}
		}
	}
	switch {
	case len(dirs) == 1:
		return found, nil
	case o.Migrations != "":
		return history{}, errors.New("scaffold: cannot tell where the migration belongs: name the directory with -migrations-dir")
	case len(dirs) > 1:
		p.note(fmt.Sprintf("No migration is added: choose %s with -migrations-dir.", list(dirs)))
	}
	return history{}, nil
}

// addMigration adds the migration that creates or upgrades the table, unless the
// module has it already.
func (p *Plan) addMigration(o Options) error {
	if o.Migrations == noTool {
		return nil
	}
	h, err := p.findHistory(o)
	if err != nil || h.tool == "" {
		return err
	}
	if marker := dialectMarker[p.spec.DB]; p.guessedDB && (marker == nil || !marker.MatchString(h.sql)) {
		p.note("No migration is added: confirm the database with -db.")
		return nil
	}
	table, anyVersion, current := p.spec.Table(), outboxColumns, `parked_at`
	if p.spec.Kind == "inbox" {
		anyVersion, current = inboxColumns, `varbinary`
	}
	switch ours := h.defines(table, anyVersion); {
	case ours && p.spec.hasUpgrade() && !h.defines(table, current):
		return p.renderMigration(h, "upgrade", "upgrade", "downgrade", o.Now)
	case ours:
		p.migration, p.keepsTable = "the migrations in "+h.dir, p.previous != ""
	case h.defines(table, ""):
		p.note(fmt.Sprintf("No migration is added: %s defines a different table named %s. Rename the table in the generated files.", h.dir, table))
	case p.isUpgrade(): // the table was created by other means; noteUpgrade names the SQL
	case p.previous != "" && o.Migrations == "" && o.MigrationsDir == "":
		p.note(fmt.Sprintf("No migration is added: the package exists, but %s does not create its table. If there is no table yet, pass -migrations-dir.", h.dir))
	default:
		return p.renderMigration(h, "create", "up", "down", o.Now)
	}
	return nil
}

var createdTable = regexp.MustCompile(`CREATE TABLE IF NOT EXISTS (\w+)`)

// restrict returns a migration with the statements that keep its tables private. Supabase serves
// a new table to anyone with the project's public key.
func (h history) restrict(up string) string {
	if !strings.HasSuffix(filepath.ToSlash(h.dir), "/supabase/migrations") {
		return up
	}
	for _, match := range createdTable.FindAllStringSubmatch(up, -1) {
		up += "\nREVOKE ALL ON " + match[1] + " FROM anon, authenticated;\n"
	}
	return up
}

// renderMigration adds a migration made of the templates <kind>.<up>.sql and <kind>.<down>.sql.
func (p *Plan) renderMigration(h history, verb, up, down string, now time.Time) error {
	kind := p.spec.Kind
	sql, err := render(p.spec, kind+"."+up+".sql", kind+"."+down+".sql")
	if err != nil {
		return err
	}
	files := h.files(verb+"_"+kind, h.restrict(string(sql[0].Data)), string(sql[1].Data), now)
	p.Files, p.migration = append(p.Files, files...), fmt.Sprintf("%s (%s)", files[0].Name, h.tool)
	p.checksum = h.checksumStep()
	p.listers = slices.DeleteFunc(slices.Clone(p.module.scripts), func(script string) bool {
		text := readText(script)
		return !slices.ContainsFunc(h.names, func(name string) bool { return strings.Contains(text, name) })
	})
	return nil
}
