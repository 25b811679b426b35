package finding

import (
	"go/token"

	"github.com/deliverylint/deliverylint/internal/base/hint"
)

// A Plan tells a developer how to repair a finding by hand.
type Plan struct {
	Steps []PlanStep
	// Example holds the steps that show correct code of another service, or name a command that helps. A completed plan has them among its Steps.
	Example []PlanStep
	// Cautions are sentences about what the steps could break in this code.
	Cautions []string
	// Automatic holds the steps after which -fix makes an edit, in place of Steps. It may be empty.
	Automatic []PlanStep
	// Command checks the result, and Expect describes its output after a correct repair. They are
	// set once the finding has its fingerprint.
	Command hint.Command
	Expect  string
}

// A PlanStep is a place in the code if Pos is valid, and otherwise a heading with a list or code.
type PlanStep struct {
	Pos  token.Position
	Text string
	// Code is an entry of the settings, a statement or a piece of Go, or "".
	Code string
	// Command, if not nil, stands in place of Code.
	Command *hint.Command
}

// A Call is one call on the way to an effect that a finding is about.
type Call struct {
	Pos token.Position
	// Table is the table that the call uses, and Store its library in the catalog if it writes.
	Table, Store string
	// StorePackage is the import path of that library, which tells its major versions apart.
	StorePackage string
}
