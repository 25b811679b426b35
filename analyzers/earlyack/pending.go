package earlyack

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file finds the Redis consumer groups that lose an entry in a crash:
//
//	rdb.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "billing", Streams: []string{"orders", ">"}})
//
// Redis keeps a delivered entry pending until it is acknowledged, but the ID ">" asks only for new
// entries. To get a pending entry again, some client must reclaim it: with XCLAIM or XAUTOCLAIM, or by
// reading with another ID.

// groupOption is the option of a Redis call that names the consumer group.
const groupOption = "Group"

// reportUnreclaimed reports each read of new entries from a stream whose pending entries nothing reclaims.
func (c *checker) reportUnreclaimed() {
	for _, read := range c.callsOf(catalog.Receive) {
		if !c.needsReclaim(read) {
			continue
		}
		isAbandoned := func(stream ir.Text) bool { return !c.mayReclaim(read.Node, stream) }
		if i := slices.IndexFunc(read.Node.Streams(), isAbandoned); i >= 0 && !c.mayReclaimElsewhere() {
			c.reportStream(read, read.Node.Streams()[i])
		}
	}
}

// needsReclaim reports whether read should be reported if no call reclaims its entries.
func (c *checker) needsReclaim(read ir.Call) bool {
	switch f := read.Func; {
	case !read.Node.Mode().SkipsPending:
		return false
	case !c.p.IR.Whole: // a package that was not loaded may reclaim them
		return false
	case c.declaredLoss(f).IsValid(), c.isTrigger(f): // the loss is accepted, or the next run makes up for it
		return false
	case c.abandonsPending(f) && slices.ContainsFunc(c.workAfter(read), c.leavesPending):
		return false // reportLostRetries reports this consumer, with the same remedy
	}
	return true
}

// workAfter returns the calls with which the function of read handles its entries.
func (c *checker) workAfter(read ir.Call) []ir.Call {
	return slices.DeleteFunc(read.Func.CallSites(), func(at ir.Call) bool {
		followsRead := at != read && cfg.GraphOf(at.Func).Precedes(read.Node, at.Node)
		return !followsRead || onErrorPath(at) || !c.messages.DoesWork(at)
	})
}

// mayReclaim reports whether a receive of the module may get the entries of a stream that read has left pending.
func (c *checker) mayReclaim(read *ir.Node, stream ir.Text) bool {
	isStream := func(other ir.Text) bool { return slices.Equal(other, stream) }
	return slices.ContainsFunc(c.callsOf(catalog.Receive), func(at ir.Call) bool {
		n := at.Node
		switch {
		case !mayReadPending(n), c.p.Handlers.IsDeadCode(at.Func):
			return false
		case inDifferentGroups(read, n): // each group has its own pending entries
			return false
		case slices.ContainsFunc(n.IdleStreams(), isStream): // the consumer of this stream does not enable n
			return false
		}
		return len(n.Streams()) == 0 || slices.ContainsFunc(n.Streams(), stream.MayEqual)
	})
}

// inDifferentGroups reports whether two receives are known to name different consumer groups.
func inDifferentGroups(a, b *ir.Node) bool {
	groupOf := func(n *ir.Node) (name string, ok bool) {
		name, known := n.SettingOf(groupOption)
		return name, known && name != ""
	}
	groupA, okA := groupOf(a)
	groupB, okB := groupOf(b)
	return okA && okB && groupA != groupB
}

// mayReadPending reports whether the receive n may return entries of a Redis stream that were delivered before.
func mayReadPending(n *ir.Node) bool {
	switch e, mode := n.Entry, n.Mode(); {
	case e.Broker != catalog.RedisBroker:
		return false
	case e.Ack != ir.AckExplicit, mode.Early: // it reads without acknowledgements
		return false
	case mode.SkipsPending: // it reads with the ID ">"
		return false
	case len(n.Streams()) == 0 && mode.Doubt == catalog.DoubtUnresolved: // a move between lists, such as BLMove
		return false
	}
	return true
}

// mayReclaimElsewhere reports whether the repository may reclaim entries in a way that mayReclaim cannot
// see: in a script, in another program, or with XAutoClaimJustID. It looks for a file that mentions
// a command for pending entries, but contains no analyzed receive that would explain the mention.
func (c *checker) mayReclaimElsewhere() bool {
	hasUnexplainedCommand := func(file store.File) bool {
		isMentioned := func(command string) bool { return strings.Contains(file.Text, command) }
		explains := func(at ir.Call) bool {
			return filepath.Clean(at.Node.Pos.File) == file.Path && mayReadPending(at.Node)
		}
		return slices.ContainsFunc(catalog.PendingCommands, isMentioned) &&
			!slices.ContainsFunc(c.callsOf(catalog.Receive), explains)
	}
	return c.p.Store.Repository().Find(hasUnexplainedCommand) != ""
}

// reportStream reports that nothing reclaims the entries of stream that read leaves pending.
func (c *checker) reportStream(read ir.Call, stream ir.Text) {
	name, isKnown := stream.Const()
	if !isKnown {
		name = "its stream"
	}
	steps := []finding.Step{check.Step(read.Node, "makes the entry pending")}
	if work := c.workAfter(read); len(work) > 0 {
		steps = append(steps, check.Step(work[0].Node, "has not finished"))
	}
	steps = append(steps, check.Crash(read.Node.Pos, "the entry is not delivered again"))
	text := fmt.Sprintf("%s reads only new entries of %s, and nothing reclaims pending ones: "+
		"a crash before the ack loses the message", check.CallName(read.Node), name)
	f := check.NewFinding(read, Name, category.NoReclaim, text, steps...)
	f.Remedy = reclaimRemedy
	c.pass.Report(check.Site{Kind: verdict.Ack, At: read}, f)
}

// reclaimRemedy is the advice for a consumer that never gets its pending entries again.
const reclaimRemedy = `claim idle entries with XAutoClaim, or read with the ID "0" before ">"`
