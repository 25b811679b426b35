package claim

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/txregion"
)

// A doClaim moves a region into a callback of Do.
type doClaim struct {
	*txregion.Callback
	site    *edit.Site
	inbox   *types.Package
	id      *messageID
	request Request
}

func planDo(r Request, inbox *types.Package, id *messageID) (*doClaim, error) {
	s := r.Write
	if callers, _ := facts.HandlerCalls(s); facts.TxRunner(s) != nil || slices.ContainsFunc(callers, facts.MayBeInTx) {
		return nil, errors.New("a caller's transaction is already open here")
	}
	region, err := r.Callback(id.message)
	if err != nil {
		return nil, err
	}
	return &doClaim{region, s, inbox, id, r}, nil
}

func (c *doClaim) edit(change *edit.Change) ([]string, error) {
	s, e := c.site, change.In(c.site.File)
	outer := contextFor(s, c)
	inner := outer
	if !token.IsIdentifier(outer) {
		for inner = "ctx"; edit.Mentions(s.Function(), inner); {
			inner = "tx" + phrase.UpperFirst(inner)
		}
	}
	if outer == "" {
		outer = e.Import("context") + ".Background()"
	}
	list, i := s.Enclosing(c.Nodes[0]).Block()
	if list == nil {
		return nil, errors.New("the write is in the header of a case")
	}
	// The walk runs twice, because its edits must follow the opening of Do, which names its pool.
	region := txregion.Region{Write: s, Nodes: c.Nodes, Context: inner, IsRelease: c.request.IsRelease}
	joined, err := txregion.Join(s.Change(), region)
	if err != nil {
		return nil, err
	}
	scope, id := c.inbox.Scope(), c.id.load(e, s, list[i])
	assumptions := joined.Assumptions
	if isOneStatement := c.Nodes[0] == ast.Node(s.Call) && writingCallees(s) == 0; !isOneStatement {
		assumptions = append(assumptions, "an error may roll back all writes in "+c.inbox.Name()+".Do")
	}
	outside := facts.EffectsOf(s.Package, edit.Span{From: s.Body().Pos(), To: c.Pos()}) | facts.EffectsOf(s.Package, edit.Span{From: c.End(), To: s.Body().End()})
	if outside.Any(facts.WritesStore | facts.Publishes | facts.CallsOut) {
		assumptions = append(assumptions, "a duplicate may repeat the code outside "+c.inbox.Name()+".Do")
	}
	outer, err = c.onPool(change, outer, joined)
	if err != nil {
		return nil, err
	}
	do, consumer := e.Qualified(scope.Lookup("Do")), consumerName(s, s.Types.Path(), c.label(), maxConsumerName)
	c.Open(e, s, fmt.Sprintf("%s(%s, %q, %s, ", do, outer, consumer, id.expr(e, scope.Lookup("ID"))), inner)
	_, _ = txregion.Join(change, region)
	c.Close(e, s)
	return append(c.id.assumptions(), assumptions...), nil
}

func (c *doClaim) checkAnswers() error {
	return cmp.Or(facts.MayAddErrors(c.site), facts.MayFailLike(c.site), facts.MayClaim(c.site, c, facts.CommitByDo))
}

// onPool returns the context ctx with the pool of the writes, so that Do can claim the message
// before it runs them. If the handler cannot name that pool, the program's startup code does.
func (c *doClaim) onPool(change *edit.Change, ctx string, joined txregion.Joined) (string, error) {
	e, scope := change.In(c.site.File), c.inbox.Scope()
	on, onDefault, setDefault := scope.Lookup("On"), scope.Lookup("OnDefault"), scope.Lookup("SetDefault")
	switch {
	case joined.Pool == "" && len(joined.Handovers) == 0:
		return "", errors.New("the message must be claimed before the writes run, but their pool is not known here or where the program starts")
	case on == nil || joined.Pool == "" && (onDefault == nil || setDefault == nil):
		return "", errors.New("package " + c.inbox.Name() + " is too old to claim a message before the writes run")
	case joined.Pool != "":
		return e.Qualified(on) + "(" + ctx + ", " + joined.Pool + ")", nil
	}
	for _, h := range joined.Handovers {
		at := change.In(h.File)
		switch text := at.Qualified(setDefault) + "(" + h.Pool + ")"; {
		case strings.Contains(h.File.Source(h.File.Enclosing(h.Stmt).Body()), text): // from an earlier fix
		case h.After:
			at.InsertAfter(h.Stmt, text)
		default:
			insertBefore(at, h.File.Enclosing(h.Stmt), h.Stmt, text)
		}
	}
	return e.Qualified(onDefault) + "(" + ctx + ")", nil
}

// label tells the claim from others in its function. It names the first call of the
// region that writes, with a number if the function has made such a call before.
func (c *doClaim) label() string {
	s, counts := c.site, map[string]int{}
	for call := range edit.All[*ast.CallExpr](s.Body()) {
		if !facts.EffectsOf(s.Package, call).Any(facts.WritesStore) {
			continue
		}
		name := s.CalleeName(call)
		name = "/" + name[strings.LastIndexByte(name, '.')+1:]
		counts[name]++
		switch {
		case !edit.Encloses(c, call):
		case counts[name] > 1:
			return name + "#" + strconv.Itoa(counts[name])
		default:
			return name
		}
	}
	return ""
}
