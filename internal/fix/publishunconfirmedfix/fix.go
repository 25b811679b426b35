// Package publishunconfirmedfix repairs the findings of publishunconfirmed.
package publishunconfirmedfix

import (
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Fix makes a Kafka producer wait for all in-sync replicas, or an AMQP message persistent.
func Fix(p *edit.Package, f *finding.Finding) []finding.Fix {
	if f.Category == category.Transient {
		return persist(p, f)
	}
	if f.Category != category.NoAcks {
		return fix.Decline("the code does not show how a failed publish is to be handled")
	}
	const message = "wait for all in-sync replicas"
	switch edits, err := rewrite.SetOption(p, f, rewrite.Last); {
	case err != nil:
		return fix.Decline(err.Error())
	case f.Option.Obstacle != "":
		return fix.Decline(f.Option.Obstacle)
	case f.Option.Default:
		return edits.Unsafe(message, "the callers can wait for the replicas, and handle the errors that they now get")
	default:
		return edits.Unsafe(message, "acknowledgements were not turned off to meet a latency target")
	}
}

// persist sets the delivery mode of a message, which changes only what a restart of the broker leaves.
func persist(p *edit.Package, f *finding.Finding) []finding.Fix {
	const message = "make the message persistent"
	edits, err := rewrite.SetOption(p, f, rewrite.Last)
	if err != nil {
		return fix.Decline("the message is not built by a literal")
	}
	return edits.Safe(message)
}
