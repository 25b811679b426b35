package affected

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"reflect"
	"slices"
	"sync/atomic"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// A Digest identifies a value across revisions.
type Digest uint64

// A hasher computes digests. It goes by reflection, so that a field that is added to the IR
// cannot be forgotten.
type hasher struct {
	text []byte
	// within holds the lines of the current function. A position counts from its start, since an
	// edit moves all that follows it. One in other code does not count.
	within span
	// shared holds the digests of the large values to which many nodes point.
	shared map[uintptr]Digest
}

var (
	positionType  = reflect.TypeFor[ir.Position]()
	cacheType     = reflect.TypeFor[atomic.Value]()
	entryType     = reflect.TypeFor[*catalog.Entry]()
	statementType = reflect.TypeFor[*sqltext.Statement]()
)

func digestOf[T any](h *hasher, x T) Digest { return h.digest(reflect.ValueOf(&x).Elem()) }

func (h *hasher) digest(v reflect.Value) Digest {
	start := len(h.text)
	h.add(v)
	sum := sha256.Sum256(h.text[start:])
	h.text = h.text[:start]
	return Digest(binary.LittleEndian.Uint64(sum[:]))
}

func (h *hasher) int(n int64) { h.text = binary.AppendVarint(h.text, n) }

func (h *hasher) add(v reflect.Value) {
	switch v.Kind() {
	case reflect.Bool:
		h.text = append(h.text, byte(ir.Btoi(v.Bool())))
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		h.int(v.Int())
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		h.int(int64(v.Uint()))
	case reflect.String:
		h.int(int64(v.Len()))
		h.text = append(h.text, v.String()...)
	case reflect.Slice, reflect.Array:
		h.int(int64(v.Len()))
		for i := range v.Len() {
			h.add(v.Index(i))
		}
	case reflect.Map:
		var pairs []Digest
		for key, value := range v.Seq2() {
			pairs = append(pairs, h.digest(key)*31+h.digest(value))
		}
		slices.Sort(pairs)
		h.add(reflect.ValueOf(pairs))
	case reflect.Struct:
		h.addStruct(v)
	case reflect.Pointer:
		h.addPointer(v)
	default:
		panic(fmt.Sprintf("cannot hash a %s", v.Type()))
	}
}

func (h *hasher) addStruct(v reflect.Value) {
	switch v.Type() {
	case cacheType:
	case positionType:
		file, line, column := v.Field(0).String(), int(v.Field(1).Int()), v.Field(2).Int()
		if h.within.contains(file, line) {
			h.int(int64(line - h.within.First))
			h.int(column)
			h.int(max(v.Field(3).Int()-int64(line), -1))
			h.int(v.Field(4).Int())
		}
	default:
		for i := range v.NumField() {
			h.add(v.Field(i))
		}
	}
}

func (h *hasher) addPointer(v reflect.Value) {
	h.int(int64(ir.Btoi(v.IsNil())))
	switch t := v.Type(); {
	case v.IsNil():
	case t == entryType, t == statementType:
		d, ok := h.shared[v.Pointer()]
		if !ok {
			d = h.digest(v.Elem())
			h.shared[v.Pointer()] = d
		}
		h.int(int64(d))
	default:
		h.add(v.Elem())
	}
}
