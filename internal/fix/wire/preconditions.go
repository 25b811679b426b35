package wire

import (
	"errors"
	"fmt"
	"go/ast"
	"go/types"
	"path"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/front/callgraph"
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
		return nil // its results carry the errors
	case scaffold.KafkaGo:
		if sig.Results().Len() != 1 {
			return errors.New("only a kafka.Writer can be wrapped")
		}
	case scaffold.Sarama, scaffold.AMQP, scaffold.Confluent:
		if m.mentions(c.paths, "BeginTxn", "BeginTransaction", "TxCommit") {
			return errors.New("the module uses the broker's transactions")
		}
		if m.awaitsBroker(c, call, function) {
			return errors.New("the function waits for a confirmation that a stored message would not get")
		}
	}
	if use := m.resultUse(call, map[*ast.CallExpr]bool{}); use != nil {
		return fmt.Errorf("its result is not known until the relay sends the message, but is used at %s", m.position(use))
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
	}, func(*ast.CallExpr) ast.Expr { return nil })
	t.expr(option)
	return len(t.unknown) == 0
}

// awaitsBroker reports whether the code may wait for a confirmation that is not passed to call.
func (m *module) awaitsBroker(c *client, call *ast.CallExpr, function ast.Node) bool {
	if c.template == scaffold.AMQP {
		return m.mentions(c.paths, "NotifyPublish", "NotifyConfirm")
	}
	for x := range all[*ast.CallExpr](m.cursor(function)) {
		if fn := m.callee(x); fn != nil && fn.Name() == "Events" && x.Pos() > call.Pos() {
			return true
		}
	}
	return false
}

// resultUse returns a use of a result of call other than its error, or nil. Logging does not count.
func (m *module) resultUse(call *ast.CallExpr, seen map[*ast.CallExpr]bool) ast.Node {
	if seen[call] || fix.IsError(m.typeOf(call)) {
		return nil
	}
	seen[call] = true
	assign, ok := m.parent(call).(*ast.AssignStmt)
	if !ok {
		return m.valueUse(call, seen)
	}
	for _, lhs := range assign.Lhs {
		v := m.variable(lhs)
		if v == nil || v.Name() == "_" || fix.IsError(v.Type()) {
			continue
		}
		if v.Kind() != types.LocalVar {
			return lhs
		}
		for id := range all[*ast.Ident](m.cursor(enclosing[*ast.File](m.cursor(call)))) {
			if id.Pos() > call.End() && m.variable(id) == v {
				if use := m.valueUse(id, seen); use != nil {
					return use
				}
			}
		}
	}
	return nil
}

func (m *module) valueUse(x ast.Expr, seen map[*ast.CallExpr]bool) ast.Node {
	isFuture := strings.HasSuffix(typeName(m.typeOf(x)), "/pubsub.PublishResult")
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
	if file := m.file(x); file != nil && file.Tells(enclosing[ast.Stmt](m.cursor(x))) {
		return nil
	}
	return x
}

// mentions reports whether the module refers to one of the names in one of the packages.
func (m *module) mentions(paths []string, names ...string) bool {
	for id := range all[*ast.Ident](m.root) {
		if slices.Contains(names, id.Name) {
			if obj := m.object(id); obj != nil && obj.Pkg() != nil && slices.Contains(paths, obj.Pkg().Path()) {
				return true
			}
		}
	}
	return false
}

// checkSettings fails if the relay would send through a client that confirms nothing.
func (p *planner) checkSettings(c *client, n *ir.Node) error {
	if publish := p.producers.At(n); publish != nil && c.form == sameClient {
		if faults, _ := publish.Settings(producer.LossTraits()...); len(faults) > 0 {
			return fmt.Errorf("%s does not wait for the broker", faults[0])
		}
	}
	return nil
}

// checkConfirms is stricter than checkSettings: it also rejects acks from the leader alone. It
// searches the whole module, because settings are often built far from the client.
func (m *module) checkConfirms(c *client, constructor ast.Expr) error {
	switch c.template {
	case scaffold.Franz:
		if m.mentions(c.paths, "NoAck", "LeaderAck", "TransactionalID", "ManualFlushing") {
			return errors.New("the relay needs a client that waits for all in-sync replicas, without transactions or manual flushing")
		}
	case scaffold.Confluent:
		for lit := range all[*ast.BasicLit](m.root) {
			key, value := m.constant(lit), ""
			if key != "acks" && key != "request.required.acks" && key != "delivery.report.only.error" && key != "go.delivery.reports" {
				continue
			}
			if next, ok := m.cursor(lit).NextSibling(); ok {
				value = m.constant(enclosing[ast.Expr](next))
			}
			if value != "all" && value != "-1" && (key != "go.delivery.reports" || value != "true") {
				return fmt.Errorf("the relay needs delivery reports from all in-sync replicas: remove the setting at %s", m.position(lit))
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
			return errors.New("watermill-kafka waits only for the leader: set Producer.RequiredAcks to sarama.WaitForAll in OverwriteSaramaConfig")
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

// An address is the way in which some programs say where their broker is.
type address struct {
	// text lists the constants, fields and functions involved, but no variables.
	text     string
	programs callgraph.BinarySet
}

// checkOneBroker fails if one program may connect the constructors to different brokers.
func (p *planner) checkOneBroker(constructors []ast.Expr) error {
	var list []address
	for _, x := range constructors {
		list = append(list, p.addresses(x, "", map[*types.Var]bool{})...)
	}
	for i, a := range list {
		if slices.ContainsFunc(list[:i], func(b address) bool { return a.text != b.text && a.programs.Intersects(b.programs) }) {
			return fmt.Errorf("the client at %s is built with several addresses, so the relay could choose the wrong broker", p.position(constructors[0]))
		}
	}
	return nil
}

var addressKey = names(`(?i)addrs?|address|brokers|url|"bootstrap.servers"`)

// addresses returns the addresses that x may have, or its field if that is not "".
func (p *planner) addresses(x ast.Expr, field string, active map[*types.Var]bool) []address {
	here := p.programs(x)
	text, operands := p.addressParts(x, field)
	if sel, ok := x.(*ast.SelectorExpr); ok && field != "" && p.isInjected(sel) {
		operands = nil // follow the field's value below
	} else if ok && len(operands) > 0 {
		return p.addresses(sel.X, strings.TrimSuffix(sel.Sel.Name+"."+field, "."), active)
	}
	if v := p.variable(x); v != nil && !active[v] && len(p.assigned[v]) > 0 && len(operands) == 0 {
		active[v] = true
		defer delete(active, v)
		values := p.assigned[v]
		if _, loop := p.parent(values[0].expr).(*ast.RangeStmt); loop {
			return []address{{"first", here}, {"next", here}}
		}
		if v.Kind() != types.ParamVar { // later assignments supply defaults or retry
			values = values[:1]
		}
		var list []address
		for _, v := range values {
			list = append(list, p.addresses(v.expr, field, active)...)
		}
		return list
	}
	list := []address{{text, here}}
	for _, operand := range operands {
		var longer []address
		for _, b := range p.addresses(operand, "", active) {
			for _, a := range list {
				if both := (address{a.text + b.text, a.programs.And(b.programs)}); !both.programs.IsEmpty() && !slices.Contains(longer, both) {
					longer = append(longer, both)
				}
			}
		}
		list = longer
	}
	return list
}

// isInjected reports whether sel is a field of a method's receiver that is set in one place.
func (m *module) isInjected(sel *ast.SelectorExpr) bool {
	owner := m.variable(sel.X)
	return owner != nil && owner.Kind() == types.RecvVar && len(m.assigned[m.variable(sel)]) == 1
}

// addressParts splits x into a text of its own and the operands that may hold an address.
func (p *planner) addressParts(x ast.Expr, field string) (text string, operands []ast.Expr) {
	if value := p.constant(x); value != "" {
		return value, nil
	}
	switch x := x.(type) {
	case *ast.UnaryExpr:
		if _, ok := x.X.(*ast.CompositeLit); ok {
			return p.addressParts(x.X, field)
		}
		return field, []ast.Expr{x.X}
	case *ast.KeyValueExpr:
		return field, []ast.Expr{x.Value}
	case *ast.BinaryExpr:
		return field, []ast.Expr{x.X, x.Y}
	case *ast.IndexExpr:
		return field, []ast.Expr{x.X, x.Index}
	case *ast.SelectorExpr:
		return field, []ast.Expr{x.X}
	case *ast.CompositeLit:
		first, rest, _ := strings.Cut(field, ".")
		for _, elt := range x.Elts {
			if pair, ok := elt.(*ast.KeyValueExpr); ok {
				if key := types.ExprString(pair.Key); key == first || field == "" && addressKey.MatchString(key) {
					return rest, []ast.Expr{pair.Value}
				}
			}
		}
		if field == "" {
			return "", x.Elts
		}
	case *ast.CallExpr:
		fn := p.callee(x)
		if fn != nil && fn.Signature().Recv() != nil {
			operands = append(operands, x.Fun)
		}
		for _, arg := range x.Args {
			if !fix.IsContext(p.typeOf(arg)) {
				operands = append(operands, arg)
			}
		}
		// A library function takes its address first, unless it takes only options.
		if fn != nil && !p.declares(fn) && strings.Contains(fn.Pkg().Path(), ".") && fn.Signature().Params().Len() > 1 {
			operands = operands[:min(len(operands), 1)]
		}
	}
	return field, operands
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
