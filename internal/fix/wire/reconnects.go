package wire

import (
	"go/ast"
	"go/constant"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
)

// This file gives the relay a NATS connection and keeps it alive. By default it closes for good after
// an outage of two minutes or two refused logins. Callers would no longer see an error, while the relay sends nothing.

const natsPath = "github.com/nats-io/nats.go"

// isNATSCall reports whether x calls one of the named functions or methods of nats.go.
func (m *module) isNATSCall(x ast.Expr, names ...string) bool {
	fn := m.callee(x)
	return fn != nil && strings.HasPrefix(fn.Pkg().Path(), natsPath) && slices.Contains(names, fn.Name())
}

// isPlainJetStream reports whether x makes a JetStream client of a connection, without options.
func (m *module) isPlainJetStream(x ast.Expr) bool {
	return m.isNATSCall(x, "JetStream") && len(x.(*ast.CallExpr).Args) == 0 || m.isNATSCall(x, "New") && len(x.(*ast.CallExpr).Args) == 1
}

// traceConnection returns the origins of the connection of a NATS client.
func (m *module) traceConnection(client ast.Expr) *trace {
	t := m.newTrace(func(x ast.Expr) bool { return m.isNATSCall(x, "Connect") }, func(call *ast.CallExpr) ast.Expr {
		switch {
		case m.isNATSCall(call, "JetStream"):
			return call.Fun
		case m.isNATSCall(call, "New", "NewWithAPIPrefix", "NewWithDomain"):
			return call.Args[0]
		}
		return nil
	})
	t.expr(client)
	return t
}

// authOption keeps a connection open after refused logins. Old versions of nats.go lack it.
const authOption = "IgnoreAuthErrorAbort"

// reconnectOptions returns the options that keep a connection open and that connect lacks. It
// returns all if connect is nil.
func (m *module) reconnectOptions(connect *ast.CallExpr) []string {
	var given natsOptions
	if connect != nil {
		given = optionsOf(m.pkg(connect), connect)
	}
	return given.missing(m.outbox.Client(scaffold.NATS, natsPath).AtLeast("v1.21.0"))
}

// ExplainReconnects ends a sentence that names the options of a connection.
func ExplainReconnects(options []string) string {
	return "nats." + strings.Join(options, " and nats.") + ", so that no outage or refused login stops the relay for good."
}

// keepReconnecting lifts the limits on reconnects for the connections of r, or asks the user to.
func (p *planner) keepReconnecting(r *route, registrations map[ast.Expr][]statement) {
	isDone := len(r.constructors) > 0
	for _, client := range p.sorted(r.constructors) {
		t := p.traceConnection(client)
		isDone = isDone && t.isComplete()
		for _, x := range p.sorted(t.constructors) {
			connect := x.(*ast.CallExpr)
			switch options := p.reconnectOptions(connect); {
			case p.rewritten[x] != "", len(options) == 0:
			case len(connect.Args) == 0, p.file(x) == nil: // Options.Connect, or generated code
				isDone = false
			default:
				p.addLastOptions(connect, options, registrations[x] != nil)
				p.note(p.position(x), "the connection now has "+ExplainReconnects(options))
			}
		}
	}
	if !isDone || p.mentions([]string{natsPath}, "NoReconnect") {
		p.note(p.position(r.calls[0]), "make sure that the connection reconnects and has "+ExplainReconnects(p.reconnectOptions(nil)))
	}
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

// A NATSConnect is a call that opens a connection to NATS.
type NATSConnect struct {
	Call *ast.CallExpr
	// Missing holds the options that it needs for a relay, such as "MaxReconnects(-1)".
	Missing []string
	// IsPlain reports whether it lists its options one by one, and none of them limits reconnects.
	IsPlain bool
}

// NATSConnects returns the calls in p that open a connection to NATS.
func NATSConnects(p *edit.Package) (connects []NATSConnect) {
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
			connects = append(connects, NATSConnect{call, given.missing(hasAuthOption), isPlain})
		}
	}
	return connects
}

// addLastOptions appends options, which override earlier ones. isFollowed reports
// whether the call will be passed to follow, which may move it.
func (p *planner) addLastOptions(connect *ast.CallExpr, options []string, isFollowed bool) {
	file, last := p.file(connect), connect.Args[len(connect.Args)-1]
	text := file.Source(last)
	for _, option := range options {
		text += ", " + p.importName(connect, natsPath) + "." + option
	}
	if connect.Ellipsis.IsValid() {
		text = "append(" + text + ")"
	}
	source := file.Source(connect)
	at := strings.LastIndex(source, file.Source(last))
	p.rewritten[connect] = source[:at] + text + source[at+len(file.Source(last)):]
	if !isFollowed || p.plainAssignment(connect) != nil {
		p.replace(last, text)
	}
}

// needsConnection reports whether c is a JetStream client that may not expose its connection.
func (m *module) needsConnection(c *client) bool {
	if c.template == scaffold.JetStream {
		return !m.outbox.Client(c.template, c.paths[0]).AtLeast("v1.42.0")
	}
	return c.template == scaffold.NATS
}

// connectionArgs returns the argument that gives the relay the connection of a constructor, if it needs one.
func (p *planner) connectionArgs(c *client, constructor ast.Expr) []string {
	call, isCall := constructor.(*ast.CallExpr)
	if !isCall || !p.needsConnection(c) {
		return nil
	}
	var conn ast.Expr
	var fields string
	if method, ok := ast.Unparen(call.Fun).(*ast.SelectorExpr); ok && c.template == scaffold.NATS {
		if conn = method.X; len(p.embeddedFields(method)) > 0 {
			fields = ".Conn"
		}
	} else {
		conn = call.Args[0]
	}
	if edit.Contains(conn, func(*ast.CallExpr) bool { return true }) {
		p.note(p.position(constructor), "pass the connection to "+c.use+" as a last argument, "+
			"or each forbidden subject holds back its route for minutes.")
		return nil
	}
	return []string{types.ExprString(conn) + fields}
}

// passConnection adds that argument to the registrations of r that an earlier version has written.
func (p *planner) passConnection(r *route) {
	for _, x := range p.sorted(r.constructors) {
		use := p.registration(r.client, x)
		if use == nil || len(use.Args) != 2 || p.file(use) == nil || p.connected[use] {
			continue
		}
		p.connected[use] = true
		for _, arg := range p.connectionArgs(r.client, x) {
			p.insert(use, use.Args[1].End(), ", "+arg)
		}
	}
}
