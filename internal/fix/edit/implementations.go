package edit

import "go/types"

// Implementations returns the concrete package-level types of the module that implement
// iface, directly or through a pointer.
func (m *Module) Implementations(iface *types.Interface) []*types.TypeName {
	if m.byMethod == nil {
		m.indexMethods()
	}
	if iface.NumMethods() == 0 {
		return nil
	}
	var out []*types.TypeName
	for _, t := range m.byMethod[iface.Method(0).Name()] {
		if types.Implements(types.NewPointer(t.Type()), iface) {
			out = append(out, t)
		}
	}
	return out
}

func (m *Module) indexMethods() {
	m.byMethod = map[string][]*types.TypeName{}
	for _, p := range m.Packages {
		for _, name := range p.Types.Scope().Names() {
			if t, ok := p.Types.Scope().Lookup(name).(*types.TypeName); ok && !t.IsAlias() {
				for method := range types.NewMethodSet(types.NewPointer(t.Type())).Methods() {
					m.byMethod[method.Obj().Name()] = append(m.byMethod[method.Obj().Name()], t)
				}
			}
		}
	}
}
