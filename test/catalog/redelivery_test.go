package catalog

import (
	"errors"
	"go/types"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// checkRetryOptions checks that each field, function and type exists.
func (s *suite) checkRetryOptions(options []catalog.RetryOption) {
	for _, o := range options {
		if o.Symbol.Package != "" {
			s.check(o.Symbol.Package, "redelivery.yaml", func(pkg *types.Package) error { return checkRetryOption(pkg, o) }, o.Symbol.String())
		}
	}
}

func checkRetryOption(pkg *types.Package, o catalog.RetryOption) error {
	obj := pkg.Scope().Lookup(o.Symbol.Name)
	if o.Symbol.Type != "" {
		owner, err := lookupType(pkg, o.Symbol.Type)
		if err != nil {
			return err
		}
		obj, _, _ = types.LookupFieldOrMethod(owner, true, pkg, o.Symbol.Name)
	}
	if obj == nil || obj.Pkg() != pkg {
		return errors.New("not declared in this package")
	}
	if o.Queue == catalog.NoArg {
		return nil
	}
	if sig, ok := obj.Type().(*types.Signature); !ok || o.Queue >= sig.Params().Len() || sig.Params().At(o.Queue).Type().String() != "string" {
		return errors.New("the queue argument is not a string")
	}
	return nil
}
