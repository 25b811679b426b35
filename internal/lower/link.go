package lower

import "go/types"

func (p *Lowerer) Own(pkg *types.Package) bool {
	for _, u := range p.Units {
		if u.Types == pkg {
			return true
		}
	}
	return false
}
