package publishoutsidetxfix

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"golang.org/x/tools/go/types/typeutil"
)

// This file keeps the NATS connection of a relay open. By default it closes for good after an outage of
// two minutes. Callers would no longer see an error, while the relay sends nothing until a restart.

// keepReconnecting adds the options for that to the connection of job, and reports whether that takes an
// edit. Where the connection is not certain, or its options are the user's choice, it leaves a step.
func keepReconnecting(change *edit.Change, job *edit.Site) (isEdited bool) {
	publisher := facts.Of(job.Package).Outbox().PublisherAt(job.Fset.Position(job.Call.Pos()))
	if !slices.Contains(publisher.Brokers, catalog.NATSBroker) {
		return false
	}
	programs := programsOf(job)
	isFound := len(programs) > 0
	for _, program := range programs {
		connects := connectsOf(job.Module, program)
		isFound = isFound && len(connects) > 0
		for _, c := range connects {
			at := job.Fset.Position(c.call.Pos())
			switch file := c.pkg.File(at.Filename); {
			case len(c.missing) == 0:
			case len(connects) == 1 && c.isPlain && file != nil:
				e, options := change.In(file), ""
				for _, option := range c.missing {
					options += ", " + e.Import(natsPath) + "." + option
				}
				e.Behind(edit.Final(c.call.Args), options)
				isEdited = true
			default:
				change.Leaves(fmt.Sprintf("If the relay uses the NATS connection of %s, give it %s", edit.Place(at), explainReconnects(c.missing)))
			}
		}
	}
	if !isFound {
		change.Leaves("Connect to NATS with " + explainReconnects([]string{"MaxReconnects(-1)", "IgnoreAuthErrorAbort()"}))
	}
	return isEdited
}

// connectsOf returns the calls with which the module's part of a program connects to NATS.
func connectsOf(m *edit.Module, program *edit.Package) (connects []natsConnect) {
	for _, p := range m.Packages {
		if p.IsPartOf(program.Types) {
			connects = append(connects, natsConnects(p)...)
		}
	}
	return connects
}

// authOption keeps a connection open after refused logins. Old versions of nats.go lack it.
const authOption = "IgnoreAuthErrorAbort"

// explainReconnects ends a sentence that names the options of a connection.
func explainReconnects(options []string) string {
	return "nats." + strings.Join(options, " and nats.") + ", so that no outage or refused login stops the relay for good."
}

// natsOptions describes the options that a call of Connect may be given.
type natsOptions struct {
	// The last MaxReconnects decides between isUnlimited and isLimited. Neither is set by default.
	isUnlimited, isLimited bool
	ignoresAuthErrors      bool
}

func optionsOf(p *edit.Package, connect *ast.CallExpr) (given natsOptions) {
	var scope ast.Node = connect
	for _, file := range p.Files {
		for _, decl := range file.Decls {
			if connect.Ellipsis.IsValid() && edit.Encloses(decl, connect) {
				scope = decl
			}
		}
	}
	for option := range edit.All[*ast.CallExpr](scope) {
		switch natsFunc(p, option) {
		case "MaxReconnects":
			limit := p.Info.Types[option.Args[0]].Value
			given.isUnlimited = limit != nil && constant.Sign(limit) < 0
			given.isLimited = !given.isUnlimited
		case authOption:
			given.ignoresAuthErrors = true
		}
	}
	return given
}

// missing returns the calls of the options that keep a connection open, and are not given.
func (given natsOptions) missing(hasAuthOption bool) (options []string) {
	if !given.isUnlimited {
		options = append(options, "MaxReconnects(-1)")
	}
	if hasAuthOption && !given.ignoresAuthErrors {
		options = append(options, authOption+"()")
	}
	return options
}

// natsFunc returns the name of the function or method of nats.go that call calls, or "".
func natsFunc(p *edit.Package, call *ast.CallExpr) string {
	if fn := typeutil.StaticCallee(p.Info, call); fn != nil && fn.Pkg() != nil && fn.Pkg().Path() == natsPath {
		return fn.Name()
	}
	return ""
}

// A natsConnect is a call that opens a connection to NATS.
type natsConnect struct {
	pkg  *edit.Package
	call *ast.CallExpr
	// missing holds the options that it needs for a relay, such as "MaxReconnects(-1)".
	missing []string
	// isPlain reports whether it lists its options one by one, and none of them limits reconnects.
	isPlain bool
}

// natsConnects returns the calls in p that open a connection to NATS.
func natsConnects(p *edit.Package) (connects []natsConnect) {
	i := slices.IndexFunc(p.Types.Imports(), func(imported *types.Package) bool { return imported.Path() == natsPath })
	if i < 0 {
		return nil
	}
	hasAuthOption := p.Types.Imports()[i].Scope().Lookup(authOption) != nil
	for _, file := range p.Files {
		for call := range edit.All[*ast.CallExpr](file) {
			if natsFunc(p, call) != "Connect" {
				continue
			}
			given := optionsOf(p, call)
			isListed := len(call.Args) > 0 && !call.Ellipsis.IsValid()
			isPlain := isListed && !given.isLimited && !edit.Mentions(call, "NoReconnect")
			connects = append(connects, natsConnect{p, call, given.missing(hasAuthOption), isPlain})
		}
	}
	return connects
}
