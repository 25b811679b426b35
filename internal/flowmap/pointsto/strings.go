package pointsto

import (
	"cmp"
	"go/types"
	"reflect"
	"slices"
	"strings"

	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/flowmap/deployment"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// Gap stands for an unknown part of a string.
const Gap = "{?}"

// A Text is a string. It may contain a [Gap], or ${KEY} for a setting without a known value.
type Text struct {
	Value string
	// File is the deployment file that supplies a part of the value, if any.
	File string
}

// HasGap reports whether a part of t is unknown.
func (t Text) HasGap() bool { return strings.Contains(t.Value, Gap) }

// IsConst reports whether all of t is known.
func (t Text) IsConst() bool { return !t.HasGap() && !strings.Contains(t.Value, "${") }

// Text returns the value of o, which is a gap unless o is a string.
func (o *Object) Text() Text {
	if o.kind != text {
		return Text{Value: Gap}
	}
	return o.text
}

// Texts returns the non-empty strings in s, in order. If one is constant, it is taken to
// be the default of the settings that have no value, which are omitted.
func (s *Set) Texts() []Text {
	var out []Text
	for _, o := range s.Objects() {
		if t := o.Text(); t.Value != "" {
			out = append(out, t)
		}
	}
	for _, t := range slices.Clone(out) { // a gap includes the zero value that a getter may return
		if t.HasGap() {
			out = slices.DeleteFunc(out, func(u Text) bool { return u.Value == strings.ReplaceAll(t.Value, Gap, "") })
		}
	}
	if slices.ContainsFunc(out, Text.IsConst) {
		out = slices.DeleteFunc(out, func(t Text) bool { return !t.IsConst() && !t.HasGap() })
	}
	slices.SortFunc(out, func(a, b Text) int { return cmp.Or(cmp.Compare(a.Value, b.Value), cmp.Compare(a.File, b.File)) })
	return slices.CompactFunc(out, func(a, b Text) bool { return a.Value == b.Value })
}

func (p *Program) textObject(t Text) *Object {
	if p.texts[t] == nil {
		p.texts[t] = &Object{kind: text, text: t}
	}
	return p.texts[t]
}

func (p *Program) constant(s string) *Set { return p.newSet(p.textObject(Text{Value: s})) }

func (p *Program) concat(x, y *Set) *Set {
	return p.lazySet(func(s *Set) {
		x.eachOrUnknown(func(a *Object) {
			y.eachOrUnknown(func(b *Object) {
				value := strings.ReplaceAll(a.Text().Value+b.Text().Value, Gap+Gap, Gap)
				if len(s.objects) >= limit.TextAlternatives.Max() || len(value) > limit.TextBytes.Max() {
					value = Gap
				}
				s.add(p.textObject(Text{value, cmp.Or(a.text.File, b.text.File)}))
			})
		})
	})
}

// evaluate adds the result of c to s, and reports whether c is one of the library
// functions that build, pass on or look up strings.
func (c *Call) evaluate(s *Set) bool {
	p := s.program
	pkg, name := c.Callee()
	if t := c.common.Signature().Results().At(0).Type(); catalog.ReadsSettings(pkg) && ssax.StructOf(t) != nil && p.module.declares(t) {
		s.add(&Object{kind: setting, Type: t}) // a generic decoder
		return true
	}
	if len(c.Args) == 0 {
		return false
	}
	transform := func(f func(string) []string) {
		c.Args[0].each(func(o *Object) {
			if !o.Text().IsConst() {
				s.add(o)
				return
			}
			for _, value := range f(o.text.Value) {
				s.add(p.textObject(Text{value, o.text.File}))
			}
		})
	}
	switch symbol := pkg + "." + name; {
	case symbol == "fmt.Sprintf":
		c.Args[0].eachOrUnknown(func(format *Object) { s.include(c.format(format.Text().Value)) })
	case symbol == "strings.ToLower":
		transform(func(v string) []string { return []string{strings.ToLower(v)} })
	case symbol == "strings.Split" && ssax.ConstText(c.common.Args[1]) == ",": // a string serves as a list of itself
		transform(deployment.SplitList)
	case symbol == "strings.TrimSpace", symbol == "slices.Clone", strings.HasSuffix(symbol, "/aws.String"):
		s.include(c.Args[0])
	case symbol == "cmp.Or":
		c.Args[0].each(func(list *Object) { s.include(p.member(list, selector{})) })
	case (pkg == "flag" || strings.HasSuffix(pkg, "/pflag")) && name == "String" && len(c.Args) > 1:
		s.include(c.Args[1])
	case symbol == "os.Getenv", symbol == "os.LookupEnv", catalog.ReadsSettings(pkg) && strings.Contains(name, "String"):
		c.Args[0].eachOrUnknown(func(key *Object) {
			if key.Text().IsConst() {
				p.addValues(s, deployment.Key{Path: []string{key.text.Value}}, "", !ssax.IsString(c.common.Signature().Results().At(0).Type()))
			} else {
				s.add(p.unknown)
			}
		})
	default:
		return false
	}
	return true
}

// format returns the result of the Sprintf call c.
func (c *Call) format(format string) *Set {
	p := c.Frame.Program
	args, _ := ssax.VariadicArgs(c.common.Args[1])
	verbs, rest := ssax.SplitFormat(format)
	out := p.constant("")
	for _, verb := range verbs {
		arg := p.constant(Gap)
		if i := verb.Operand; i < len(args) && strings.ContainsAny(verb.Text, "sv") && ssax.IsString(ssax.Unbox(args[i]).Type()) {
			arg = c.Frame.Value(ssax.Unbox(args[i]))
		}
		out = p.concat(p.concat(out, p.constant(verb.Before)), arg)
	}
	return p.concat(out, p.constant(rest))
}

// decodeSettings links the structs that c fills to the configuration.
func (c *Call) decodeSettings() {
	p := c.Frame.Program
	pkg, name := c.Callee()
	if !heuristic.SettingsDecoder.Matches(name) {
		return
	}
	for _, arg := range c.Args {
		arg.each(func(o *Object) {
			if o.kind != boxed || ssax.StructOf(typeutil.Dereference(o.Type)) == nil {
				return
			}
			if !catalog.ReadsSettings(pkg) && (pkg != "encoding/json" || !heuristic.ConfigType.Matches(ssax.TypeName(typeutil.Dereference(o.Type)))) {
				return
			}
			root := &Object{kind: setting, Type: typeutil.Dereference(o.Type)}
			o.inner.each(func(dst *Object) {
				if dst.kind == pointer {
					dst.inner.add(root)
				} else {
					p.assign(dst, root)
				}
			})
		})
	}
}

// addSetting adds to s the part of the configuration that sel selects from parent.
func (p *Program) addSetting(s *Set, parent *Object, sel selector) {
	if sel.name == "" || sel.typ == nil || len(parent.key.Path) > limit.SettingPath.Max() {
		s.add(p.unknown)
		return
	}
	tag := reflect.StructTag(sel.tag)
	named := func(keys ...string) string {
		for _, key := range keys {
			if name, _, _ := strings.Cut(tag.Get(key), ","); name != "" {
				return name
			}
		}
		return ""
	}
	key := deployment.Key{Path: slices.Clip(parent.key.Path), Env: named("env", "envconfig")}
	if name := named("mapstructure", "koanf", "yaml", "toml", "json", "envconfig", "env", "envPrefix", "env-prefix"); name != "" || !sel.embedded {
		key.Path = append(key.Path, cmp.Or(name, sel.name))
	}
	list, isList := sel.typ.Underlying().(*types.Slice)
	if ssax.IsString(typeutil.Dereference(sel.typ)) || isList && ssax.IsString(list.Elem()) {
		s.onDemand(func() {
			p.addValues(s, key, cmp.Or(tag.Get("default"), tag.Get("envDefault"), tag.Get("env-default")), isList)
		})
	} else {
		s.add(&Object{kind: setting, Type: sel.typ, key: key})
	}
}

func (p *Program) addValues(s *Set, key deployment.Key, byDefault string, isList bool) {
	values := p.module.settings.Lookup(p.Dir, key)
	if len(values) == 0 {
		values = []deployment.Value{{Text: cmp.Or(byDefault, "${"+strings.Join(key.Path, ".")+"}")}}
	}
	for _, v := range values {
		items := []string{v.Text}
		if isList {
			items = deployment.SplitList(v.Text)
		}
		for _, item := range items {
			s.add(p.textObject(Text{item, v.File}))
		}
	}
}

// ConstMethod returns the string that the named method of the struct o always returns, or "".
func (m *Module) ConstMethod(o *Object, name string) string {
	if o.Type == nil {
		return ""
	}
	return ssax.ConstText(ssax.SoleResult(ssax.DeclaredMethod(m.lowerer.SSA, o.Type, name)))
}

// scanRow makes the strings that c reads from a database row unknown, so that a default
// is not taken for their only value.
func (c *Call) scanRow() {
	if _, name := c.Callee(); name != "Scan" || len(c.Args) != 1 {
		return
	}
	targets, _ := ssax.VariadicArgs(c.common.Args[len(c.common.Args)-1])
	for _, target := range targets {
		if addr := ssax.Unbox(target); ssax.IsString(typeutil.Dereference(addr.Type())) {
			c.Frame.Value(addr).each(func(o *Object) {
				if o.kind == pointer {
					o.inner.add(c.Frame.Program.unknown)
				}
			})
		}
	}
}
