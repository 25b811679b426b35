package catalog

import (
	"cmp"
	_ "embed"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// This file reads durability.yaml, which ranks the values of the options that decide whether a message outlives a failure.

//go:embed durability.yaml
var durabilityFile []byte

// A Strength ranks the value of an option.
type Strength uint8

// The strengths. Of several options that make up one guarantee, the greatest counts.
const (
	Strong Strength = iota + 1
	UnknownStrength
	Weak
)

// A Guarantee is a property of a queue, message or consumer, such as being durable.
type Guarantee struct {
	// Subject is a noun phrase, and Before the predicate that says that it had the property.
	// After is a clause for the lack of it, and Harm one for the consequence.
	Subject, Before, After, Harm string
	// Publishes reports whether it concerns the sender of a message.
	Publishes bool
	// Orders reports whether it concerns the order of a topic's messages, and not their loss.
	Orders bool
	// Unless names a [RetryOption] with which a weak value may do no harm.
	Unless  string
	Options []*RankedOption
}

// A RankedOption is a way in which a library gives or withholds a guarantee.
type RankedOption struct {
	Guarantee string
	Packages  []string
	// One of these lists is set. Funcs holds Func or Type.Method, where the type * is any. Literals holds
	// struct or map types, Fields paths such as Type.Field.Field, and Keys the keys of any map.
	Funcs, Literals, Fields, Keys []string
	// Name is the index of the argument, or the field, that names the queue, topic or consumer.
	// For a field, that is an argument of the library call which is given its struct.
	Name string
	// Args are the arguments of a function that hold the value.
	Args []int
	// Strong and Weak list values. "empty" is the empty string, "+" is any other positive number,
	// and "*" any other value, constant or not.
	Strong, Weak []string
	// Is applies if there is no value.
	Is Strength
	// IsDefault reports whether it applies only if no other option is given to the call or literal.
	IsDefault bool
	// PassedTo, if not empty, names the functions that heed a default. It is undecided unless its value is given to one.
	PassedTo []string
	// UnlessArg is an argument that makes the library disregard the option if it is true, or [NoArg].
	UnlessArg int
	// NeedsField names a field without which the library disregards the option, or is "".
	NeedsField string
}

// StrengthOf ranks a value of o.
func (o *RankedOption) StrengthOf(value string, isConstant bool) Strength {
	n, _ := strconv.Atoi(value)
	value = cmp.Or(value, "empty")
	switch {
	case isConstant && slices.Contains(o.Weak, value):
		return Weak
	case isConstant && slices.Contains(o.Strong, value):
		return Strong
	case isConstant && n > 0 && slices.Contains(o.Weak, "+"):
		return Weak
	case isConstant && n > 0 && slices.Contains(o.Strong, "+"), slices.Contains(o.Strong, "*"):
		return Strong
	}
	return UnknownStrength
}

var rankedOptionFields = []field[RankedOption]{
	{key: "packages", put: func(p *problems, o *RankedOption, v pair) { o.Packages = p.texts(v) }},
	{key: "funcs", put: func(p *problems, o *RankedOption, v pair) { o.Funcs = p.texts(v) }},
	{key: "literals", put: func(p *problems, o *RankedOption, v pair) { o.Literals = p.texts(v) }},
	{key: "fields", put: func(p *problems, o *RankedOption, v pair) { o.Fields = p.texts(v) }},
	{key: "keys", put: func(p *problems, o *RankedOption, v pair) { o.Keys = p.texts(v) }},
	{key: "passed-to", put: func(p *problems, o *RankedOption, v pair) { o.PassedTo = p.texts(v) }},
	{key: "strong", put: func(p *problems, o *RankedOption, v pair) { o.Strong = p.texts(v) }},
	{key: "weak", put: func(p *problems, o *RankedOption, v pair) { o.Weak = p.texts(v) }},
	{key: "args", put: func(p *problems, o *RankedOption, v pair) { o.Args = slicex.Map(p.items(v), p.index) }},
	{key: "is", put: func(p *problems, o *RankedOption, v pair) {
		o.Is = map[string]Strength{"strong": Strong, "weak": Weak}[p.oneOf(v, "strong", "weak")]
	}},
	textField("name", "", func(o *RankedOption) *string { return &o.Name }),
	indexField("unless-arg", "", func(o *RankedOption) *int { return &o.UnlessArg }),
	textField("needs-field", "", func(o *RankedOption) *string { return &o.NeedsField }),
	truthField("default", "", func(o *RankedOption) *bool { return &o.IsDefault }),
}

var guarantees = sync.OnceValue(func() map[string]Guarantee {
	all := readTable("durability.yaml", durabilityFile, []field[Guarantee]{
		textField("subject", "", func(g *Guarantee) *string { return &g.Subject }),
		textField("before", "", func(g *Guarantee) *string { return &g.Before }),
		textField("after", "", func(g *Guarantee) *string { return &g.After }),
		textField("harm", "", func(g *Guarantee) *string { return &g.Harm }),
		textField("unless", "", func(g *Guarantee) *string { return &g.Unless }),
		truthField("publishes", "", func(g *Guarantee) *bool { return &g.Publishes }),
		truthField("orders", "", func(g *Guarantee) *bool { return &g.Orders }),
		{key: "options", put: func(p *problems, g *Guarantee, v pair) {
			for _, item := range p.items(v) {
				o := &RankedOption{Is: UnknownStrength, UnlessArg: NoArg}
				readFields(p, item, o, rankedOptionFields)
				g.Options = append(g.Options, o)
			}
		}},
	})
	for name, g := range all {
		for _, o := range g.Options {
			o.Guarantee = name
		}
	}
	return all
})

// GuaranteeOf returns the guarantee with the given name.
func GuaranteeOf(name string) Guarantee { return guarantees()[name] }

// RankedOptions returns the options of all guarantees.
func RankedOptions() (options []*RankedOption) {
	for _, name := range slices.Sorted(maps.Keys(guarantees())) {
		options = append(options, guarantees()[name].Options...)
	}
	return options
}

// rankedByName holds the options by the last element of each of their names.
var rankedByName = sync.OnceValue(func() map[string][]*RankedOption {
	index := map[string][]*RankedOption{}
	for _, o := range RankedOptions() {
		names := slices.Clone(o.Keys)
		for _, name := range slices.Concat(o.Funcs, o.Literals, o.Fields) {
			names = append(names, name[strings.LastIndexByte(name, '.')+1:])
		}
		for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
			index[name] = append(index[name], o)
		}
	}
	return index
})

// FindRankedOptions returns the options that list s, in any major version of its package. The type of a field
// is the path to it. A key has only a name.
func FindRankedOptions(s Symbol) (options []*RankedOption) {
	for _, o := range rankedByName()[s.Name] {
		pkg, _ := splitMajor(s.Package)
		isPackage := func(listed string) bool { listed, _ = splitMajor(listed); return listed == pkg }
		isName := func(listed string) bool {
			return listed == strings.TrimPrefix(s.Type+"."+s.Name, ".") || listed == "*."+s.Name
		}
		isMember := slices.ContainsFunc(o.Packages, isPackage) && slices.ContainsFunc(slices.Concat(o.Funcs, o.Literals, o.Fields), isName)
		if isMember || s.Package == "" && slices.Contains(o.Keys, s.Name) {
			options = append(options, o)
		}
	}
	return options
}
