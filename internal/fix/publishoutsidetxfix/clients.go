package publishoutsidetxfix

import (
	"errors"
	"go/ast"
	"go/constant"
	"go/types"
	"slices"
	"strings"
	"time"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A client is a library whose publish a relay cannot simply repeat. The template of a route adapts it.
type client string

const (
	otherClient client = ""
	// An AMQP channel does not wait for the broker, and one bad message closes it for all its users.
	amqpChannel client = "amqp"
	// A writer of kafka-go waits a second for more messages, and by default not for the broker.
	kafkaWriter client = "kafka"
)

const (
	amqpPath  = "github.com/rabbitmq/amqp091-go"
	natsPath  = "github.com/nats-io/nats.go"
	franzPath = "github.com/twmb/franz-go/pkg/kgo"
)

func clientOf(job *edit.Site) client {
	fn, sel := job.Method(job.Call)
	switch {
	case fn == nil, !types.Identical(job.Info.TypeOf(sel.X), fn.Signature().Recv().Type()): // it is embedded
	case job.Is(job.Call, amqpPath, "Channel", "Publish", "PublishWithContext"):
		return amqpChannel
	case job.Is(job.Call, "github.com/segmentio/kafka-go", "Writer", "WriteMessages"):
		return kafkaWriter
	}
	return otherClient
}

// commandOf returns the send whose outcome job reads, or else job:
//
//	rdb.XAdd(ctx, entry).Err()
//	client.ProduceSync(ctx, record).FirstErr()
func commandOf(job *edit.Site) *edit.Site {
	read, _ := job.Method(job.Call)
	send := job.Enclosing(facts.SendIn(job.File, job.Call))
	switch {
	case read == nil:
	case read.Name() == errorMethodOf(send), read.Name() == "Result" && isRedisSend(send):
		return send
	}
	return job
}

// errorMethodOf returns the method that gets the error from the result of the send s, or "" if the
// fix knows none.
func errorMethodOf(s *edit.Site) string {
	switch {
	case isRedisSend(s):
		return "Err"
	case isFranzSend(s) && len(s.Call.Args) == 2: // a row has one key, so it could not keep several records in order
		return "FirstErr"
	}
	return ""
}

func isFranzSend(s *edit.Site) bool { return s.Is(s.Call, franzPath, "Client", "ProduceSync") }

// usesFranzOption reports whether the module may give the named option to a client of franz-go.
func usesFranzOption(s *edit.Site, name string) bool {
	option := s.Lookup(franzPath, name)
	return option != nil && origin.Uses(s.Module, option) > 0
}

// isRedisSend reports whether s makes a client of go-redis send a message at once and without a condition.
// A Cmdable may be a pipeline, which only queues it.
func isRedisSend(s *edit.Site) bool {
	method, sel := s.Method(s.Call)
	if method == nil || !slices.Contains([]string{"XAdd", "LPush", "RPush", "Publish"}, method.Name()) {
		return false
	}
	client := edit.NameOf(s.Info.TypeOf(sel.X))
	return client != nil && isOfClient(s.File, client) && client.Pkg().Name() == "redis" && strings.HasSuffix(client.Name(), "Client")
}

// checkSend fails unless a relay can rely on s, the call of a client that the route does not adapt.
// name is that of the publish.
func checkSend(s *edit.Site, name string) error {
	const kafkaGo = "github.com/segmentio/kafka-go"
	isCoreNATS := s.Is(s.Call, natsPath, "Conn", "Publish", "PublishMsg")
	switch why := facts.Unconfirmed(s); {
	case isCoreNATS && facts.Of(s.Package).Premises().Change == finding.UseJetStream:
	case why != "":
		obstacle := name + " can return nil for a message that is lost (" + why + "), and a relay would mark it as sent"
		if isCoreNATS {
			return fix.Ask(obstacle, finding.Prerequisite{Change: finding.UseJetStream})
		}
		return errors.New(obstacle)
	case s.Is(s.Call, kafkaGo, "Writer", "WriteMessages") && waitsForBatch(s.Module, s.Lookup(kafkaGo, "Writer")):
		return errors.New(name + " waits up to a second for its kafka.Writer to fill a batch, which a relay would do for each message unless BatchSize is 1")
	case isFranzSend(s) && usesFranzOption(s, "NoAck"):
		return errors.New("the module uses kgo.NoAck, with which " + name + " returns nil for a message that is lost, and a relay would mark it as sent")
	case isFranzSend(s) && usesFranzOption(s, "TransactionalID"):
		return errors.New("the module uses the transactions of Kafka, and a relay would send outside them or in one that may be aborted")
	}
	return nil
}

// mayLoseRoute reports whether s publishes on an AMQP channel, and the module removes ways to a queue.
func mayLoseRoute(s *edit.Site) bool {
	return slices.ContainsFunc([]string{"QueueUnbind", "ExchangeUnbind", "ExchangeDelete"}, func(name string) bool {
		method, _, _ := types.LookupFieldOrMethod(s.Info.TypeOf(edit.ReceiverOf(s.Call)), true, nil, name)
		return method != nil && origin.Uses(s.Module, method) > 0
	})
}

// waitsForBatch reports whether a writer of kafka-go may delay a single message by more than 10 ms.
func waitsForBatch(m *edit.Module, writer types.Object) bool {
	limits := map[string]int64{"BatchSize": 1, "BatchTimeout": int64(10 * time.Millisecond)}
	found := false
	for _, p := range m.Packages {
		isPrompt := func(option *ast.KeyValueExpr) bool {
			field, value := p.Var(option.Key), p.Info.Types[option.Value].Value
			if field == nil || value == nil {
				return false
			}
			n, _ := constant.Int64Val(constant.ToInt(value))
			return 0 < n && n <= limits[field.Name()]
		}
		if writer == nil || !slices.Contains(p.Types.Imports(), writer.Pkg()) {
			continue
		}
		for x, tv := range p.Info.Types {
			if edit.Is[*ast.CompositeLit](x) && strings.TrimSuffix(edit.TypeName(tv.Type), "Config") == edit.TypeName(writer.Type()) {
				if found = true; !edit.Contains(x, isPrompt) {
					return true
				}
			}
		}
	}
	return !found
}

// plainOptions are the options of JetStream and asynq that mean the same whenever the message is
// sent. Others, such as WithExpectLastSequence and Unique, let the broker refuse it for its state.
var plainOptions = []string{
	"WithMsgID", "WithExpectStream", "WithRetryWait", "WithRetryAttempts", "MsgId", "ExpectStream", "RetryWait", "RetryAttempts", "AckWait", "Context",
	"Queue", "Group", "MaxRetry", "Timeout", "Deadline", "ProcessAt", "ProcessIn", "Retention",
}

func isPlainOption(f *edit.File, x ast.Expr) bool {
	call, _ := x.(*ast.CallExpr)
	if call == nil {
		return false
	}
	callee := typeutil.Callee(f.Info, call)
	if sel, ok := call.Fun.(*ast.SelectorExpr); ok && callee == nil { // a conversion, as nats.AckWait(d)
		callee = f.Info.Uses[sel.Sel]
	}
	return isOfClient(f, callee) && slices.Contains(plainOptions, callee.Name())
}

// isOfClient reports whether obj, which may be nil, belongs to a library of the catalog.
func isOfClient(f *edit.File, obj types.Object) bool {
	return obj != nil && obj.Pkg() != nil && !f.Module.Declares(obj) && facts.Of(f.Package).Catalog().HasPackage(obj.Pkg().Path())
}

// checkOptions fails if a call of a client in root has an option that is not plain.
func checkOptions(f *edit.File, root ast.Node) error {
	for call := range edit.All[*ast.CallExpr](root) {
		sig, _ := f.Info.TypeOf(call.Fun).(*types.Signature)
		if sig == nil || !sig.Variadic() || len(call.Args) < sig.Params().Len() {
			continue
		}
		last := sig.Params().Len() - 1
		option := sig.Params().At(last).Type().(*types.Slice).Elem()
		_, isFunc := option.Underlying().(*types.Signature)
		isClients := isOfClient(f, typeutil.Callee(f.Info, call))
		isOption := isFunc && isClients || edit.NameOf(option) != nil && isOfClient(f, edit.NameOf(option)) && (isFunc || types.IsInterface(option))
		for _, x := range call.Args[last:] {
			if isOption && !isPlainOption(f, x) {
				return conditional("the option " + edit.ShortName(x))
			}
		}
	}
	return nil
}

// checkFields fails if root gives a message a condition: a header of NATS, or a field of a Redis entry.
func checkFields(f *edit.File, root ast.Node) error {
	for x := range edit.All[ast.Expr](root) {
		if value := f.Info.Types[x].Value; value != nil && value.Kind() == constant.String && strings.HasPrefix(constant.StringVal(value), "Nats-Expected-Last") {
			return conditional("the header " + constant.StringVal(value))
		}
	}
	for id, v := range f.VarsIn(root) {
		if !v.IsField() || v.Name() != "ID" && v.Name() != "NoMkStream" || v.Pkg().Name() != "redis" {
			continue
		}
		if pair, ok := f.Enclosing(id).Around[1].(*ast.KeyValueExpr); !ok || f.Source(pair.Value) != `"*"` {
			return conditional("the field " + v.Name())
		}
	}
	return nil
}

func conditional(what string) error {
	return errors.New(what + " may make the broker refuse the message, which the caller would no longer learn")
}

// checkChannel fails unless a relay can make an AMQP publish on a channel of its own, and keep the row until a queue has the message.
func (rt *route) checkChannel() error {
	switch {
	case rt.client != amqpChannel:
		return nil
	case edit.Mentions(rt.Body(), "ReplyTo"):
		return errors.New("the message has a ReplyTo, which may be valid only on the channel of its sender")
	case rt.mayBeTransient():
		return errors.New("the message may be transient, so a restart of the broker would delete it after a relay has marked it as sent")
	case rt.exists && !readsReturns(rt.Types.Scope().Lookup(senderType+rt.number)):
		return errors.New(senderType + rt.number + " marks a message as sent that the broker has returned; see the upgrade steps")
	}
	ofRelays := 0 // each calls NotifyReturn once
	for _, p := range rt.Module.Packages {
		scope := p.Types.Scope()
		ofRelays += slicex.Count(scope.Names(), func(name string) bool { return strings.HasPrefix(name, senderType) && readsReturns(scope.Lookup(name)) })
	}
	for _, name := range []string{"NotifyPublish", "NotifyConfirm", "NotifyReturn", "Tx"} {
		method, _, _ := types.LookupFieldOrMethod(rt.Info.TypeOf(rt.publisher), true, nil, name)
		if uses := origin.Uses(rt.Module, method); uses > 0 && (name != "NotifyReturn" || uses > ofRelays) {
			return errors.New("the module calls " + name + " on an AMQP channel, which would not cover the channel of a relay")
		}
	}
	return nil
}

// readsReturns reports whether sender, which may be nil, is the type of a route that fails for a returned message.
func readsReturns(sender types.Object) bool {
	return sender != nil && slices.ContainsFunc(edit.FieldsOf(sender.Type()), func(field *types.Var) bool { return field.Name() == "returned" })
}

// mayBeTransient reports whether the function of an AMQP publish chooses a delivery mode other than Persistent.
// The relay makes a message persistent that has none.
func (rt *route) mayBeTransient() bool {
	for id, v := range rt.VarsIn(rt.Body()) {
		if !v.IsField() || v.Name() != catalog.DeliveryModeField {
			continue
		}
		pair, ok := rt.Enclosing(id).Around[1].(*ast.KeyValueExpr)
		if !ok || rt.Info.Types[pair.Value].Value == nil || rt.Info.Types[pair.Value].Value.String() != "2" {
			return true
		}
	}
	return false
}

// dialer returns a function literal that opens a connection like that of the AMQP channel.
func (rt *route) dialer(e *edit.Edits, m meeting) (string, error) {
	unknown := errors.New("a relay needs its own AMQP connection, and the call of Dial cannot be repeated where it would start")
	channel := origin.OriginOf(rt.Module, rt.Package, rt.publisher)
	if m.publisher != nil {
		channel = origin.OriginOf(rt.Module, m.Package, m.publisher)
	}
	open, _ := channel.Call()
	if open == nil {
		return "", unknown
	}
	dial, fn := origin.OriginOf(rt.Module, channel.Pkg, edit.ReceiverOf(open)).Call()
	if fn == nil || fn.Pkg().Path() != amqpPath || !strings.HasPrefix(fn.Name(), "Dial") || !edit.Encloses(m.Syntax, dial) {
		return "", unknown
	}
	mayDiffer := func(v *types.Var) bool {
		return !v.IsField() && v.Pkg() == m.Types && (m.Object(v.Name(), m.stmt.Pos()) != v || isAssignedAfter(m.Site, v, dial.Pos()))
	}
	if m.UsesVar(dial, mayDiffer) {
		return "", unknown
	}
	return "func() (*" + e.Import(amqpPath) + ".Connection, error) { return " + m.Source(dial) + " }", nil
}

// withID adds the ID of the row to an AMQP message, so that a second copy can be recognized. JetStream
// gets none: for a Nats-Msg-Id, it would drop the messages of a consumer that passes its headers on.
func (rt *route) withID(args string) string {
	if rt.client != amqpChannel || strings.Contains(args, "MessageId:") {
		return args
	}
	return strings.Replace(args, ".Publishing{", ".Publishing{MessageId: m.ID, ", 1)
}
