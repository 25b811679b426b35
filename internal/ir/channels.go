package ir

// Outermost is the declared function that a literal stands in.
func (p *Program) Outermost(f *Func) *Func {
	for up := p.Funcs[f.Parent]; up != nil; up = p.Funcs[f.Parent] {
		f = up
	}
	return f
}
