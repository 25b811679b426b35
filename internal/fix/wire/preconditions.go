package wire

import (
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/producer"
)

// This file decides whether the relay can stand in for a client call. Each error says why not.

// checkCall examines the arguments of a publish and what the code does after it.
func (m *module) checkCall(c *client, call *ast.CallExpr) error {
	sig := m.callee(call).Signature()
	if c.options != nil {
		for _, arg := range call.Args[min(sig.Params().Len()-1, len(call.Args)):] {
			if !m.isStorableOption(c, arg) {
				return fmt.Errorf("the option %s cannot be stored", types.ExprString(arg))
			}
		}
	}
	var function ast.Node = call
	if decl := enclosing[*ast.FuncDecl](m.cursor(call)); decl != nil {
		function = decl
	}
	switch c.template {
	case scaffold.Franz:
		return m.checkRecordUse(c, call, function) // its results carry the errors
	case scaffold.Asynq:
		if m.mayBeUnique(c, call) {
			return errors.New("the fix cannot rule out that the call relies on asynq to reject duplicate tasks, which a caller that only stores its task would not learn of")
		}
	case scaffold.Redis:
		method := call.Fun.(*ast.SelectorExpr)
		switch receiver := m.typeOf(method.X); {
		case ssax.HasMember(receiver, "Discard"), ssax.HasMember(receiver, "Unwatch"):
			return errors.New("only a client can be wrapped, not a pipeline or a transaction")
		case !ssax.HasMember(receiver, "Pipeline") && !m.holdsOnly(c, method):
			return errors.New("only a client can be wrapped, and this interface may hold something else")
		}
	case scaffold.KafkaGo:
		if sig.Results().Len() != 1 {
			return errors.New("only a kafka.Writer can be wrapped")
		}
	case scaffold.Sarama, scaffold.AMQP, scaffold.Confluent:
		if m.mentions(c.paths, "BeginTxn", "BeginTransaction", "TxCommit") {
			return errors.New("the module uses the broker's transactions")
		}
		if m.mentions(c.paths, "NotifyReturn") {
			return errors.New("the module handles returned messages, which would go to the relay instead")
		}
		if m.awaitsBroker(c, call, function) {
			return errors.New("the fix cannot rule out that the code relies on a confirmation that a stored message would not get")
		}
	}
	if use := m.resultUse(call, map[*ast.CallExpr]bool{}); use != nil {
		return unknownResult(m.position(use))
	}
	return nil
}

// mayBeUnique reports whether the options of an asynq call, or of its task, may include TaskID or Unique.
func (m *module) mayBeUnique(c *client, call *ast.CallExpr) bool {
	t := m.newTrace(func(x ast.Expr) bool {
		fn := m.callee(x)
		return fn != nil && fn.Pkg().Path() == c.paths[0]
	}, underived)
	follow := func(call *ast.CallExpr) {
		for _, arg := range call.Args {
			if strings.Contains(types.TypeString(m.typeOf(arg), nil), c.paths[0]+".") {
				t.expr(arg)
			}
		}
	}
	follow(call)
	for _, taskOrOption := range m.sorted(t.constructors) {
		follow(ast.Unparen(taskOrOption).(*ast.CallExpr))
	}
	unique := []string{"TaskID", "Unique"}
	isUnique := func(x ast.Expr) bool { return slices.Contains(unique, m.callee(x).Name()) }
	return slices.ContainsFunc(m.sorted(t.constructors), isUnique) || len(t.unknown) > 0 && m.mentions(c.paths, unique...)
}

// checkRecordUse fails if, after call, function or a caller that receives its records does
// more than log a field that only the broker fills in.
func (m *module) checkRecordUse(c *client, call *ast.CallExpr, function ast.Node) error {
	readers := []ast.Node{function}
	if fn := m.funcOf(call); fn != nil && strings.Contains(types.TypeString(fn.Signature().Results(), nil), c.paths[0]+".") {
		for _, caller := range m.callers[fn] {
			readers = append(readers, enclosing[ast.Decl](m.cursor(caller)))
		}
	}
	for _, reader := range readers {
		for field := range edit.All[*ast.SelectorExpr](reader) {
			isPlace := (field.Sel.Name == "Offset" || field.Sel.Name == "Partition") && edit.TypeName(m.typeOf(field.X)) == c.paths[0]+".Record"
			if isPlace && (reader != function || field.Pos() > call.Lparen) && !m.isLogged(field) {
				return unknownResult(m.position(field))
			}
		}
	}
	return nil
}

func unknownResult(use token.Position) error {
	return fmt.Errorf("its result is not known until the relay sends the message, but is used at %s", edit.Place(use))
}

func (m *module) isLogged(x ast.Expr) bool {
	file := m.file(x)
	return file != nil && file.Tells(enclosing[ast.Stmt](m.cursor(x)))
}

// checkNotLambda fails if one of the calls is part of an AWS Lambda function.
func (p *planner) checkNotLambda(calls []*ast.CallExpr) error {
	for _, start := range p.byPackage["github.com/aws/aws-lambda-go/lambda"] {
		if !strings.HasPrefix(p.callee(start).Name(), "Start") {
			continue
		}
		if slices.ContainsFunc(calls, func(call *ast.CallExpr) bool { return p.programs(call).Intersects(p.programs(start)) }) {
			return fmt.Errorf("it runs in the Lambda function at %s, whose relay would be frozen between invocations", p.place(start))
		}
	}
	return nil
}

func (m *module) isStorableOption(c *client, option ast.Expr) bool {
	t := m.newTrace(func(x ast.Expr) bool {
		call, ok := x.(*ast.CallExpr)
		if !ok {
			return false
		}
		obj := m.object(call.Fun)
		return obj != nil && !m.declares(obj) && slices.Contains(c.options, obj.Name())
	}, underived)
	t.expr(option)
	return len(t.unknown) == 0
}

// awaitsBroker reports whether the code may wait for a confirmation that is not passed to call.
func (m *module) awaitsBroker(c *client, call *ast.CallExpr, function ast.Node) bool {
	if c.template == scaffold.AMQP {
		return m.mentions(c.paths, "NotifyPublish", "NotifyConfirm")
	}
	return edit.Contains(function, func(x *ast.CallExpr) bool {
		fn := m.callee(x)
		return fn != nil && fn.Name() == "Events" && x.Pos() > call.Pos()
	})
}

// resultUse returns a use of a result of call other than its error, or nil. Logging does not count.
func (m *module) resultUse(call *ast.CallExpr, seen map[*ast.CallExpr]bool) ast.Node {
	if seen[call] || edit.IsError(m.typeOf(call)) {
		return nil
	}
	seen[call] = true
	assign, ok := m.parent(call).(*ast.AssignStmt)
	if !ok {
		return m.valueUse(call, seen)
	}
	for _, lhs := range assign.Lhs {
		v := m.variable(lhs)
		if v == nil || v.Name() == "_" || edit.IsError(v.Type()) {
			continue
		}
		if v.Kind() != types.LocalVar {
			return lhs
		}
		for id := range edit.All[*ast.Ident](enclosing[ast.Decl](m.cursor(call))) {
			if id.Pos() > call.End() && m.variable(id) == v {
				if use := m.valueUse(id, seen); use != nil {
					return use
				}
			}
		}
	}
	return nil
}

// future matches the types whose methods return the result and the error of a publish.
var future = names(`.*/pubsub(/v2)?\.PublishResult|.*redis/v\d\.StringCmd`)

func (m *module) valueUse(x ast.Expr, seen map[*ast.CallExpr]bool) ast.Node {
	isFuture := future.MatchString(edit.TypeName(m.typeOf(x)))
	switch parent := m.parent(x).(type) {
	case *ast.ExprStmt, *ast.GoStmt, *ast.DeferStmt:
		return nil
	case *ast.SelectorExpr:
		if get, ok := m.parent(parent).(*ast.CallExpr); ok && isFuture {
			return m.resultUse(get, seen)
		}
	case *ast.ReturnStmt:
		if isFuture || enclosing[*ast.FuncLit](m.cursor(x)) != nil {
			return x
		}
		for _, caller := range m.callers[m.funcOf(x)] {
			if use := m.resultUse(caller, seen); use != nil {
				return use
			}
		}
		return nil
	}
	if m.isLogged(x) {
		return nil
	}
	return x
}

// mentions reports whether the module refers to one of the names in one of the packages.
func (m *module) mentions(paths []string, names ...string) bool {
	isInPaths := func(id *ast.Ident) bool {
		obj := m.object(id)
		return obj != nil && obj.Pkg() != nil && slices.Contains(paths, obj.Pkg().Path())
	}
	return slices.ContainsFunc(names, func(name string) bool { return slices.ContainsFunc(m.identsNamed(name), isInPaths) })
}

// checkSettings fails if the relay would send through a client that confirms nothing.
func (p *planner) checkSettings(c *client, n *ir.Node) error {
	if publish := p.producers.At(n); publish != nil && c.form == sameClient && c.template != scaffold.CoreNATS {
		if faults, _ := publish.Settings(producer.LossTraits()...); len(faults) > 0 {
			return fmt.Errorf("%s does not wait for the broker", faults[0])
		}
	}
	return nil
}

// checkAwaited fails if the function of the client call n may return before the broker has
// answered. The relay would take the nil error of a publisher around it for a confirmation.
func (p *planner) checkAwaited(n *ir.Node) error {
	publish := p.producers.At(n)
	if publish == nil {
		return nil
	}
	confirmation := publish.Confirmation()
	isUnread := publish.Effect.Confirm == "async" && (n.Client == nil || n.Client.Result != ir.ResultRead)
	if confirmation.IsFault() || confirmation == producer.Deferred || confirmation == producer.Unresolved && isUnread {
		return fmt.Errorf("the publisher returns without the broker's confirmation (%v), so the relay would mark a lost message as sent", confirmation)
	}
	return nil
}

// checkConfirms is stricter than checkSettings: it also rejects acks from the leader alone. It
// searches the whole module, because settings are often built far from the client.
func (m *module) checkConfirms(c *client, constructor ast.Expr) error {
	switch c.template {
	case scaffold.Franz:
		if m.mentions(c.paths, "NoAck", "LeaderAck", "TransactionalID", "ManualFlushing", "DefaultProduceTopicAlways") {
			return errors.New("the relay needs a client that waits for all in-sync replicas, without transactions, manual flushing or a forced topic")
		}
	case scaffold.Confluent:
		for lit := range every[*ast.BasicLit](m) {
			key, value := m.constant(lit), ""
			if key != "acks" && key != "request.required.acks" && key != "delivery.report.only.error" && key != "go.delivery.reports" {
				continue
			}
			if next, ok := m.cursor(lit).NextSibling(); ok {
				value = m.constant(enclosing[ast.Expr](next))
			}
			if value != "all" && value != "-1" && (key != "go.delivery.reports" || value != "true") {
				return fmt.Errorf("the relay needs delivery reports from all in-sync replicas: remove the setting at %s", m.place(lit))
			}
		}
	case scaffold.Watermill:
		return m.checkWatermill(m.callee(constructor).Pkg().Path())
	}
	return nil
}

func (m *module) checkWatermill(pkg string) error {
	switch path.Base(pkg) {
	case "sqs", "sns", "googlecloud", "redisstream", "jetstream":
	case "kafka":
		if sarama := saramaPaths; !m.mentions(sarama, "WaitForAll") || m.mentions(sarama, "WaitForLocal", "NoResponse") {
			return errors.New("by default watermill-kafka waits only for the leader: set Producer.RequiredAcks to sarama.WaitForAll in OverwriteSaramaConfig")
		}
	case "amqp":
		if !m.mentions([]string{pkg}, "ConfirmDelivery") {
			return errors.New("watermill-amqp does not wait for the broker: set Publish.ConfirmDelivery")
		}
	case "nats":
		if m.mentions([]string{pkg}, "Disabled") {
			return errors.New("watermill-nats confirms nothing if JetStream is disabled: remove the setting Disabled")
		}
	default:
		return fmt.Errorf("%s is not known to wait for the broker", pkg)
	}
	return nil
}

// programs returns the main packages that contain n, or none if n is dead code.
func (p *planner) programs(n ast.Node) callgraph.BinarySet {
	if fn := p.funcOf(n); fn != nil {
		if f := p.prog.IR.Funcs[fn.FullName()]; f != nil && p.prog.Calls.IsUnreachable(f, true) {
			return callgraph.BinarySet{}
		}
	}
	programs := p.prog.Calls.BinariesOf(p.pkg(n).Types.Path())
	if programs == callgraph.AllBinaries && len(p.mains) > 0 && p.prog.Calls.BinariesOf(p.pkg(p.mains[0]).Types.Path()) != programs {
		return callgraph.BinarySet{} // such as a package of test helpers
	}
	return programs
}
