package catalog

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// A kindSyntax lists the keys that make sense for a kind, beside kind, only and except.
type kindSyntax struct {
	kind Kind
	keys []string
}

// syntax has every kind, in the order of the manual.
var syntax = []kindSyntax{
	{Begin, []string{"handle", "result"}},
	{Commit, []string{"handle"}},
	{Rollback, []string{"handle"}},
	{RunInTx, []string{"handle", "func", "tx-param", "ctx-param", "retries"}},
	{Bind, []string{"handle", "result", "sql", "entity", "op", "clause", "text", "func", "tx-param", "ctx-param",
		"topic", "key", "payload", "broker"}},
	{SQL, []string{"handle", "sql", "op", "autocommit"}},
	{Write, []string{"handle", "entity", "key", "op", "autocommit", "clause", "text"}},
	{Read, []string{"handle", "entity", "key", "clause", "text"}},
	{Publish, []string{"handle", "topic", "key", "payload", "confirm", "transient", "recipient", "result", "func", "broker"}},
	{PublishChannel, []string{"handle", "result", "topic", "confirm", "broker"}},
	{Flush, []string{"handle", "broker"}},
	{OutboxWrite, []string{"handle", "topic", "key", "payload", "entity", "broker"}},
	{OutboxPublisher, []string{"handle", "result", "topic", "broker"}},
	{AfterCommit, []string{"handle", "func"}},
	{Consumer, []string{"topic", "broker"}},
	{Receive, []string{"handle", "result", "payload", "topic", "ack", "on-error", "broker"}},
	{Handler, []string{"handle", "func", "methods", "topic", "ack", "on-error", "broker"}},
	{Ack, []string{"handle", "broker"}},
	{Nack, []string{"handle", "on-error", "requeue", "broker"}},
	{Requeue, []string{"handle", "on-error", "requeue", "broker"}},
	{Verify, []string{"handle", "result", "payload", "broker"}},
	{SideEffect, []string{"handle", "key", "payload", "action"}},
	{Dedupe, []string{"handle", "key", "result", "op"}},
	{Recall, []string{"handle", "key"}},
	{Remember, []string{"handle", "key"}},
	{Forget, []string{"handle", "key"}},
	{Script, []string{"handle", "key"}},
	{Notify, []string{"handle", "topic", "key", "payload", "broker"}},
	{Ignore, []string{"expires"}},
}

var kinds = slicex.Map(syntax, func(s kindSyntax) string { return string(s.kind) })

func keysOf(k Kind) []string { return syntax[slices.Index(kinds, string(k))].keys }

// neededBy lists the keys without which an entry of a kind says nothing.
func neededBy(k Kind) []string {
	switch k {
	case SQL:
		return []string{"sql"}
	case RunInTx, AfterCommit, Handler:
		return []string{"func"}
	}
	return nil
}

// throughHandle tells whether a plain function of a kind goes through its first
// argument when the entry doesn't say.
func throughHandle(k Kind) bool {
	return slices.Contains([]Kind{
		Begin, Commit, Rollback, RunInTx, Bind, SQL, Write, Read, OutboxWrite, OutboxPublisher, AfterCommit,
		Flush, Ack, Nack, Requeue,
	}, k)
}

func ops() []string {
	return []string{string(Insert), string(Upsert), string(Update), string(Delete), string(Save), string(Conditional), string(Index)}
}

func classes() []string {
	return []string{string(Pool), string(Tx), string(Either), string(Message), string(Producer)}
}

func confirms() []string { return []string{"sync", "async", "none"} }

func acks() []string { return []string{"return", "explicit", "auto", "offset", "none"} }

func onErrors() []string { return []string{"redeliver", "drop", "skip"} }

func clauses() []string {
	return []string{"where", "set", "conflict", "lock", "suffix", "select", "omit", "scope"}
}
