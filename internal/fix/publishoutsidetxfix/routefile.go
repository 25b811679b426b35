package publishoutsidetxfix

import (
	"bytes"
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"go/ast"
	"go/format"
	"go/types"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"text/template"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file maintains the source file of a route (see route.go). The first fix creates it from
// route.go.tmpl. Each publish then adds a store function to it, and its cases to the switch in the
// relay function, unless an equal publish has done so already.

// startFunc returns the name of the function that starts the route's relay.
func (rt *route) startFunc() string {
	if rt.Types.Name() == "main" {
		return "startOutbox" + rt.number
	}
	return "StartOutbox" + rt.number
}

// storePrefix starts the name of each store function.
const storePrefix = "enqueue"

// publishWords matches the name of a publishing method. Its second group describes the message:
// it is "Order" for PublishOrderWithContext, and empty for SendMessage.
var publishWords = regexp.MustCompile(
	`^(?i:publish|enqueue|send|write|emit|produce)(Messages?|Msg)?([A-Z].*?)??(?:WithContext|Context)?$`)

// storeFuncName returns the name of the store function for c, and whether the route still lacks that function.
// Calls for which the same code is generated get the same name.
func (rt *route) storeFuncName(c *storedCall, way facts.TxSource) (name string, isNew bool) {
	base := storePrefix + phrase.UpperFirst(rt.subjectOf(c))
	for _, declared := range rt.Types.Scope().Names() {
		if strings.HasPrefix(declared, base) && rt.hasCall(declared, c, way) {
			return declared, false
		}
	}
	scratch := rt.Edits()
	store, send := rt.storeFunc(scratch, "", c, way), rt.sendCase(scratch, "", c, c.rowEncoding())
	purpose := fmt.Sprint(rt.prefix, way, store, send)
	return rt.NameFor(base, purpose), true
}

// subjectOf returns a word for what c publishes: the name of the struct that is its payload, or else
// a part of the callee's name.
func (rt *route) subjectOf(c *storedCall) string {
	if encoded := c.encoded(); len(encoded) == 1 {
		if name := edit.NameOf(encoded[0].typ); name != nil && ssax.StructOf(encoded[0].typ) != nil {
			return name.Name()
		}
	}
	if isFranzSend(rt.Site) { // the rest of ProduceSync says nothing about the message
		return "Record"
	}
	callee := heuristic.Unqualified(rt.CalleeName(rt.Call))
	return cmp.Or(publishWords.ReplaceAllString(callee, "$2"), "Message")
}

// hasCall reports whether the route's file already has the named store function for c, and the case that sends
// its rows. It compares the code, apart from white space, since the user may have edited the file.
func (rt *route) hasCall(name string, c *storedCall, way facts.TxSource) bool {
	if rt.relayFile == nil || !rt.exists {
		return false
	}
	squeeze := func(code string) string { return strings.Join(strings.Fields(code), "") }
	text, scratch := squeeze(string(rt.relayFile.Text)), rt.relayFile.Edits()
	_, store, _ := strings.Cut(rt.storeFunc(scratch, name, c, way), "\nfunc ") // without its comment
	return strings.Contains(text, squeeze(store)) &&
		strings.Contains(text, squeeze(rt.sendCase(scratch, name, c, c.rowEncoding())))
}

// addCall adds to the route's file the named store function for c, and the cases that send its rows.
func (rt *route) addCall(change *edit.Change, name string, c *storedCall, way facts.TxSource) error {
	if err := rt.ensureFile(); err != nil {
		return err
	}
	const caseOrder, funcOrder = 1, 2 // see [edit.Edits.Insert]
	for dispatch := range edit.All[*ast.SwitchStmt](rt.relayFile.Syntax) {
		if dispatch.Tag != nil && rt.relayFile.Source(dispatch.Tag) == "m.Type" {
			e := change.In(rt.relayFile)
			e.Insert(dispatch.Body.Rbrace, caseOrder, rt.sendCases(e, name, c)+"\n")
			e.Insert(rt.relayFile.Syntax.FileEnd, funcOrder, "\n"+rt.storeFunc(e, name, c, way)+"\n")
			return nil
		}
	}
	return errors.New(senderType + rt.number + " no longer switches on the type of a message")
}

// ensureFile creates rt.relayFile if the route is new.
func (rt *route) ensureFile() error {
	if rt.relayFile != nil {
		return nil
	}
	if rt.exists {
		return errors.New("the file that declares " + routeConst + rt.number + " cannot be edited")
	}
	text, err := rt.skeleton()
	if err != nil {
		return err
	}
	for _, base := range []string{"relay", "outbox_relay"} {
		if rt.relayFile = rt.Create(base+rt.number+".go", text); rt.relayFile != nil {
			return nil
		}
	}
	return errors.New("the package has no free file name for a relay")
}

// paramName returns the parameter through which the start function gets its publisher, or "" if it needs none.
func (rt *route) paramName() string {
	switch {
	case rt.client == amqpChannel: // the relay opens a channel of its own
		return "dial"
	case rt.isGlobal && rt.client == otherClient:
		return ""
	}
	return "publisher"
}

// param returns the declaration of the parameter of paramName, or "". qualify names the packages.
func (rt *route) param(qualify types.Qualifier) string {
	switch {
	case rt.paramName() == "":
		return ""
	case rt.client == amqpChannel:
		return "dial func() (*" + qualify(edit.NameOf(rt.Info.TypeOf(rt.publisher)).Pkg()) + ".Connection, error)"
	}
	return "publisher " + types.TypeString(rt.Info.TypeOf(rt.publisher), qualify)
}

//go:embed route.go.tmpl
var routeSource string

var routeTemplate = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("route").Parse(routeSource))
})

// routeData is the input of route.go.tmpl.
type routeData struct {
	Package  string // the name of the package
	Imports  string // the import specs, one on each line
	N        string // route.number
	Prefix   string // route.prefix
	Program  string // route.programVar
	Started  string // route.started
	Start    string // the name of the start function
	Outbox   string // the name of the outbox package
	Driver   string // the name of the database library
	PoolType string // the type of that library's pool
	Param    string // the declaration of the publisher parameter, or ""
	Client   client // route.client
	Library  string // the package name of Client, or "" for otherClient
	HasError bool   // whether the outbox's NewRelay also returns an error
}

// skeleton returns the text of the file for a new route, whose relay function has no case yet.
func (rt *route) skeleton() (string, error) {
	var text bytes.Buffer
	if err := routeTemplate().Execute(&text, rt.templateData()); err != nil {
		panic(err) // the template does not fit routeData
	}
	formatted, err := format.Source(text.Bytes())
	if err != nil {
		return "", errors.New("the type of the pool or the publisher cannot be named in a relay")
	}
	return string(formatted), nil
}

func (rt *route) templateData() routeData {
	// qualify adds each package that it names to one of two groups of imports.
	std, others := []string{`"context"`, `"fmt"`}, []string(nil)
	qualify := func(p *types.Package) string {
		switch spec := rt.Alias(p.Path()) + " " + strconv.Quote(p.Path()); {
		case p == rt.Types:
			return ""
		case p.Path() == "database/sql":
			std = append(std, spec)
		default:
			others = append(others, spec)
		}
		return cmp.Or(rt.Alias(p.Path()), p.Name())
	}
	data := routeData{
		Package:  rt.Types.Name(),
		N:        rt.number,
		Prefix:   rt.prefix,
		Program:  rt.programVar,
		Started:  rt.started,
		Start:    rt.startFunc(),
		Outbox:   qualify(rt.outbox.Package),
		Driver:   rt.outbox.driver.Name,
		PoolType: types.TypeString(rt.outbox.poolType(), qualify),
		Param:    rt.param(qualify),
		Client:   rt.client,
		HasError: rt.outbox.signature("NewRelay").Results().Len() == 2,
	}
	if rt.started != "" {
		std = append(std, `"sync/atomic"`)
	}
	if rt.client != otherClient {
		data.Library = qualify(edit.NameOf(rt.Info.TypeOf(rt.publisher)).Pkg())
	}
	slices.Sort(others)
	data.Imports = strings.Join(std, "\n") + "\n\n" + strings.Join(slices.Compact(others), "\n")
	return data
}
