package catalog

import (
	"github.com/goccy/go-yaml/ast"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
)

// Config is what a user's file says beside its entries. The catalog only reads
// it; what the names mean is the driver's.
type Config struct {
	File string
	// Rules are the settings of analyzers and their categories, in file order.
	Rules []RuleSetting
	// Exclude are the globs of paths that are left out.
	Exclude []Named
	// Disabled are the globs of paths in which one rule or category is off.
	Disabled []RulePaths
	// Schema are the globs of SQL files that are read although git ignores them.
	Schema []Named
	// Outbox and Inbox name what holds events to be sent and deliveries that
	// were handled.
	Outbox, Inbox Names
	// Required are the entries under require.
	Required []Requirement
	// Confirmed are the functions under guesses.
	Confirmed []NamedSymbol
	// Assumptions are the entries under assume.
	Assumptions []Assumption
	// Doubtful is the value of the key doubtful, or "".
	Doubtful Doubtful
	// DoubtfulSource is the file and line of that key.
	DoubtfulSource string
}

// A Doubtful says what becomes of the findings that rest on a guess or on a possible callee.
type Doubtful string

// The values of the key doubtful.
const (
	DoubtfulBySize   Doubtful = "auto" // they are withheld in a large module
	DoubtfulShown    Doubtful = "show"
	DoubtfulWithheld Doubtful = "withhold"
)

// DoubtfulValues returns those values.
func DoubtfulValues() []string {
	return []string{string(DoubtfulBySize), string(DoubtfulShown), string(DoubtfulWithheld)}
}

// RuleSetting turns a rule on or off, or sets its tier.
type RuleSetting struct {
	// Rule is a rule's or a category's name as written.
	Rule string
	// Value is "on", "off", "error" or "warning".
	Value  string
	Source string
}

// RulePaths are the globs that are listed for a rule or category.
type RulePaths struct {
	Rule  Named
	Paths []Named
}

// Named is a word of the user's with its place.
type Named struct {
	Name, Source string
}

// NamedSymbol is a function of the user's with its place.
type NamedSymbol struct {
	Symbol Symbol
	Source string
}

// Names are the tables and functions of an outbox or inbox.
type Names struct {
	Tables    []Named
	Functions []NamedSymbol
}

// A userFile is all that a user's file says.
type userFile struct {
	Config
	entries library
}

// sections are the keys of a user's file, in the order of the manual. Only their schema needs rules.
func sections(rules []string) []field[userFile] {
	return []field[userFile]{
		{"functions", "What a function or method does, such as publishing a message. List each function by its full name.",
			functionsSchema(), func(p *problems, c *userFile, v pair) { p.readFunctions(&c.entries, v, parseFuncName) }},
		{"types", "The types that represent database handles, messages and producers.",
			typesSchema(), func(p *problems, c *userFile, v pair) { p.readTypes(&c.entries, v, parseTypeName) }},
		{"handlers", "The methods that a library or framework calls with deliveries.",
			handlersSchema(), func(p *problems, c *userFile, v pair) { p.readHandlers(&c.entries, v) }},
		{"rules", "Turns a rule or a category on or off, or sets its severity. The value on keeps the default severity.",
			keyedBy(enum(rules...), enum(ruleValues()...)), (*problems).readRules},
		{"paths", "Which files are read or left out.",
			objectOf(pathFields), func(p *problems, c *userFile, v pair) { readFields(p, v, &c.Config, pathFields) }},
		{"outbox", "The outbox, which stores events until a relay publishes them.",
			objectOf(nameFields), func(p *problems, c *userFile, v pair) { readFields(p, v, &c.Outbox, nameFields) }},
		{"inbox", "The inbox, which stores the IDs of handled messages.",
			objectOf(nameFields), func(p *problems, c *userFile, v pair) { readFields(p, v, &c.Inbox, nameFields) }},
		{"messages", "The fields that identify and order a message. List each message by the full name of its Go type.",
			messagesSchema(), func(p *problems, c *userFile, v pair) { p.readMessages(&c.entries, v, parseTypeName) }},
		{"tables", "What a table is for, and how its rows may change. List each table, collection or entity by its name; * stands for all other tables.",
			tablesSchema(), func(p *problems, c *userFile, v pair) { p.readTables(&c.entries, v) }},
		{"topics", "The guarantees that the messages of a topic need. List each topic, subject or queue by its name, in which * matches any text.",
			mapOf(intentSchema()), func(p *problems, c *userFile, v pair) { p.readTopics(&c.entries, v) }},
		{"publishers", "The guarantees that the messages of one publisher need. List each publishing function by its full name.",
			keyedBy(schema{"pattern": symbolPattern}, intentSchema()), func(p *problems, c *userFile, v pair) { p.readPublishers(&c.entries, v) }},
		{"doubtful", "Whether to show low-confidence findings, which rest on a name or on one of several possible callees. The default, auto, hides these findings in a large module.",
			enum(DoubtfulValues()...), (*problems).readDoubtful},
		{"guesses", "Confirms that a function does what its name suggests, so that its findings are never hidden. List each function by its full name.",
			keyedBy(schema{"pattern": symbolPattern}, enum(confirmed)), (*problems).readGuesses},
		{"assume", "Facts about your deployment that an automatic fix may assume. List each function by its full name. These settings change no finding.",
			keyedBy(schema{"pattern": symbolPattern}, objectOf(assumptionFields)), (*problems).readAssumptions},
		{"require", "Your team's requirements for all code. Code that cannot be shown to meet a requirement is reported too.",
			objectOf(requireFields()), func(p *problems, c *userFile, v pair) { readFields(p, v, &c.Config, requireFields()) }},
		{"version", "The version of this format. It may be left out.", schema{"const": 1}, (*problems).readVersion},
	}
}

// readConfig reads a user's file: entries with fully qualified names, and the
// settings.
func readConfig(file string, data []byte) (*library, *Config, error) {
	p := &problems{file: file}
	cfg := &userFile{Config: Config{File: file}}
	table := sections(nil)
	body := p.parseDocument(data)
	for _, err := range yamlfile.JoinSections(body) {
		p.add(err.Line, "%s", err.Message)
	}
	for _, v := range p.mapping(body, "the file") {
		readField(p, "", v, cfg, table)
	}
	return &cfg.entries, &cfg.Config, p.err()
}

var pathFields = []field[Config]{
	{"exclude", "Patterns of files and folders, relative to this file's folder or the module's root; ** stands for any folders.",
		listOf(textShape), func(p *problems, c *Config, v pair) { c.Exclude = p.named(v) }},
	{"disable", "For a rule or category, the patterns of the files and folders in which it is off, written as for exclude.",
		mapOf(listOf(textShape)), (*problems).readDisabledPaths},
	{"schema", "Patterns of SQL files that describe the schema although git ignores them, written as for exclude.",
		listOf(textShape), func(p *problems, c *Config, v pair) { c.Schema = p.named(v) }},
}

var nameFields = []field[Names]{
	{"tables", "The names of tables.", listOf(textShape), func(p *problems, n *Names, v pair) { n.Tables = p.named(v) }},
	{"functions", "The full names of the functions that write its rows.", listOf(schema{"type": "string", "pattern": symbolPattern}),
		func(p *problems, n *Names, v pair) { n.Functions = p.symbols(v) }},
}

// ruleValues are what a rule may be set to.
func ruleValues() []string { return []string{"on", "off", "error", "warning"} }

// ruleLists holds the keys under which other linters list their rules, with our value for such a rule.
var ruleLists = map[string]string{"enable": "on", "select": "on", "disable": "off", "ignore": "off"}

func (p *problems) readVersion(_ *userFile, v pair) {
	if version := p.scalar(v); version != "1" {
		p.add(v.line, "version %s is not known, only 1 is", version)
	}
}

func (p *problems) readRules(cfg *userFile, section pair) {
	for _, v := range p.mapping(section.value, section.key) {
		if value, isList := ruleLists[v.key]; isList {
			example := "RULE"
			if list, ok := v.value.(*ast.SequenceNode); ok && len(list.Values) > 0 {
				example = yamlfile.Scalar(list.Values[0])
			}
			p.add(v.line, "rules: %s is no rule: give each rule a line of its own, such as %s: %s", v.key, example, value)
			continue
		}
		value := p.oneOf(v, ruleValues()...)
		cfg.Rules = append(cfg.Rules, RuleSetting{Rule: v.key, Value: value, Source: p.source(v.line)})
	}
}

func (p *problems) readDisabledPaths(cfg *Config, section pair) {
	for _, v := range p.mapping(section.value, section.key) {
		cfg.Disabled = append(cfg.Disabled, RulePaths{Named{v.key, p.source(v.line)}, p.named(v)})
	}
}

func (p *problems) readDoubtful(cfg *userFile, v pair) {
	cfg.Doubtful, cfg.DoubtfulSource = Doubtful(p.oneOf(v, DoubtfulValues()...)), p.source(v.line)
}

// confirmed is the only value under guesses. A wrong guess needs no entry.
const confirmed = "confirmed"

func (p *problems) readGuesses(cfg *userFile, section pair) {
	for _, v := range p.mapping(section.value, section.key) {
		sym, err := parseFuncName(v.key)
		if err != nil {
			p.add(v.line, "%v", err)
		} else if p.oneOf(v, confirmed) != "" {
			cfg.Confirmed = append(cfg.Confirmed, NamedSymbol{Symbol: sym, Source: p.source(v.line)})
		}
	}
}

func (p *problems) named(v pair) []Named {
	return slicex.Map(p.items(v), func(item pair) Named { return Named{p.text(item), p.source(item.line)} })
}

func (p *problems) symbols(v pair) []NamedSymbol {
	var list []NamedSymbol
	for _, item := range p.items(v) {
		sym, err := parseFuncName(p.text(item))
		if err != nil {
			p.add(item.line, "%v", err)
			continue
		}
		list = append(list, NamedSymbol{Symbol: sym, Source: p.source(item.line)})
	}
	return list
}
