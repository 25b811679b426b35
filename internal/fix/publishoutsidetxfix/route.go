package publishoutsidetxfix

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/format"
	"go/types"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/query/outboxes"
)

// A route is the relay function of one publisher in one package, with the functions that store its
// messages. Each route sends only its own rows, so that routes and programs can share the table.
type route struct {
	*edit.Site
	outbox *calledOutbox
	// publisher is the receiver of the publish, or nil for a function. isGlobal reports whether the
	// relay can name it, and otherwise takes it as a parameter.
	publisher ast.Expr
	isGlobal  bool
	// prefix starts the Type of its messages. number tells its names from those of the package's other routes.
	prefix, number string
	// file holds its functions. exists reports whether an earlier fix has written and started them.
	file   *edit.File
	exists bool
}

func routeOf(job *edit.Site, out *calledOutbox) (*route, error) {
	rt := &route{Site: job, outbox: out}
	fn, sel := job.Method(job.Call)
	var owner string
	switch static := typeutil.StaticCallee(job.Info, job.Call); {
	case fn == nil && static != nil:
		rt.isGlobal, owner = true, static.Pkg().Name()
	case fn == nil || !edit.Plain(sel.X) || variableOf(job.Package, sel.X) == nil:
		return nil, errors.New("the publisher is not a variable or a field, so a relay could not be given it")
	default:
		rt.publisher, owner = sel.X, variableOf(job.Package, sel.X).Name()
		root := job.Info.Uses[edit.Root(sel.X)]
		_, isImported := root.(*types.PkgName)
		rt.isGlobal = isImported || root.Parent() == job.Types.Scope()
		if field, ok := sel.X.(*ast.SelectorExpr); ok && edit.NameOf(job.Info.TypeOf(field.X)) != nil {
			owner = edit.NameOf(job.Info.TypeOf(field.X)).Name() + "." + owner
		} else if decl, ok := job.Around[len(job.Around)-2].(*ast.FuncDecl); ok && !rt.isGlobal {
			owner = decl.Name.Name + "." + owner
		}
	}
	rt.prefix = "outbox-call:" + job.Types.Path() + "." + owner + "/"
	for _, name := range job.Types.Scope().Names() {
		c, ok := job.Types.Scope().Lookup(name).(*types.Const)
		if number, isRoute := strings.CutPrefix(name, "outboxRoute"); ok && isRoute && c.Val().ExactString() == strconv.Quote(rt.prefix) {
			rt.number, rt.file, rt.exists = number, job.Package.File(job.Fset.Position(c.Pos()).Filename), true
			return rt, nil
		}
	}
	rt.number = strings.TrimPrefix(job.NameFor("outboxRoute", rt.prefix), "outboxRoute")
	return rt, nil
}

// variableOf returns the variable or field that x ends in, or nil.
func variableOf(p *edit.Package, x ast.Expr) *types.Var {
	if sel, ok := x.(*ast.SelectorExpr); ok {
		x = sel.Sel
	}
	return p.Var(x)
}

// funcName returns the name of the route's function with a verb, such as RunOutbox.
func (rt *route) funcName(verb string) string {
	if rt.Types.Name() == "main" {
		verb = strings.ToLower(verb)
	}
	return verb + "Outbox" + rt.number
}

// publishWords matches the parts of a method's name that do not describe its message.
var publishWords = regexp.MustCompile(`^(?i:publish|enqueue|send|write|emit|produce)(Messages?|Msg)?([A-Z].*?)??(?:WithContext|Context)?$`)

// nameFor returns the name of the function that stores a call. Calls of one form share it.
func (rt *route) nameFor(c *storedCall, way outboxes.Way) string {
	subject := cmp.Or(publishWords.ReplaceAllString(heuristic.Unqualified(rt.CalleeName(rt.Call)), "$2"), "Message")
	if encoded := c.encoded(); len(encoded) == 1 && edit.NameOf(encoded[0].typ) != nil && ssax.StructOf(encoded[0].typ) != nil {
		subject = edit.NameOf(encoded[0].typ).Name()
	}
	scratch := rt.Edits()
	purpose := fmt.Sprint(rt.prefix, way, rt.storeFunc(scratch, "", c, way), rt.sendCase(scratch, "", c))
	return rt.NameFor("enqueue"+strings.ToUpper(subject[:1])+subject[1:], purpose)
}

// add adds to the route the function name, which stores c, and the case that sends it.
func (rt *route) add(change *edit.Change, name string, c *storedCall, way outboxes.Way) error {
	for _, base := range []string{"relay", "outbox_relay"} {
		if rt.file == nil && !rt.exists {
			rt.file = rt.Create(base+rt.number+".go", rt.skeleton())
		}
	}
	file := rt.file
	if file == nil {
		return errors.New("the package has no free file name for a relay")
	}
	for dispatch := range edit.All[*ast.SwitchStmt](file.Syntax) {
		if dispatch.Tag != nil && file.Source(dispatch.Tag) == "m.Type" {
			e := change.In(file)
			e.Insert(dispatch.Body.Rbrace, 1, rt.sendCase(e, name, c)+"\n")
			e.Insert(file.Syntax.FileEnd, 2, "\n"+rt.storeFunc(e, name, c, way)+"\n")
			return nil
		}
	}
	return errors.New(rt.funcName("Run") + " no longer switches on the type of a message")
}

// params returns the parameters of the relay function after its context. qualify names the packages.
func (rt *route) params(qualify types.Qualifier) string {
	text := "db " + types.TypeString(rt.outbox.poolType(), qualify)
	if !rt.isGlobal {
		text += ", publisher " + types.TypeString(rt.Info.TypeOf(rt.publisher), qualify)
	}
	return text
}

// skeleton returns the file of a new route, with a relay function that has no case yet.
func (rt *route) skeleton() string {
	imports := map[string]*types.Package{rt.outbox.Path(): rt.outbox.Package}
	params := rt.params(func(p *types.Package) string {
		if p == rt.Types {
			return ""
		}
		imports[p.Path()] = p
		return p.Name()
	})
	std, others := []string{`"context"`, `"fmt"`}, []string(nil)
	for path, p := range imports {
		spec := strings.TrimSpace(rt.Alias(p.Path()) + " " + strconv.Quote(path))
		if path != "database/sql" {
			others = append(others, spec)
		} else {
			std = append(std, spec)
		}
	}
	const check = "if err != nil {\nreturn err\n}\n"
	prologue, pool := "", "db"
	switch rt.outbox.driver.Name {
	case "gorm":
		prologue, pool = "pool, err := db.DB()\n"+check, "pool"
	case "sqlx", "bun":
		pool = "db.DB"
	}
	if rt.confirms() {
		prologue += "if err := publisher.Confirm(false); err != nil {\nreturn err\n}\n"
	}
	relay, relayCheck := "relay", ""
	if rt.outbox.signature("NewRelay").Results().Len() == 2 {
		relay, relayCheck = "relay, err", check
	}
	_, field, _ := strings.Cut(params, ", ")
	publisher, _, _ := strings.Cut(field, " ")
	text := fmt.Sprintf(routeSource, rt.Types.Name(), strings.Join(std, "\n"), strings.Join(others, "\n"), rt.number, rt.prefix,
		rt.funcName("Run"), params, prologue, rt.outbox.Name(), relay, pool, relayCheck, publisher, field)
	formatted, _ := format.Source([]byte(text)) // on failure, Create rejects the empty text
	return string(formatted)
}

const routeSource = `package %[1]s

import (
%[2]s

%[3]s
)

// outboxRoute%[4]s starts the type of the messages that %[6]s sends. Stored messages have it too, so keep it.
const outboxRoute%[4]s = %[5]q

// %[6]s sends the stored messages until ctx is done.
func %[6]s(ctx context.Context, %[7]s) error {
%[8]s%[10]s := %[9]s.NewRelay(%[11]s, outboxSender%[4]s{%[13]s})
%[12]srelay.TypePrefix = outboxRoute%[4]s
return relay.Run(ctx)
}

type outboxSender%[4]s struct{%[14]s}

// Publish makes the call that m has stored.
func (sender outboxSender%[4]s) Publish(ctx context.Context, m %[9]s.Message) error {
switch m.Type {
}
return fmt.Errorf("unknown type of message: %%s", m.Type)
}
`

// confirms reports whether the publisher is an AMQP channel, whose plain publish does not wait for the
// broker. The relay then calls the method that does.
func (rt *route) confirms() bool {
	return !rt.isGlobal && rt.Is(rt.Call, "github.com/rabbitmq/amqp091-go", "Channel", "Publish", "PublishWithContext") &&
		ssax.HasMember(rt.Info.TypeOf(rt.publisher), "PublishWithDeferredConfirmWithContext")
}

// receiver returns the publisher in the relay function, whose file has the edits e.
func (rt *route) receiver(e *edit.Edits) string {
	if !rt.isGlobal {
		return "sender.publisher"
	}
	return (&storedCall{Site: rt.Site}).qualified(rt.publisher, nil)(e)
}

// messageType returns the expression for the Type of the messages that the function name stores.
func (rt *route) messageType(name string) string {
	return "outboxRoute" + rt.number + " + " + strconv.Quote(strings.TrimPrefix(name, "enqueue"))
}

// storeFunc returns the declaration of the function that stores c.
func (rt *route) storeFunc(e *edit.Edits, name string, c *storedCall, way outboxes.Way) string {
	outbox := e.Import(rt.outbox.Path())
	params, enqueue := []string{"ctx context.Context"}, outbox+".EnqueueContext(ctx, "
	if way == outboxes.ByParam {
		params, enqueue = append(params, "tx "+e.Type(rt.outbox.txType())), outbox+".Enqueue(ctx, tx, "
	}
	fields := []string{"Type: " + rt.messageType(name)}
	for _, v := range c.values {
		params = append(params, v.name+" "+e.Type(v.typ))
		if v.field != "" {
			fields = append(fields, v.field+": "+convert(e, v.name, v.typ, fieldType(v.field)))
		}
	}
	if c.key != "" && !slices.ContainsFunc(c.values, func(v *value) bool { return v.field == "Key" }) {
		fields = append(fields, "Key: []byte("+e.Import("fmt")+".Sprint("+c.key+"))")
	}
	var encode string
	if encoded := c.encoded(); len(encoded) > 0 {
		operand := encoded[0].name
		if len(encoded) > 1 {
			operand = argsType(e, encoded, false) + "{" + strings.Join(slicex.Map(encoded, func(v *value) string { return v.name }), ", ") + "}"
		}
		encode = "encoded, err := " + e.Import("encoding/json") + ".Marshal(" + operand + ")\nif err != nil " + edit.Braced("return err")
		fields = append(fields, "Payload: encoded")
	}
	return fmt.Sprintf("// %s stores a call of %s in the transaction. %s makes it after the commit.\nfunc %[1]s(%[4]s) error %s",
		name, heuristic.Unqualified(rt.CalleeName(rt.Call)), rt.funcName("Run"), strings.Join(params, ", "),
		edit.Braced(encode, "return "+enqueue+outbox+".Message{"+strings.Join(fields, ", ")+"})"))
}

// sendCase returns the case of the relay function that makes the call c.
func (rt *route) sendCase(e *edit.Edits, name string, c *storedCall) string {
	lines, encoded := []string{"case " + rt.messageType(name) + ":"}, c.encoded()
	for _, v := range c.values {
		switch {
		case v.field != "":
			v.restored = convert(e, "m."+v.field, fieldType(v.field), v.typ)
		case len(encoded) > 1:
			v.restored = "args." + exported(v.name)
		case v.isRaw:
			v.restored = e.Import("encoding/json") + ".RawMessage(m.Payload)"
		default:
			v.restored = v.name
		}
	}
	decode := func(variable, typ string) {
		lines = append(lines, "var "+variable+" "+typ, "if err := "+e.Import("encoding/json")+".Unmarshal(m.Payload, &"+variable+"); err != nil "+edit.Braced("return err"))
	}
	if len(encoded) > 1 {
		decode("args", argsType(e, encoded, true))
	} else if len(encoded) == 1 && !encoded[0].isRaw {
		decode(encoded[0].name, e.Type(encoded[0].typ))
	}
	args := strings.Join(slicex.Map(c.frame, func(p part) string { return p(e) }), ", ")
	var callee string
	if rt.publisher == nil {
		callee = c.qualified(rt.Call.Fun, nil)(e)
	} else {
		callee = rt.receiver(e) + "." + rt.Call.Fun.(*ast.SelectorExpr).Sel.Name
	}
	switch others := rt.ResultsOf(rt.Call).Len() - 1; {
	case rt.confirms():
		lines = append(lines, "confirm, err := sender.publisher.PublishWithDeferredConfirmWithContext(ctx, "+strings.TrimPrefix(args, "ctx, ")+")",
			"if err != nil "+edit.Braced("return err"),
			"if acked, err := confirm.WaitContext(ctx); !acked "+edit.Braced(`return fmt.Errorf("the broker did not confirm the message (%v)", err)`), "return nil")
	case others > 0:
		result := strings.Repeat("_, ", others) + "err := "
		lines = append(lines, result+callee+"("+args+")", "return err")
	default:
		lines = append(lines, "return "+callee+"("+args+")")
	}
	return strings.Join(lines, "\n")
}

// argsType returns the struct type that holds several values, as they are stored or restored.
func argsType(e *edit.Edits, values []*value, restored bool) string {
	return "struct " + edit.Braced(slicex.Map(values, func(v *value) string {
		if v.isRaw && restored {
			return exported(v.name) + " " + e.Import("encoding/json") + ".RawMessage"
		}
		return exported(v.name) + " " + e.Type(v.typ)
	})...)
}

func exported(name string) string { return strings.ToUpper(name[:1]) + name[1:] }

// fieldType returns the type of a field of the outbox's message.
func fieldType(field string) types.Type {
	if field == "Topic" {
		return types.Typ[types.String]
	}
	return types.NewSlice(types.Universe.Lookup("byte").Type())
}

// convert returns the expression x of type from as one of type to.
func convert(e *edit.Edits, x string, from, to types.Type) string {
	if types.Identical(from, to) {
		return x
	}
	return e.Type(to) + "(" + x + ")"
}
