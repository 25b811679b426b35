package publishoutsidetxfix

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/wire"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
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
			at := job.Fset.Position(c.Call.Pos())
			switch file := c.pkg.File(at.Filename); {
			case len(c.Missing) == 0:
			case len(connects) == 1 && c.IsPlain && file != nil:
				e, options := change.In(file), ""
				for _, option := range c.Missing {
					options += ", " + e.Import(natsPath) + "." + option
				}
				e.Behind(edit.Final(c.Call.Args), options)
				isEdited = true
			default:
				change.Leaves(fmt.Sprintf("If the relay uses the NATS connection of %s, give it %s", edit.Place(at), wire.ExplainReconnects(c.Missing)))
			}
		}
	}
	if !isFound {
		change.Leaves("Connect to NATS with " + wire.ExplainReconnects([]string{"MaxReconnects(-1)", "IgnoreAuthErrorAbort()"}))
	}
	return isEdited
}

type natsConnect struct {
	wire.NATSConnect
	pkg *edit.Package
}

// connectsOf returns the calls with which the module's part of a program connects to NATS.
func connectsOf(m *edit.Module, program *edit.Package) (connects []natsConnect) {
	for _, p := range m.Packages {
		if p.IsPartOf(program.Types) {
			for _, c := range wire.NATSConnects(p) {
				connects = append(connects, natsConnect{c, p})
			}
		}
	}
	return connects
}
