package finding

import (
	"go/token"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// Edit replaces the bytes Start to End (0-based offsets in the file as it is on
// disk) by NewText.
type Edit struct {
	File       string
	Start, End int
	NewText    string
	// Order sorts the insertions that several fixes make at one offset. Without one, they conflict.
	Order int
}

// Applicability says whether a fix may be applied without review.
type Applicability uint8

const (
	// Unsafe marks a fix that is correct only if its assumptions hold. It is the
	// zero value, so that a fix is safe only if its generator says so.
	Unsafe Applicability = iota
	// Safe marks a fix whose preconditions were proved or declared in the settings.
	Safe
)

// String returns "safe" or "unsafe".
func (a Applicability) String() string {
	if a == Safe {
		return "safe"
	}
	return "unsafe"
}

// Fix is a change that resolves a finding.
type Fix struct {
	Message       string
	Edits         []Edit
	Applicability Applicability
	// Assumptions are what the user must check before applying an unsafe fix.
	// Each is a lower-case clause that completes "assumes that".
	Assumptions []string
	// Column is a column that the edits use and the schema lacks, or nil.
	Column *NewColumn
	// Key is a unique key that the edits need and the schema lacks, or nil.
	Key *NewKey
	// Packages are the generated packages that the edits call and the module lacks.
	Packages []NewPackage
	// Files are the source files that the fix creates. Edits may add to them.
	Files []NewFile
	// Steps are what the user must still do after the fix. Each is a sentence.
	Steps []hint.Text
	// Unstarted names the functions that start the relays of the fix, if nothing calls them.
	Unstarted []string
	// NewContexts lists the interface calls that get a derived context, which mocks in
	// tests may compare with the original.
	NewContexts []MethodCall
	// Repairs lists the code in which the fix also repairs the findings of another rule.
	Repairs []Scope
	// Preview is set for the fixes of a finding that a run reports.
	Preview Preview
	// Declined is set, and nothing else, in the result of a generator that offers
	// no fix. It is nil in the fixes of a Finding.
	Declined *NoFix
	// Requires accompanies Declined if its next step is a prerequisite.
	Requires *Prerequisite
}

// A Preview shows a reader what a fix changes.
type Preview struct {
	// Diff is a unified diff of the existing files, by their base names.
	Diff string
	// Added and Removed count lines, and Files the files, including those of generated Go code.
	Added, Removed, Files int
	// NeedsMigration reports whether the fix also changes the schema.
	NeedsMigration bool
}

// A Prerequisite is something that the fix of a finding needs first. One of Scaffold, Fact and Change is set.
type Prerequisite struct {
	Scaffold Scaffold
	// Command generates the scaffold. A dry run sets it.
	Command *hint.Command
	// Dir is the directory into which Command writes.
	Dir string
	// Change is an edit that the user must make.
	Change CodeChange
	// Fact is the missing setting.
	Fact *Fact
	// Settings is an example of that setting, in YAML.
	Settings string
	// Likely reports whether the code suggests the values of that example.
	Likely bool
}

// A CodeChange is an edit by hand whose effect a dry run can suppose. Its value is a lower-case instruction.
type CodeChange string

// UseJetStream replaces a publish of core NATS.
const UseJetStream CodeChange = "publish through JetStream, to a stream that covers the subject, since core NATS keeps no message"

// A NewPackage is an outbox or an inbox to generate.
type NewPackage struct {
	Kind Scaffold
	Dir  string
	// Driver is the source of its transactions, or "" to detect it.
	Driver string
}

// A NewFile is a Go file to add to an existing package.
type NewFile struct{ Name, Text string }

// A Scaffold is a package that the scaffold command generates.
type Scaffold string

// The scaffolds. Only the inbox can be a prerequisite of a fix.
const (
	Inbox  Scaffold = "inbox"
	Outbox Scaffold = "outbox"
)

// A Scope selects the findings of a rule in a source range.
type Scope struct {
	Rule     string
	From, To token.Position
}

// Contains reports whether f belongs to the rule and is reported in the range.
func (s Scope) Contains(f *Finding) bool {
	return f.Rule == s.Rule && f.Pos.Filename == s.From.Filename && s.From.Line <= f.Pos.Line && f.Pos.Line <= s.To.Line
}

// A MethodCall is a call of a method in the package in a directory.
type MethodCall struct{ Dir, Method string }

// A NewColumn is a nullable column to add to a table.
type NewColumn struct {
	Table, Name, Type string
	// MayExist is set if the schema is not known, and the database can test for the column.
	MayExist bool
}

// Add returns the statement that adds the column.
func (c NewColumn) Add() string {
	if c.MayExist {
		return "ALTER TABLE " + c.Table + " ADD COLUMN IF NOT EXISTS " + c.Name + " " + c.Type
	}
	return "ALTER TABLE " + c.Table + " ADD COLUMN " + c.Name + " " + c.Type
}

// Drop returns the statement that removes the column.
func (c NewColumn) Drop() string { return "ALTER TABLE " + c.Table + " DROP COLUMN " + c.Name }

// A NewKey is a unique key to add to a table.
type NewKey struct {
	Table   string
	Columns []string
	MySQL   bool
}

// Add returns the statement that adds the key.
func (k NewKey) Add() string {
	return "CREATE UNIQUE INDEX " + k.name() + " ON " + k.Table + " (" + strings.Join(k.Columns, ", ") + ")"
}

// Drop returns the statement that removes the key.
func (k NewKey) Drop() string {
	if schema, _, ok := strings.Cut(k.Table, "."); ok && !k.MySQL {
		return "DROP INDEX " + schema + "." + k.name()
	}
	if k.MySQL {
		return "DROP INDEX " + k.name() + " ON " + k.Table
	}
	return "DROP INDEX " + k.name()
}

func (k NewKey) name() string {
	return heuristic.Unqualified(k.Table) + "_" + strings.Join(k.Columns, "_") + "_unique"
}

// NoFix explains why a finding has no fix. Reason and Next are lower-case clauses
// without a final period.
type NoFix struct {
	Reason string
	// Next is what the user should do, in the imperative. It is a step towards a fix only if that is known to follow.
	Next hint.Text
}

// FixesOf returns the fixes of f that have the given applicability.
func (f *Finding) FixesOf(a Applicability) []Fix {
	var out []Fix
	for _, fix := range f.Fixes {
		if fix.Applicability == a {
			out = append(out, fix)
		}
	}
	return out
}
