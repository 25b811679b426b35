package plan

// guardThenEdit plans a repair whose edit type-checks, but may let a late retry overwrite newer state.
func (p *planner) guardThenEdit() {
	p.unlessRedone("guard first: make sure that no write of the handler lets an older message undo a newer one.",
		"")
	p.note("A retry of the same message must still get to the work that has failed.",
		"For such guards, see deliverylint explain assignstate.")
	p.stepAt(p.f.Pos, "Only then pass the failure on, so that the message comes again:", p.f.NoFix.AfterGuard)
}
