package deliverylint

import (
	"go/token"

	"github.com/deliverylint/deliverylint/internal/check/gaps"
)

// A Gap is one reason why code could not be read. Bugs in that code have no findings.
type Gap struct {
	Kind GapKind
	// Subject is the package, function or broker at fault, or "" for the whole module.
	Subject string
	// Message says what was not read, and Advice how to close the gap.
	Message, Advice string
	// Command is the command line that ends Advice, or "".
	Command string
	// Major reports whether the gap hides a whole publisher, handler or store.
	Major bool
	// Pos is the first place that was not read.
	Pos token.Position
	// Sites is the number of sites that the gap leaves unknown. It is 0 if their handler is missing.
	Sites int
	// Settings is YAML for the settings file that would close the gap, or "". It is guessed
	// from names and arguments, and lists the most used function first.
	Settings string
}

// A GapKind is the general cause of a [Gap].
type GapKind string

// The kinds of gap. More may be added.
const (
	GapNoHandlers   = GapKind(gaps.NoHandlers)   // no handler with a write was found
	GapDeadHandlers = GapKind(gaps.DeadHandlers) // handlers were skipped because no program runs them
	GapMemory       = GapKind(gaps.Memory)       // handlers keep their state in memory, in a form that no rule checks
	GapNoPublishes  = GapKind(gaps.NoPublishes)  // a producer is created, but no publish was found
	GapClient       = GapKind(gaps.Client)       // messages are received, but their handler was not found
	GapAckMode      = GapKind(gaps.AckMode)      // it is not known whether messages are redelivered
	GapLibrary      = GapKind(gaps.Library)      // calls of a library were not understood
	GapCallee       = GapKind(gaps.Callee)       // an interface or function value has no known implementation
	GapGuess        = GapKind(gaps.Guess)        // findings are withheld because only its name suggests what a function does
	GapStatement    = GapKind(gaps.Statement)    // statements could not be determined
	GapSchema       = GapKind(gaps.Schema)       // the unique keys of tables are not known
	GapValue        = GapKind(gaps.Value)        // keys or values could not be traced to the message
	GapLimit        = GapKind(gaps.Limit)        // the analysis stopped at a limit
)

// gap converts g to the public type, whose Advice includes the command.
func (c converter) gap(g gaps.Gap) Gap {
	advice, command := g.Advice, ""
	if g.Command != nil {
		command = c.flags.Line(*g.Command)
		advice += " in `" + command + "`"
	}
	return Gap{
		Kind:     GapKind(g.Kind),
		Subject:  g.Subject,
		Message:  g.Message,
		Advice:   advice,
		Command:  command,
		Major:    g.Major,
		Pos:      g.Pos,
		Sites:    len(g.Sites),
		Settings: g.YAML(),
	}
}
