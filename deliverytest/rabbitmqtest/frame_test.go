package rabbitmqtest

import (
	"bufio"
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fuzztest"
)

func sampleHeader() []byte {
	death := table{{name: "queue", kind: textKind, value: []byte("run.orders")}, {name: "count", kind: 'l', value: make([]byte, 8)}}
	headers := table{{name: "x-death", kind: arrayKind, nested: table{{kind: tableKind, nested: death}}}, {name: "flag", kind: 't', value: []byte{1}}}
	return fields{}.short(60).short(0).longLong(5).short(hasContentType | hasHeaders | hasDeliveryMode | hasMessageID).
		shortString("text/plain").table(headers).octet(2).shortString("m1")
}

func TestHeader(t *testing.T) {
	h, err := decodeHeader(sampleHeader())
	if err != nil || h.bodySize != 5 || !h.isPersistent || h.messageID != "m1" || !bytes.Equal(h.encode(), sampleHeader()) {
		t.Fatalf("got %+v, %v", h, err)
	}
	h.headers.mapTexts(func(s string) string { return strings.TrimPrefix(s, "run.") })
	if h, err = decodeHeader(h.encode()); err != nil || string(h.headers[0].nested[0].nested.get("queue")) != "orders" || h.messageID != "m1" {
		t.Errorf("after renaming, got %+v, %v", h, err)
	}
}

// FuzzFrame checks that a frame is either rejected or forwarded unchanged.
func FuzzFrame(f *testing.F) {
	seeds := []string{
		string(frame{headerFrame, 1, sampleHeader()}.encode()),
		string(call(basicAck).longLong(1).octet(0).on(2).encode()),
		string(frame{kind: heartbeatFrame}.encode()),
	}
	fuzztest.Run(f, seeds, func(t *testing.T, input []byte) {
		if parsed, err := readFrame(bufio.NewReader(bytes.NewReader(input))); err == nil {
			// The proxy does not check the byte that ends a frame.
			if encoded := parsed.encode(); !bytes.HasPrefix(input, encoded[:len(encoded)-1]) || len(encoded) > len(input) {
				t.Errorf("the frame becomes %q", encoded)
			}
		}
	})
}

// FuzzHeader checks that a content header is either rejected or encoded again unchanged, and that
// the proxy's edits of x-death leave a valid content header with the same application headers.
func FuzzHeader(f *testing.F) {
	var everyKind table
	for _, kind := range []byte("VtbBsuIifDldT") {
		everyKind = append(everyKind, entry{name: string(kind), kind: kind, value: make([]byte, sizes[kind])})
	}
	death := entry{kind: tableKind, nested: table{text("queue", "wait"), text("reason", "rejected")}}
	deaths := table{{name: "x-death", kind: arrayKind, nested: table{death, death}}, text("x-last-death-reason", "rejected")}
	seeds := []string{string(sampleHeader())}
	for _, headers := range []table{everyKind, deaths} {
		seeds = append(seeds, string(fields{}.long(60<<16).longLong(0).short(hasHeaders|hasType).table(headers).shortString("t")))
	}
	fuzztest.Run(f, seeds, func(t *testing.T, payload []byte) {
		h, err := decodeHeader(payload)
		if err != nil {
			return
		}
		if !bytes.Equal(h.encode(), payload) {
			t.Fatalf("the header becomes %q", h.encode())
		}
		want := h.applicationHeaders()
		h.headers.showExpiries(func(string) bool { return true })
		if edited, err := decodeHeader(h.encode()); err != nil || !slices.Equal(edited.applicationHeaders(), want) {
			t.Errorf("after the edits, got %q, %v; want %q", edited.applicationHeaders(), err, want)
		}
	})
}
