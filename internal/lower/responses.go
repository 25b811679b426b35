package lower

import (
	"go/constant"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// reply tells the status that a call sets, by the number that it is given beside, or
// through, what answers the request.
func (b *builder) reply(c *ssa.CallCommon) ir.Reply {
	recv, args := ssax.ReceiverAndArgs(c)
	through := recv != nil && responds(recv.Type())
	if !through && !slices.ContainsFunc(args, givenToRespond) {
		return ir.NoReply
	}
	for _, a := range args {
		if status, ok := statusOf(a); ok && (status == 201 || status == 202) {
			return ir.Promises
		} else if ok && status < 300 {
			return ir.Accepts
		} else if ok && status < 600 {
			return ir.Refuses
		}
	}
	name := strings.ToLower(calledName(c))
	if through {
		if strings.Contains(name, "status") || strings.HasPrefix(name, "writeheader") || strings.HasPrefix(name, "abort") {
			return ir.SomeReply
		}
		return ir.NoReply
	}
	if fn := c.StaticCallee(); fn != nil && len(fn.Blocks) > 0 || heuristic.HasAny(name, "err", "fail", "bad", "internal", "problem") {
		return ir.SomeReply // a helper of the module's own
	}
	return ir.NoReply
}

// givenToRespond: an argument, whatever interface it is handed on as, answers a request.
func givenToRespond(v ssa.Value) bool {
	switch x := v.(type) {
	case *ssa.MakeInterface:
		v = x.X
	case *ssa.ChangeInterface:
		v = x.X
	}
	return responds(v.Type())
}

// responds: a value of the type answers a request.
func responds(t types.Type) bool {
	n := ssax.NamedOf(t)
	if n == nil || n.Obj().Pkg() == nil || n.Obj().Name() == "Request" || strings.HasSuffix(n.Obj().Name(), "ProxyRequest") {
		return false
	}
	return n.Obj().Name() == "ResponseWriter" || ssax.IsRequest(t)
}

// statusOf is a constant that may be the status of a response, or that one is made with.
func statusOf(v ssa.Value) (int64, bool) {
	if m, ok := v.(*ssa.MakeInterface); ok {
		v = m.X
	}
	if made, ok := v.(*ssa.Call); ok {
		for _, a := range made.Call.Args {
			if c, ok := a.(*ssa.Const); ok {
				if status, ok := statusOf(c); ok && status < 600 {
					return status, true
				}
			}
		}
	}
	c, ok := v.(*ssa.Const)
	if !ok || c.Value == nil || c.Value.Kind() != constant.Int {
		return 0, false
	}
	status, exact := constant.Int64Val(c.Value)
	return status, exact && status >= 100
}

// calledName is the name of what is called.
func calledName(c *ssa.CallCommon) string {
	if c.IsInvoke() {
		return c.Method.Name()
	}
	if fn := c.StaticCallee(); fn != nil {
		return fn.Name()
	}
	return ""
}

// Agrees: a 2xx.
func Agrees(r ir.Reply) bool { return r == ir.Accepts || r == ir.Promises }

// Replies: the function is given what answers a request.
func Replies(f *ir.Func) bool {
	return slices.ContainsFunc(f.Params, func(q ir.Param) bool { return q.Type == "ResponseWriter" || q.Request })
}
