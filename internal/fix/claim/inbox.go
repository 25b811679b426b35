package claim

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/types"
	"math"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// An inbox is where claims go. If it has neither a function nor a table, the fix generates one.
type inbox struct {
	// once is declared in the settings, or has the name and the signature of a generated one.
	once *types.Func
	own  *facts.Inbox
}

// chooseInbox returns the inbox of the service. It never settles for a second one.
func chooseInbox(r Request) (inbox, error) {
	switch declared := r.Write.Inbox; {
	case len(declared) == 1:
		return inbox{once: declared[0]}, nil
	case len(declared) > 1:
		return inbox{}, errors.New("the module has several inboxes, and the setting inbox.functions does not single one out")
	}
	own := facts.OwnInboxes(r.Write.Package)
	if len(own) == 0 {
		return inbox{}, nil
	}
	// Any table with room will do, but one with a column for the consumer is meant to be shared.
	slices.SortFunc(own, func(a, b *facts.Inbox) int {
		return cmp.Or(cmp.Compare(b.Consumer, a.Consumer), cmp.Compare(a.Table.String(), b.Table.String()))
	})
	best := own[max(0, slices.IndexFunc(own, func(in *facts.Inbox) bool { return checkRoom(r.Write, in) == nil }))]
	return inbox{own: best}, checkRoom(r.Write, best)
}

// minConsumerName is the width that a hashed name needs.
const minConsumerName = 16

// checkRoom fails unless one more consumer can record its messages in a table.
func checkRoom(s *edit.Site, in *facts.Inbox) error {
	table := facts.Of(s.Package).Table(in.Table)
	key := slices.DeleteFunc([]string{in.Consumer, in.ID}, func(column string) bool { return column == "" })
	isKey := func(other []string) bool {
		return slices.Equal(slices.Sorted(slices.Values(other)), slices.Sorted(slices.Values(key)))
	}
	hasOtherKey := func(other []string) bool { return slices.Contains(other, in.ID) && !isKey(other) }
	var obstacle string
	switch {
	case in.IsForeign:
		obstacle = "is not known to be in the database of these writes"
	case in.ID == "":
		obstacle = "needs more than the ID of a message"
	case !heuristic.MessageIDColumn.Matches(in.ID) && !heuristic.PrimaryKeyColumn.Matches(in.ID) && in.Consumer == "":
		obstacle = "is keyed by " + in.ID + ", which may mean more than the ID of a message"
	case in.Consumer == "" && in.IsScanned(s.Package):
		obstacle = "is read by a query that would also see the records of this handler"
	case table == nil && in.Claim != nil && in.Consumer != "": // the function takes any name
		return nil
	case table == nil && in.TakesText: // a digest fits any column for a text or a UUID
		return nil
	case table == nil:
		obstacle = "is not in the migrations, so its key is not known"
	case len(table.ForeignKeys) > 0, len(table.Triggers) > 0:
		obstacle = "has a foreign key or a trigger, which would act before the work"
	case !slices.ContainsFunc(table.Keys, isKey), slices.ContainsFunc(table.Keys, hasOtherKey), len(table.Predicates) > 0:
		obstacle = "is not keyed by exactly " + strings.Join(key, " and ")
	case in.Consumer == "" && !takesDigest(table, in), in.Consumer != "" && widthOf(table, in.Consumer) < minConsumerName:
		obstacle = "has no room for the name of a consumer, without which two handlers of a message skip each other's work"
	default:
		return nil
	}
	return errors.New("the service's inbox, " + in.Table.String() + ", " + obstacle)
}

// takesDigest reports whether an inbox, whose table may be nil, can store 32 hexadecimal digits as an ID.
func takesDigest(table *sqltext.Table, in *facts.Inbox) bool {
	if table == nil {
		return in.TakesText
	}
	return widthOf(table, in.ID) >= 32 || table.Types[in.ID] == "uuid"
}

// fitTo decides how the service's own inbox stores an ID, and fails if it cannot.
func (c *onceClaim) fitTo(in *facts.Inbox) error {
	s, id, table := c.site, c.message, facts.Of(c.site.Package).Table(in.Table)
	if table == nil {
		c.assumptions = append(c.assumptions, in.Table.String()+", whose schema was not found, has a unique key for its records, and no foreign key")
	}
	switch {
	case facts.MayUseTable(s, in.Table):
		return errors.New("the work uses " + in.Table.String() + ", and would see the claim there")
	case table != nil && widthOf(table, in.ID) == math.MaxInt, in.Consumer != "" && getsSameField(s, id, in):
	case takesDigest(table, in): // a longer ID would fail the message, and MySQL may also ignore its case
		c.hashes = true
	default:
		return errors.New("the column " + in.ID + " of the service's inbox, " + in.Table.String() + ", is not known to hold " + id.String())
	}
	return nil
}

// getsSameField reports whether other code records the same ID in an inbox.
func getsSameField(s *edit.Site, id *messageID, in *facts.Inbox) bool {
	isSameField := func(o origin.Origin) bool {
		return edit.Contains(o.Expr, func(x *ast.SelectorExpr) bool {
			root := edit.Root(x)
			return root != nil && edit.NameOf(o.Pkg.Info.TypeOf(root)) == edit.NameOf(id.message.Type()) &&
				id.message.Name()+strings.TrimPrefix(types.ExprString(x), root.Name) == id.String()
		})
	}
	return in.Claim != nil && slices.ContainsFunc(origin.CallsOf(s.Module, in.Claim), isSameField)
}

// widthOf returns the length of the longest text that a column takes, or 0 if it takes no free text.
func widthOf(table *sqltext.Table, column string) int {
	switch def := table.Defs[column]; {
	case def.Values != nil, !slices.Contains([]string{"text", "varchar", "varbinary", "character", "char"}, table.Types[column]):
		return 0
	case def.Precision != sqltext.NoPrecision:
		return def.Precision
	}
	return math.MaxInt
}

// hasDo reports whether the inbox can begin a transaction that a context carries.
func (in inbox) hasDo() bool { return in.once != nil && in.once.Pkg().Scope().Lookup("Do") != nil }

// A call holds the operands of a claim, and what follows it.
type call struct {
	site    *edit.Site
	tx      facts.Operand
	ctx, id string
	// hashes reports whether the inbox gets a digest of the ID.
	hashes bool
	rewrite.Outcome
}

// claim returns the statements that record a message, and leave if it is not new.
func (in inbox) claim(change *edit.Change, c call) (string, error) {
	s, e := c.site, change.In(c.site.File)
	if in.own != nil {
		return c.inOwn(e, in.own)
	}
	if in.once == nil {
		driver := rewrite.DriverOfTx(c.tx.Type)
		if driver == nil {
			return "", errors.New("no inbox can be generated for the type of " + c.tx.Text)
		}
		_, dir := s.GeneratedDir(finding.Inbox)
		generated, err := s.Generate(finding.NewPackage{Kind: finding.Inbox, Dir: dir, Driver: driver.Name})
		if err != nil {
			return "", err
		}
		change.Needs(generated)
		in.once = generated.Types.Scope().Lookup("Once").(*types.Func)
	}
	if !types.AssignableTo(c.tx.Type, in.once.Signature().Params().At(1).Type()) {
		return "", errors.New("package " + in.once.Pkg().Name() + " is for the transactions of another driver")
	}
	return c.ifFirst(e.Qualified(in.once), c.ctx, c.tx.Text, strconv.Quote(consumerName(s, s.Types.Path(), "", maxConsumerName)), c.id), nil
}

func (c call) ifFirst(function string, args ...string) string {
	return fmt.Sprintf("if first, err := %s(%s); err != nil %s else if !first %s", function, strings.Join(args, ", "), edit.Braced(c.OnError), edit.Braced(c.OnNoRow))
}

// inOwn claims the message through the service's own function if that is in reach, and else in its table.
func (c call) inOwn(e *edit.Edits, in *facts.Inbox) (string, error) {
	s, width := c.site, maxConsumerName/2
	if table := facts.Of(s.Package).Table(in.Table); table != nil && in.Consumer != "" {
		width = min(width, widthOf(table, in.Consumer))
	}
	consumer := consumerName(s, shortName(s.Package), "", width)
	if in.Consumer == "" || c.hashes {
		c.id = strconv.Quote(consumer+"/") + "+" + c.id
	}
	if c.hashes {
		c.id = e.Import("fmt") + `.Sprintf("%.16x", ` + e.Import("crypto/sha256") + ".Sum256([]byte(" + c.id + ")))"
	}
	consumer = strconv.Quote(consumer)
	if args := c.argumentsFor(in, consumer); args != nil {
		if in.Claim.Signature().Recv() == nil {
			return c.ifFirst(e.Qualified(in.Claim), args...), nil
		}
		if recv := receiverFor(s, in.Claim); recv != "" {
			return c.ifFirst(recv+"."+in.Claim.Name(), args...), nil
		}
	}
	return c.insert(e, in, consumer)
}

// argumentsFor returns the arguments for the function of in, or nil if c cannot call it.
func (c call) argumentsFor(in *facts.Inbox, consumer string) (args []string) {
	if in.Claim == nil {
		return nil
	}
	home, sig := in.Claim.Pkg(), in.Claim.Signature()
	isHidden := !in.Claim.Exported() || sig.Recv() == nil && slices.Contains(typeutil.Dependencies(home), c.site.Types)
	if home != c.site.Types && isHidden {
		return nil
	}
	for param := range sig.Params().Variables() {
		switch isText := types.Identical(param.Type(), types.Typ[types.String]); {
		case edit.IsContext(param.Type()):
			args = append(args, c.ctx)
		case len(args) == in.TxParam && types.AssignableTo(c.tx.Type, param.Type()):
			args = append(args, c.tx.Text)
		case len(args) == in.IDParam && isText:
			args = append(args, c.id)
		case len(args) == in.ConsumerParam && isText:
			args = append(args, consumer)
		default:
			return nil
		}
	}
	return args
}

// receiverFor returns a variable at s, or a field of one, that has a method. It returns "" if there is none.
func receiverFor(s *edit.Site, method *types.Func) string {
	for _, v := range s.Vars(s.Body().Lbrace) {
		for x := range withFields(s, v) {
			found, _, _ := types.LookupFieldOrMethod(x.Type, true, s.Types, method.Name())
			iface, isInterface := x.Type.Underlying().(*types.Interface)
			if found == method || found != nil && isInterface && slices.Equal(s.Module.Implementations(iface), []*types.TypeName{edit.NameOf(method.Signature().Recv().Type())}) {
				return x.Text
			}
		}
	}
	return ""
}

// insert returns a claim that is a statement of its own.
func (c call) insert(e *edit.Edits, in *facts.Inbox, consumer string) (string, error) {
	s, driver := c.site, rewrite.DriverOfTx(c.tx.Type)
	databases := facts.Databases(s.Module)
	isMySQL := slices.Contains(databases, "mysql")
	if driver == nil || isMySQL && (len(databases) > 1 || driver.IsGorm()) { // gorm may translate the error for a duplicate
		return "", errors.New("the service's inbox, " + in.Table.String() + ", has no function that takes " + c.tx.Text + " and reports whether a message is new")
	}
	placeholder, conflict := driver.Placeholder, " ON CONFLICT DO NOTHING"
	if isMySQL { // INSERT IGNORE would also take other errors for a duplicate
		placeholder, conflict = func(int) string { return "?" }, ""
	}
	var columns, values, args []string
	for _, column := range in.Insert.Set {
		value := "CURRENT_TIMESTAMP"
		if arg, ok := map[string]string{in.ID: c.id, in.Consumer: consumer}[column.Name]; ok {
			args = append(args, arg)
			value = placeholder(len(args))
		}
		columns, values = append(columns, column.Name), append(values, value)
	}
	query := fmt.Sprintf("`INSERT INTO %s (%s) VALUES (%s)%s`",
		strings.TrimPrefix(in.Insert.Schema+"."+in.Insert.Table, "."), strings.Join(columns, ", "), strings.Join(values, ", "), conflict)
	exec, results := driver.Exec(c.tx, c.ctx, query+", "+strings.Join(args, ", "))
	if isMySQL {
		v := s.FreeName("refusal")
		c.OnError, c.OnNoRow = fmt.Sprintf("var %[1]s *%[2]s.MySQLError\nif %[3]s.As(err, &%[1]s) && %[1]s.Number == 1062 %[4]s\n%[5]s",
			v, e.Import("github.com/go-sql-driver/mysql"), e.Import("errors"), edit.Braced(c.OnNoRow), c.OnError), ""
	}
	before, after, err := c.Around(s, results)
	return before + exec + after, err
}

// shortName returns the name of p, or its path if another package of the module has that name too.
func shortName(p *edit.Package) string {
	isNamesake := func(other *edit.Package) bool { return other.Types != p.Types && other.Types.Name() == p.Types.Name() }
	if slices.ContainsFunc(p.Module.Packages, isNamesake) {
		return p.Types.Path()
	}
	return p.Types.Name()
}
