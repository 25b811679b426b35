package driver

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"go/format"
	"io"
	"os"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/atomicfile"
	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/directive"
)

const declareHelp = `Usage: deliverylint declare [flags] [packages]

Prints annotations that describe interface methods, function fields and handlers.
They give drivers that see one package at a time, such as Bazel's nogo, the
results of analyzing the whole module. go vet and golangci-lint do not need them.

    //deliverylint:publish
    Publish(ctx context.Context, e Event) error

Flags:
  -w        write the annotations and remove stale ones
  -check    exit with code 1 if any is missing or stale; change nothing
  -C, -tags, -test, -config: see deliverylint lint -h

Your own annotations are kept if they give a reason or the analysis finds nothing
for them. A notify annotation with a reason overrides the analysis:

    //deliverylint:notify the page reloads anyway

The manual's page "Adding a library" lists the verbs and properties.
`

// declareOptions are the flags of declare.
type declareOptions struct {
	options
	write, check bool
}

func runDeclare(ctx context.Context, env Env, args []string) (int, error) {
	var o declareOptions
	set := flag.NewFlagSet("deliverylint declare", flag.ContinueOnError)
	o.registerReading(set)
	set.BoolVar(&o.write, "w", false, "")
	set.BoolVar(&o.check, "check", false, "")
	if err := o.parse(env, set, args, func(w io.Writer) { fmt.Fprint(w, declareHelp) }); err != nil {
		return exitFailed, err
	}
	if o.write && o.check {
		return exitFailed, errors.New("declare: -check changes nothing, -w does: give one")
	}
	var list []declaration
	problems, err := views(ctx, o.options, func(v *view) { list = append(list, v.declarations()...) })
	if err != nil {
		return exitFailed, err
	}
	if code := complain(env, o.options, problems); code != exitClean && (o.write || o.check) {
		fmt.Fprintln(env.Stderr, "deliverylint: not everything was read, so nothing can be said of what is missing or stale")
		return code, nil
	}
	list = differing(list)
	if o.write {
		return exitClean, writeDeclarations(env, list)
	}
	for _, d := range list {
		d.print(env.Stdout, o.options)
	}
	if o.check && len(list) > 0 {
		fmt.Fprintf(env.Stderr, "deliverylint: %s; %s writes them\n", phrase.Count(len(list), "missing or stale declaration"), o.command(hint.Declare, "-w"))
		return exitFindings, nil
	}
	return exitClean, nil
}

// declaration is what comments at one place have to become.
type declaration struct {
	pos         ir.Position
	name        string
	says, wants []string
}

func comments(list []directive.Directive) []string {
	out := slicex.Map(list, directive.Directive.String)
	slices.Sort(out)
	return out
}

// differing are the declarations that differ from what stands there, in the order of
// the source.
func differing(list []declaration) []declaration {
	list = slices.DeleteFunc(list, func(d declaration) bool { return slices.Equal(d.says, d.wants) })
	slices.SortFunc(list, func(a, b declaration) int {
		return cmp.Or(relpath.Compare(a.pos.File, b.pos.File), cmp.Compare(a.pos.Line, b.pos.Line), cmp.Compare(a.name, b.name))
	})
	return slices.CompactFunc(list, func(a, b declaration) bool { return a.pos == b.pos })
}

// print tells what is missing and what is stale.
func (d declaration) print(w io.Writer, opts options) {
	at := fmt.Sprintf("%s:%d", opts.Paths().Show(d.pos.File), d.pos.Line)
	for _, want := range d.wants {
		if !slices.Contains(d.says, want) {
			fmt.Fprintf(w, "%s: %s  %s\n", at, want, d.name)
		}
	}
	for _, stale := range d.says {
		if !slices.Contains(d.wants, stale) {
			fmt.Fprintf(w, "%s: %s is stale  %s\n", at, stale, d.name)
		}
	}
}

// writeDeclarations changes the files; all are made before one is written.
func writeDeclarations(env Env, list []declaration) error {
	slices.Reverse(list) // from below, so that lines stay where they are
	var changed []atomicfile.File
	for _, inFile := range slicex.Group(list, func(d declaration) string { return d.pos.File }) {
		name := inFile[0].pos.File
		text, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		formatted, err := format.Source(text)
		wasFormatted := err == nil && bytes.Equal(formatted, text)
		for _, d := range inFile {
			if text, err = d.apply(text); err != nil {
				return fmt.Errorf("%s:%d: %w", name, d.pos.Line, err)
			}
		}
		if formatted, err := format.Source(text); err == nil && wasFormatted {
			text = formatted // what is aligned may be so no more
		}
		changed = append(changed, atomicfile.File{Name: name, Data: text})
	}
	if err := atomicfile.WriteAll(changed); err != nil {
		return err
	}
	fmt.Fprintf(env.Stderr, "%s changed in %s\n", phrase.Count(len(list), "declaration"), phrase.Count(len(changed), "file"))
	return nil
}

// apply writes the comments above the line that they speak of and takes out those
// that stand there.
func (d declaration) apply(text []byte) ([]byte, error) {
	lines := bytes.SplitAfter(text, []byte("\n"))
	at := d.pos.Line - 1
	if at < 0 || at >= len(lines) {
		return nil, errors.New("the file has changed")
	}
	line := lines[at]
	indent := string(line[:len(line)-len(bytes.TrimLeft(line, " \t"))])
	end := "\n"
	if bytes.HasSuffix(line, []byte("\r\n")) {
		end = "\r\n"
	}
	first := at
	for first > 0 && bytes.HasPrefix(bytes.TrimLeft(lines[first-1], " \t"), []byte("//")) {
		first--
	}
	above := slices.DeleteFunc(slices.Clone(lines[first:at]), func(l []byte) bool { return slices.Contains(d.says, declared(l)) })
	if c := bytes.Index(line, []byte("//"+directive.Prefix)); c > 0 && slices.Contains(d.says, declared(line[c:])) {
		lines[at] = append(bytes.TrimRight(slices.Clone(line[:c]), " \t"), end...)
	}
	if prose(above) && !bytes.Contains(above[len(above)-1], []byte("//"+directive.Prefix)) {
		above = append(above, []byte(indent+"//"+end)) // as gofmt sets directives off
	}
	for _, want := range d.wants {
		above = append(above, []byte(indent+want+end))
	}
	return bytes.Join(slices.Concat(lines[:first], trimmed(above), lines[at:]), nil), nil
}

// declared is the comment in a line as it is written anew, "" if it declares nothing.
func declared(line []byte) string {
	d, flaw, ok := directive.Parse(string(bytes.TrimSpace(line)))
	if !ok || flaw != "" {
		return ""
	}
	return d.String()
}

// prose reports whether one of the comment's lines is for people.
func prose(above [][]byte) bool {
	return slices.ContainsFunc(above, func(l []byte) bool { return bytes.HasPrefix(bytes.TrimSpace(l), []byte("// ")) })
}

// trimmed is a comment without the empty lines at its end.
func trimmed(above [][]byte) [][]byte {
	for len(above) > 0 && string(bytes.TrimSpace(above[len(above)-1])) == "//" {
		above = above[:len(above)-1]
	}
	return above
}
