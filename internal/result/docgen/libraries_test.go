package docgen

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

const librariesIntro = "<!-- Generated from internal/know/catalog/libraries by `make docs`. Do not edit. -->" + `

# Supported libraries

deliverylint recognizes calls into these libraries, directly or through wrappers and generated code such as sqlc's.
A major version newer than those listed is assumed to behave like its predecessor, and a fork like its original. Other libraries are
[judged by their API](../about/limits.md#libraries-outside-the-catalog); to describe one, see
[Adding a library](adding-a-library.md). The [generated outbox](../linter/outbox-and-inbox.md#an-outbox-that-you-call) supports a shorter list.
[The catalog](../../internal/know/catalog/libraries) has the packages and functions that are covered in each module.
If the catalog lacks a method that may publish, acknowledge or write, the summary counts its calls as not checked.

For gorm.io/gen, bob and Spanner, a write is recognized, but its columns and conditions are not read. Duplicates, out-of-order messages
and outbox rows are therefore not checked there.
`

// A section of docs/reference/libraries.md lists the libraries that have one of its features
// and none of an earlier section.
type section struct {
	title    string
	features []feature
}

type feature struct {
	name  string
	kinds []catalog.Kind
}

var sections = []section{
	{"Brokers, job queues and outboxes", []feature{
		{"publishing", []catalog.Kind{catalog.Publish, catalog.PublishChannel}},
		{"consuming", []catalog.Kind{catalog.Receive, catalog.Handler, catalog.Ack}},
		{"transactional enqueue", []catalog.Kind{catalog.OutboxWrite, catalog.OutboxPublisher}},
	}},
	{"Databases, ORMs and other stores", []feature{
		{"transactions", []catalog.Kind{catalog.Begin, catalog.Commit, catalog.RunInTx}},
		{"queries", []catalog.Kind{catalog.SQL, catalog.Read, catalog.Write}},
		{"keys", []catalog.Kind{catalog.Dedupe, catalog.Recall, catalog.Remember}},
	}},
	{"Webhooks and external services", []feature{
		{"webhooks", []catalog.Kind{catalog.Verify}},
		{"external calls", []catalog.Kind{catalog.SideEffect}},
	}},
	{title: "Other"},
}

// A library is one row of the page: a module in all its major versions. Several catalog
// files can contribute to it.
type library struct {
	modules []string
	kinds   []catalog.Kind
}

func (l library) has(kind catalog.Kind) bool { return slices.Contains(l.kinds, kind) }

func readLibraries(t *testing.T) map[string]library {
	names, err := filepath.Glob("../../know/catalog/libraries/*.yaml")
	if err != nil || len(names) == 0 {
		t.Fatalf("no catalog files: %v", err)
	}
	libraries := map[string]library{}
	for _, name := range names {
		data, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		var file struct {
			Modules, Packages []string
			Functions         map[string]struct{ Kind catalog.Kind }
			Handlers          []struct{ Method string }
		}
		if err := yaml.Unmarshal(data, &file); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if len(file.Modules) == 0 { // the standard library
			file.Modules = file.Packages
		}
		var kinds []catalog.Kind
		for _, f := range file.Functions {
			kinds = append(kinds, f.Kind)
		}
		if len(file.Handlers) > 0 {
			kinds = append(kinds, catalog.Handler)
		}
		for _, path := range file.Modules {
			base := trimVersion(path)
			l := libraries[base]
			libraries[base] = library{append(l.modules, path), append(l.kinds, kinds...)}
		}
	}
	return libraries
}

// unreadQueries lists the modules whose statements the analysis does not read.
var unreadQueries = []string{"gorm.io/gen", "github.com/stephenafamo/bob", "cloud.google.com/go/spanner"}

// row returns the index of the library's section and its table row.
func (l library) row() (int, string) {
	index := len(sections) - 1
	var names []string
	for i, s := range sections {
		for _, f := range s.features {
			if slices.ContainsFunc(f.kinds, l.has) {
				index, names = min(index, i), append(names, f.name)
			}
		}
	}
	if i := slices.Index(names, "queries"); i >= 0 && slices.Contains(unreadQueries, l.modules[0]) {
		names[i] = "writes without their columns"
	}
	if len(names) == 0 {
		names = []string{"helpers"}
	}
	return index, fmt.Sprintf("| %s | %s |\n", joinVersions(l.modules), strings.Join(names, ", "))
}

// trimVersion returns a module path without its major version suffix.
func trimVersion(path string) string {
	if base, ok := strings.CutSuffix(strings.TrimRight(path, "0123456789"), "/v"); ok {
		return base
	}
	return path
}

// joinVersions lists the paths of one module, shortening all but the first to their suffix.
func joinVersions(paths []string) string {
	var list []string
	for i, path := range slices.Compact(slices.Sorted(slices.Values(paths))) {
		if i > 0 {
			path = strings.TrimPrefix(path, trimVersion(path))
		}
		list = append(list, "`"+path+"`")
	}
	return strings.Join(list, ", ")
}

// TestLibrariesPageIsFresh compares docs/reference/libraries.md with the catalog; -update writes it.
func TestLibrariesPageIsFresh(t *testing.T) {
	rows := make([][]string, len(sections))
	for _, lib := range readLibraries(t) {
		i, row := lib.row()
		rows[i] = append(rows[i], row)
	}
	page := bytes.NewBufferString(librariesIntro)
	for i, s := range sections {
		slices.Sort(rows[i])
		fmt.Fprintf(page, "\n## %s\n\n| Module | Recognized |\n|---|---|\n%s", s.title, strings.Join(rows[i], ""))
	}
	writeSenders(t, page)
	page.WriteString(libraryLimits)
	compare(t, "../../../docs/reference/libraries.md", page.Bytes())
}

const libraryLimits = `
## Limits

Some uses of a supported library are not checked:

| Kind | Example | What to do |
|---|---|---|
| A message that is received through an ordinary read | Redis's XRANGE, or a watch on a NATS key-value bucket | [Mark the handler](../linter/describing-code.md#a-missed-handler), because the report does not list it |
| SQL text that deliverylint cannot reconstruct | The result of goqu's ToSQL | [Declare the function](../linter/advanced.md#functions) with its statement |
| A transaction whose extent is unclear | Options for a transaction manager, or a publish in a hook of bun or GORM | Check yourself what commits together |
| A callback that runs at an unknown time, or whose error comes back in a list | A worker pool that is not among the [known helpers](../../internal/know/catalog/callbacks.yaml) | Make the callback fail, and expect a redelivery |
| The keys and batches of DynamoDB | A conditional put with values that do not come from the message, or a retry of a batch's failed items | Deliver a message twice, and make one item fail |

The rules also assume these things:

- **Redis is a database** if the program has no other, or if the calling code is named like a repository. RPUSH, LPUSH and XADD are publishes.
  A key that expires, or is named like a cache or a lock, holds no state unless a command adds an amount to it.
- **A Lambda function that returns batchItemFailures** has ReportBatchItemFailures turned on. Check that in your deployment.
- **A Lambda function whose caller waits for the answer,** as API Gateway does, receives no messages unless it is a webhook.
`

const sendersIntro = `
## Webhook senders

A sender is recognized by its library, or by a header that the endpoint or its middleware reads. If it retries only on request,
an error status saves no event: store the event first, and handle it in a job. A header that changes with each attempt is
neither a key nor a version. A blank is not known.

| Sender | Retries | ID | Time of the event | Changes with each attempt |
|---|---|---|---|---|
`

func writeSenders(t *testing.T, page *bytes.Buffer) {
	senders, err := catalog.Senders()
	if err != nil {
		t.Fatal(err)
	}
	cell := func(part catalog.WebhookPart) string {
		if part.Header != "" {
			return "header " + codeList([]string{part.Header})
		}
		return codeList(part.Fields)
	}
	page.WriteString(sendersIntro)
	var others []string
	for _, s := range senders {
		eventTime := cell(s.Time)
		if s.HasCoarseTime {
			eventTime += ", in whole seconds, which do not order events"
		}
		switch {
		case s.Source != "":
			fmt.Fprintf(page, "| [%s](%s) | %s | %s | %s | %s |\n", s.Name, s.Source, s.Retries, cell(s.ID), eventTime, codeList(s.PerAttempt))
		case cmp.Or(string(s.Retries), cell(s.ID), cell(s.Time), codeList(s.PerAttempt)) != "":
			t.Errorf("the facts of %s have no source", s.Name)
		default:
			others = append(others, s.Name)
		}
	}
	fmt.Fprintf(page, "\nThese are only recognized: %s.\n", strings.Join(others, ", "))
}

func codeList(names []string) string {
	if len(names) == 0 {
		return ""
	}
	return "`" + strings.Join(names, "`, `") + "`"
}
