package publishoutsidetxfix

import (
	"fmt"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file names the encodings of stored calls. Rows outlive the code that wrote them, and old and
// new replicas share a table during a deployment. So a changed encoding needs a new name, which an old
// relay refuses as an unknown type. test/compat holds rows in each encoding.

// An encoding says how a JSON object of several values holds its strings. It ends the type of a row.
type encoding string

const (
	// unnamed is for a call that stores no such string. A waiting row that does store one may be unnamed too.
	unnamed encoding = ""
	// asText holds them as JSON strings, which changes one that is not valid UTF-8. It is only read.
	asText encoding = "/text"
	// asBase64 holds them as bytes.
	asBase64 encoding = "/base64"
)

// rowEncoding returns the encoding of the new rows of c.
func (c *storedCall) rowEncoding() encoding {
	values := c.encoded()
	if len(values) > 1 && slices.ContainsFunc(values, func(v *value) bool { return ssax.IsString(v.typ) }) {
		return asBase64
	}
	return unnamed
}

// typeOf returns the type as which v is encoded among other values.
func (enc encoding) typeOf(v *value) types.Type {
	if enc == asBase64 && ssax.IsString(v.typ) {
		return fieldType(payloadField)
	}
	return v.typ
}

// sendCases returns the cases of the relay function for the rows of c. Those include the rows in other
// encodings if the module has had an outbox, since this fix may replace one that was undone.
//
// A text such as "plan" is also valid base64. A row that does not name its encoding therefore fails,
// and stays, until the user has completed its type.
func (rt *route) sendCases(e *edit.Edits, name string, c *storedCall) string {
	current := rt.sendCase(e, name, c, c.rowEncoding())
	if c.rowEncoding() == unnamed || !rt.hadOutbox() {
		return current
	}
	advice := fmt.Sprintf("say which deliverylint wrote this row: "+
		"for 0.8, run UPDATE %s SET type = '%%s%s' WHERE type = '%%[1]s'; for 0.9, put %s in place of %[2]s",
		rt.outbox.table(), asText, asBase64)
	return strings.Join([]string{
		current,
		"case " + rt.messageType(name, unnamed) + ":" +
			" // delete this case and the next if no waiting row has either type",
		fmt.Sprintf("return fmt.Errorf(%q, m.Type)", advice),
		rt.sendCase(e, name, c, asText),
	}, "\n")
}

// hadOutbox reports whether the module had a generated outbox before this run: its package, or its migration.
func (rt *route) hadOutbox() bool {
	if rt.outbox.generated == nil {
		return true
	}
	root, _ := rt.GeneratedDir(finding.Outbox)
	return memo.Get(&edit.Shared[outboxSchemas](rt.Module).Map, root, scaffold.DefinesOutbox)
}

// outboxSchemas caches scaffold.DefinesOutbox, which reads the whole module.
type outboxSchemas struct{ memo.Map[string, bool] }
