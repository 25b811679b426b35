package ir

// A Payload is a struct of plain data. Its name is that of an event or entity, unlike that of a
// service or repository.
type Payload struct {
	Type string
	// Versions names the fields that may number the states of an entity.
	Versions []string
	// Time is the field that appears to say when it changed, or "".
	Time string
	// Fields names its exported fields, and Undecoded the paths of those fields that a decoder does not set.
	Fields, Undecoded []string
}

// PayloadNamed returns the payload of f with the given short type name, or nil.
func (f *Func) PayloadNamed(name string) *Payload {
	for _, p := range f.Payloads {
		if p.Type == name {
			return p
		}
	}
	return nil
}
