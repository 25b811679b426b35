package plan

import (
	"cmp"
	"go/ast"
	"go/constant"
	"go/types"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/example"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds out what package example needs to know about the service of a finding.

// exampleOf returns the steps that show an example for the clients of f, or say that none fits.
func exampleOf(pkg *edit.Package, f *finding.Finding) []finding.PlanStep {
	if pkg == nil {
		return nil
	}
	service := serviceOf(pkg, f)
	if f.Rule == rulename.PublishOutsideTx {
		service.Outbox, service.OutboxDriver = outboxOf(pkg)
	}
	return slicex.Map(example.For(f, service), func(part example.Part) finding.PlanStep {
		step := finding.PlanStep{Text: part.Text, Code: part.Code}
		if part.Scaffold != "" {
			step.Command = new(scaffoldWith(pkg, part.Scaffold, part.Flags...))
		}
		return step
	})
}

// ChooseTest sets f.Test. A comparison needs that too, so it does not wait for a plan. pkg is as for [Add].
// A panic leaves f without an example; Add meets it too, and reports it.
func ChooseTest(pkg *edit.Package, f *finding.Finding) {
	if pkg != nil {
		_ = crash.Try(func() { f.Test = example.TestFor(f, serviceOf(pkg, f)) })
	}
}

// serviceOf describes the code around f, apart from its outbox.
func serviceOf(pkg *edit.Package, f *finding.Finding) example.Service {
	write := example.WriteOf(f)
	writer := cmp.Or(pkg.Module.PackageOf(write.Pos.Filename), pkg)
	programImports := pkg.Module.Imports // a library is in no program
	if code := projectCodeOf(pkg); len(code) > 0 {
		programImports = importsOf(code)
	}
	return example.Service{
		ProgramImports: programImports,
		WritesWithSqlx: importsOf([]*types.Package{writer.Types})("github.com/jmoiron/sqlx"),
		Imports:        pkg.Module.Imports,
		Databases:      databasesOf(pkg, writer, write),
		IsOlder: func(client, version string) bool {
			_, dir := pkg.GeneratedDir(finding.Outbox)
			target, err := scaffold.Locate(dir)
			return err == nil && !target.Client(client).AtLeast(version)
		},
	}
}

// outboxOf returns the kind of outbox that the service of pkg has, and the driver of a generated one for SQL.
// That counts even if no relay was found, since the command that generates one must not replace it.
func outboxOf(pkg *edit.Package) (kind example.Outbox, driver string) {
	_, dir := pkg.GeneratedDir(finding.Outbox)
	relays := facts.OwnRelays(pkg)
	for _, dir := range append(slicex.Map(relays, func(r facts.Relay) string { return filepath.Dir(r.Pos.Filename) }), dir) {
		target, err := scaffold.Locate(dir)
		if err != nil {
			continue
		}
		publishers, _ := filepath.Glob(filepath.Join(dir, "publisher_*.go")) // the outbox of a fix has none
		switch driver := target.ExistingDriver(); {
		case target.IsWired():
			return example.WiredOutbox, ""
		case driver != "" && len(publishers) > 0:
			return example.GeneratedOutbox, driver
		case driver != "":
			return example.OutboxOfCalls, driver
		case target.HasMongoOutbox():
			return example.GeneratedOutbox, ""
		}
	}
	if len(relays) > 0 {
		return example.OwnOutbox, ""
	}
	return example.NoOutbox, ""
}

// otherDatabases holds the drivers of the databases that have no examples, by name.
var otherDatabases = []struct {
	name    string
	drivers []string
}{
	{"Oracle", []string{"github.com/godror/godror", "github.com/sijms/go-ora"}},
	{"SQL Server", []string{"github.com/microsoft/go-mssqldb", "github.com/denisenkom/go-mssqldb", "gorm.io/driver/sqlserver"}},
}

// databasesOf returns the SQL databases that a write may go to. It starts from the drivers of the module, and
// drops those that would refuse the placeholders around the write. Of several, it then prefers those in
// the programs that run the write, and those that its own package, writer, imports.
func databasesOf(pkg, writer *edit.Package, write finding.Call) []string {
	list := databasesAmong(pkg.Module.Imports)
	if len(list) == 0 { // a shared module may open the database
		list = databasesAmong(importsOf(projectCodeOf(pkg)))
	}
	var numbered, questionMarks bool
	if write.Store != "gorm" { // it takes ? for each database
		numbered, questionMarks = placeholdersIn(writer, write.Pos.Filename)
	}
	switch {
	case numbered && !questionMarks && len(list) == 0: // code that was not read imports the driver
		return []string{"postgres"}
	case numbered && !questionMarks:
		list = slices.DeleteFunc(list, func(db string) bool { return db == "mysql" || db == "Oracle" })
	case questionMarks && !numbered && write.Store == "database/sql" && len(list) > 1: // other clients can rewrite them
		list = slices.DeleteFunc(list, func(db string) bool { return db == "postgres" })
	}
	if len(list) < 2 {
		return list
	}
	for _, scope := range [][]*types.Package{projectCodeOf(pkg), {writer.Types}} {
		imported := databasesAmong(importsOf(scope))
		if narrower := slices.DeleteFunc(slices.Clone(list), func(db string) bool { return !slices.Contains(imported, db) }); len(narrower) > 0 {
			list = narrower
		}
	}
	return list
}

// projectCodeOf returns the project's packages in the programs that contain pkg. It leaves out
// libraries, which may import drivers that the service does not use.
func projectCodeOf(pkg *edit.Package) []*types.Package {
	isOwn := map[string]bool{}
	for _, p := range slices.Concat(pkg.Module.Packages, pkg.Module.Siblings) {
		isOwn[p.Types.Path()] = true
	}
	mains := slicex.Map(pkg.Module.CommandsWith(pkg.Types.Path()), func(p *edit.Package) *types.Package { return p.Types })
	return slices.DeleteFunc(typeutil.Dependencies(mains...), func(p *types.Package) bool { return !isOwn[p.Path()] })
}

func databasesAmong(imports func(prefix string) bool) []string {
	list := scaffold.Databases(imports)
	for _, db := range otherDatabases {
		if slices.ContainsFunc(db.drivers, imports) {
			list = append(list, db.name)
		}
	}
	return list
}

// importsOf is like [edit.Module.Imports], for some packages.
func importsOf(packages []*types.Package) func(prefix string) bool {
	return func(prefix string) bool {
		matches := func(imp *types.Package) bool { return strings.HasPrefix(imp.Path(), prefix) }
		return slices.ContainsFunc(packages, func(p *types.Package) bool { return slices.ContainsFunc(p.Imports(), matches) })
	}
}

// placeholdersIn reports which kinds of placeholder the statements in a file of p have.
func placeholdersIn(p *edit.Package, file string) (numbered, questionMarks bool) {
	i := slices.IndexFunc(p.Files, func(f *ast.File) bool { return p.Fset.File(f.FileStart).Name() == file })
	if i < 0 {
		return false, false
	}
	for x := range edit.All[ast.Expr](p.Files[i]) {
		value := p.Info.Types[x].Value
		if value == nil || value.Kind() != constant.String {
			continue
		}
		text := constant.StringVal(value)
		if sign, _ := sqltext.Placeholders(text); sign != "" && sqltext.ParseText(text)[0].Verb != sqltext.VerbUnknown {
			numbered, questionMarks = numbered || sign == "$", questionMarks || sign == "?"
		}
	}
	return numbered, questionMarks
}
