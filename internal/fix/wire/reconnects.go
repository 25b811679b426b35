package wire

import (
	"go/ast"
	"go/constant"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

const natsPath = "github.com/nats-io/nats.go"

// authOption keeps a connection open after refused logins. Old versions of nats.go lack it.
const authOption = "IgnoreAuthErrorAbort"

// ExplainReconnects ends a sentence that names the options of a connection.
func ExplainReconnects(options []string) string {
	return "nats." + strings.Join(options, " and nats.") + ", so that no outage or refused login stops the relay for good."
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
