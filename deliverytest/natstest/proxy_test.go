package natstest

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"testing"

	natsd "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fuzztest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op/optest"
)

func TestProxy(t *testing.T) {
	confirmed := func(conn *nats.Conn) error {
		js, err := jetstream.New(conn, jetstream.WithDefaultTimeout(responseDelay/2))
		if err == nil {
			_, err = js.Publish(context.Background(), "t", nil)
		}
		return err
	}
	unconfirmed := func(conn *nats.Conn) error {
		return errors.Join(conn.Publish("t", nil), conn.Flush())
	}
	for _, test := range []struct {
		name    string
		storage jetstream.StorageType
		publish func(*nats.Conn) error
	}{
		{"confirmed", jetstream.FileStorage, confirmed},
		{"transient", jetstream.MemoryStorage, confirmed},
		{"unconfirmed", jetstream.FileStorage, unconfirmed},
	} {
		probe := optest.Probe{
			Write: func(c op.Client, addr string) error {
				config := jetstream.StreamConfig{Name: "t", Storage: test.storage}
				if _, err := c.(*client).js.CreateStream(context.Background(), config); err != nil {
					return err
				}
				conn, err := nats.Connect(addr, nats.NoReconnect(), nats.Timeout(requestTimeout))
				if err != nil {
					return err
				}
				defer conn.Close()
				return test.publish(conn)
			},
			Count: func(c op.Client, _ string) (int, error) {
				// A further message is stored after any unconfirmed message that is still on its way.
				ack, err := c.(*client).js.Publish(context.Background(), "t", nil)
				if err != nil {
					return 0, err
				}
				return int(ack.Sequence) - 1, nil
			},
			Supports:      []op.Verdict{op.Lose, op.Misroute},
			IsUnconfirmed: test.name == "unconfirmed",
		}
		if !probe.IsUnconfirmed {
			probe.Errors = map[op.Verdict]string{op.Fail: op.InjectedFailure}
		}
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			if err := optest.TestProxy(backend, probe); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestReadPacket(t *testing.T) {
	for text, want := range map[string]string{
		"ping\r\n":                                `PING [] "" ""`,
		"PUB a.b reply 4\r\nx\r\ny\r\n":           `PUB [a.b reply] "" "x\r\ny"`,
		"HMSG a 1 12 13\r\nNATS/1.0\r\n\r\nx\r\n": `MSG [a 1] "NATS/1.0\r\n\r\n" "x"`,
		"PUB 1\r\nx\r\n":                          "a message has no size",
		"HPUB a 5 1\r\nx\r\n":                     "a message has an invalid size",
		"PUB a -1\r\n":                            "a message has an invalid size",
		"PUB a 9\r\nx":                            "unexpected EOF",
	} {
		pkt, err := readPacket(bufio.NewReader(strings.NewReader(text)))
		got := fmt.Sprintf("%s %v %q %q", pkt.verb, pkt.args, pkt.header, pkt.body)
		if err != nil {
			got = err.Error()
		} else if string(pkt.raw) != text {
			t.Errorf("%q is passed on as %q", text, pkt.raw)
		}
		if got != want {
			t.Errorf("%q gives %s, want %s", text, got, want)
		}
	}
}

// FuzzReadPacket checks that a packet is forwarded byte for byte, and that the functions which
// inspect a packet accept every result of readPacket.
func FuzzReadPacket(f *testing.F) {
	seeds := []string{
		"PUB a.b reply 4\r\nx\r\ny\r\n", "PUB $JS.API.STREAM.CREATE.s 0\r\n\r\n", "SUB a.* 1\r\nPING\r\n", "PUB\r\n",
		"HPUB a 28 29\r\nNATS/1.0\r\nNats-Msg-Id: 1\r\n\r\nx\r\n", "HPUB $KV.b.k 16 16\r\nNATS/1.0 503\r\n\r\n\r\n",
	}
	fuzztest.Run(f, seeds, func(t *testing.T, input []byte) {
		pkt, err := readPacket(bufio.NewReader(bytes.NewReader(input)))
		x := &connection{client: &client{server: new(server), creators: map[string]int{}}}
		x.follow(pkt)
		if err != nil {
			return
		}
		if len(pkt.raw) == 0 || !bytes.HasPrefix(input, pkt.raw) {
			t.Errorf("the operation is forwarded as %q", pkt.raw)
		}
		if pkt.verb == "PUB" {
			if m := pkt.message(); m.Topic == "" || !strings.HasPrefix(pkt.args[0], m.Topic) {
				t.Errorf("the subject %q gives the topic %q", pkt.args[0], m.Topic)
			}
		}
	})
}

// A parsingServer is a stand-in for a NATS server. It parses what a client sends, responds to each
// PING, and passes each publish to the channel.
type parsingServer chan packet

// InProcessConn implements [nats.InProcessConnProvider].
func (s parsingServer) InProcessConn() (net.Conn, error) {
	clientEnd, serverEnd := net.Pipe()
	go func() {
		defer close(s)
		io.WriteString(serverEnd, `INFO {"headers":true,"max_payload":100000000}`+"\r\n")
		for from := bufio.NewReader(serverEnd); ; {
			switch pkt, err := readPacket(from); {
			case err != nil:
				return
			case pkt.verb == "PING":
				io.WriteString(serverEnd, "PONG\r\n")
			case pkt.verb == "PUB":
				s <- pkt
			}
		}
	}()
	return clientEnd, nil
}

// FuzzPublish checks that the proxy reads the message that nats.go has sent. The input has the form
// SUBJECT|ID|BODY.
func FuzzPublish(f *testing.F) {
	published := make(parsingServer, 1)
	conn := must(nats.Connect("", nats.InProcessServer(published), nats.NoReconnect(), nats.Timeout(requestTimeout)))
	f.Cleanup(conn.Close)
	seeds := []string{"orders.new||{}", "a|m1|x\r\nPING\r\n", "no\u00a0break.café|2|"}
	fuzztest.Run(f, seeds, func(t *testing.T, input string) {
		subject, rest, _ := strings.Cut(input, "|")
		id, body, _ := strings.Cut(rest, "|")
		if !natsd.IsValidPublishSubject(subject) || strings.ContainsAny(subject+id, " \t\r\n") || bucketOf(subject) != "" {
			return
		}
		sent := &nats.Msg{Subject: subject, Reply: "inbox", Data: []byte(body)}
		if id != "" {
			sent.Header = nats.Header{jetstream.MsgIDHeader: {id}}
		}
		if err := conn.PublishMsg(sent); err != nil {
			t.Fatal(err)
		}
		pkt := <-published
		if !slices.Equal(pkt.args, []string{subject, "inbox"}) {
			t.Fatalf("the arguments are %q", pkt.args)
		}
		if m := pkt.message(); m.Topic != subject || m.ID != id || string(m.Body) != body {
			t.Errorf("the message is %+v", m)
		}
	})
}
