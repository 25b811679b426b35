package pkgfacts

import (
	"bytes"
	"compress/flate"
	"encoding/binary"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/summary"
)

// packageSummary holds the effect graphs that a package exports and the information
// needed to link them. It is compressed on creation and decompressed on first use.
type packageSummary struct {
	path   string
	packed []byte

	once    sync.Once
	header  summaryHeader
	strings []string
	graphs  map[string][]byte
}

// summaryHeader is the part of a package summary that precedes the graphs.
type summaryHeader struct {
	// Graphs lists the symbol and encoded size of each graph, in order.
	Graphs []graphRef
	// Types holds the method sets of the package's types.
	Types []methodSet
	// Live lists the types, of any package, that this package converts to an interface.
	Live []string
	// Ifaces are the interfaces that the graphs call through.
	Ifaces []ifaceSet
	// Flows holds the sources of the fields, variables and parameters that hold functions.
	Flows []locationFlow
	// Channels lists the channels whose receivers publish.
	Channels []string
	// Annotations lists the package's annotations.
	Annotations []summary.AnnotatedName
}

type graphRef struct {
	Symbol string
	Size   int
}

type locationFlow struct {
	Key    string
	Inflow callgraph.Inflow
}

// formatVersion is the first byte of a packed summary. Summaries of other versions
// are ignored.
const formatVersion = 3

// pack encodes the summary of a package. The inputs must be sorted so that the
// encoding is deterministic.
func pack(path string, h summaryHeader, funcs []*ir.Func) (*packageSummary, error) {
	var strs stringTable
	var body []byte
	for _, f := range funcs {
		b, err := encode(f, &strs)
		if err != nil {
			return nil, err
		}
		h.Graphs = append(h.Graphs, graphRef{f.Symbol, len(b)})
		body = append(body, b...)
	}
	top, err := encode(&h, &strs)
	if err != nil {
		return nil, err
	}
	raw := binary.AppendUvarint(nil, uint64(len(strs.list)))
	for _, s := range strs.list {
		raw = binary.AppendUvarint(raw, uint64(len(s)))
	}
	raw = append(raw, strings.Join(strs.list, "")...)
	raw = binary.AppendUvarint(raw, uint64(len(top)))
	raw = append(append(raw, top...), body...)
	return &packageSummary{path: path, packed: append([]byte{formatVersion}, deflate(raw)...)}, nil
}

func deflate(raw []byte) []byte {
	var buf bytes.Buffer
	w, _ := flate.NewWriter(&buf, flate.DefaultCompression) // the level is valid
	_, _ = w.Write(raw)                                     // a buffer takes everything
	_ = w.Close()
	return buf.Bytes()
}

// open decompresses the summary and returns its header. A malformed summary is
// treated as empty.
func (t *packageSummary) open() *summaryHeader {
	t.once.Do(func() {
		if len(t.packed) == 0 || t.packed[0] != formatVersion {
			return
		}
		raw, err := t.raw()
		if err != nil || t.unpack(raw) != nil {
			t.header, t.graphs = summaryHeader{}, nil
		}
	})
	return &t.header
}

func (t *packageSummary) raw() ([]byte, error) {
	return io.ReadAll(flate.NewReader(bytes.NewReader(t.packed[1:])))
}

func (t *packageSummary) unpack(raw []byte) error {
	d := &decoder{data: raw}
	sizes := make([]int, d.length())
	total := 0
	for i := range sizes {
		sizes[i] = d.length()
		total += sizes[i]
	}
	if d.err != nil || total > len(d.data) {
		return errMalformed
	}
	text := string(d.data[:total])
	d.data = d.data[total:]
	t.strings = make([]string, len(sizes))
	for i, n := range sizes {
		t.strings[i], text = text[:n], text[n:]
	}
	top := d.length()
	if d.err != nil {
		return d.err
	}
	if err := decode(d.data[:top], t.strings, nil, &t.header); err != nil {
		return err
	}
	return t.splitGraphs(d.data[top:])
}

// splitGraphs indexes the encoded graphs that follow the header.
func (t *packageSummary) splitGraphs(body []byte) error {
	t.graphs = make(map[string][]byte, len(t.header.Graphs))
	for _, g := range t.header.Graphs {
		if g.Size < 0 || g.Size > len(body) {
			return errMalformed
		}
		t.graphs[g.Symbol], body = body[:g.Size], body[g.Size:]
	}
	return nil
}

// graph decodes a function, or returns nil. Each call returns a new copy, because
// later stages modify it.
func (t *packageSummary) graph(symbol string, cat *catalog.Catalog) *ir.Func {
	data, ok := t.graphs[symbol]
	if !ok {
		return nil
	}
	f := &ir.Func{}
	if decode(data, t.strings, cat, f) != nil {
		return nil
	}
	return f
}

// Fact is the analysis fact of a package. It includes the summaries of all
// transitive dependencies, because only direct importers see a fact.
type Fact struct {
	packages []*packageSummary // sorted by path
}

// AFact implements analysis.Fact.
func (*Fact) AFact() {}

// Merge adds the package summaries of other.
func (s *Fact) Merge(other *Fact) {
	for _, t := range other.packages {
		s.add(t)
	}
}

// Len returns the number of packages that s has facts about.
func (s *Fact) Len() int { return len(s.packages) }

// Func decodes the function with the given symbol. It returns nil if s omits it.
func (s *Fact) Func(symbol string, cat *catalog.Catalog) *ir.Func {
	return newImportIndex(s).graph(symbol, cat)
}

func (s *Fact) add(t *packageSummary) {
	i, found := slices.BinarySearchFunc(s.packages, t.path, func(t *packageSummary, path string) int { return strings.Compare(t.path, path) })
	if !found {
		s.packages = slices.Insert(s.packages, i, t)
	}
}

// GobEncode writes the summaries in their compressed form.
func (s *Fact) GobEncode() ([]byte, error) {
	out := binary.AppendUvarint(nil, uint64(len(s.packages)))
	for _, t := range s.packages {
		out = binary.AppendUvarint(out, uint64(len(t.path)))
		out = append(out, t.path...)
		out = binary.AppendUvarint(out, uint64(len(t.packed)))
		out = append(out, t.packed...)
	}
	return out, nil
}

// GobDecode reads the summaries without decompressing them.
func (s *Fact) GobDecode(data []byte) error {
	d := &decoder{data: bytes.Clone(data)}
	s.packages = nil
	for range d.length() {
		path := string(d.bytes())
		s.packages = append(s.packages, &packageSummary{path: path, packed: d.bytes()})
	}
	return d.err
}

func (d *decoder) bytes() []byte {
	n := d.length()
	out := d.data[:n:n]
	d.data = d.data[n:]
	return out
}
