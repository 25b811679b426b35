package ir

import (
	"cmp"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A Callback describes a call that takes a function, such as group.Go(task), or that waits for one,
// such as group.Wait(). The embedded description says when the function runs and where its error goes.
type Callback struct {
	catalog.Callback
	// Library is the import path of the callee, if the catalog describes it.
	Library string
	// Tasks holds the indices in Node.Args of the functions, or lists of functions, that the description is about.
	Tasks []int
}

// noCallback is shared by all nodes without a Callback, and must not be modified.
var noCallback Callback

// Callback returns what n does with the functions that it is given. The result is never nil.
func (n *Node) Callback() *Callback { return cmp.Or(n.details().Callback, &noCallback) }

// Tasks returns the arguments that the library call n runs or starts.
func (n *Node) Tasks() []*Value {
	c := n.Callback()
	if !c.RunsTask() {
		return nil
	}
	return slicex.Map(c.Tasks, func(i int) *Value { return n.Args[i] })
}

// StartsGoroutine reports whether n is a go statement, or a call such as group.Go(task).
func (n *Node) StartsGoroutine() bool {
	return n.Kind == NodeGo || n.Callback().Runs == catalog.Concurrently
}

// MayWait reports whether n may wait for another goroutine.
func (n *Node) MayWait() bool { return n.ReceivesFromChannel() || n.Callback().Waits }

// MayAwaitTask is like MayWait, but does not count the wait for the next delivery.
func (n *Node) MayAwaitTask() bool { return !n.Delivery && n.MayWait() }

// MayReceiveReply reports whether n receives a value other than a delivery from a channel, and uses it.
func (n *Node) MayReceiveReply() bool { return !n.Delivery && len(n.Consumed()) > 0 }
