package servers

import (
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"time"
)

// An amqpMethod is a method of the class connection of AMQP 0-9-1.
type amqpMethod uint16

const (
	connectionStart   amqpMethod = 10
	connectionStartOk amqpMethod = 11
	connectionTune    amqpMethod = 30
	connectionTuneOk  amqpMethod = 31
	connectionOpen    amqpMethod = 40
	connectionOpenOk  amqpMethod = 41
)

// openAMQP logs in as guest and opens a virtual host. RabbitMQ opens its port before it can do
// that. A client library would become a requirement of the linter's module, so this speaks the protocol.
func openAMQP(address, host string) error {
	conn, err := net.Dial("tcp", address)
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(20 * time.Second)); err != nil {
		return err
	}
	const (
		noProperties = "\x00\x00\x00\x00"
		credentials  = "\x00\x00\x00\x0c" + "\x00guest\x00guest"    // a long string
		limits       = "\x00\x01" + "\x00\x00\x20\x00" + "\x00\x00" // one channel, frames of 8 KiB, no heartbeat
		reserved     = "\x00\x00"
	)
	for _, step := range []struct {
		request string
		reply   amqpMethod
	}{
		{"AMQP\x00\x00\x09\x01", connectionStart},
		{connectionStartOk.frame(noProperties + shortString("PLAIN") + credentials + shortString("en_US")), connectionTune},
		{connectionTuneOk.frame(limits) + connectionOpen.frame(shortString(host)+reserved), connectionOpenOk},
	} {
		if _, err := io.WriteString(conn, step.request); err != nil {
			return err
		}
		if err := step.reply.expect(conn); err != nil {
			return err
		}
	}
	return nil
}

func shortString(s string) string { return string([]byte{byte(len(s))}) + s }

// A method frame on channel 0 is frameStart, the size of its payload, the payload and frameEnd.
// The payload is the class, the method and its arguments.
const (
	frameStart      = "\x01\x00\x00"
	frameEnd        = "\xce"
	classConnection = "\x00\x0a"
)

func (m amqpMethod) id() string {
	return string(binary.BigEndian.AppendUint16([]byte(classConnection), uint16(m)))
}

func (m amqpMethod) frame(arguments string) string {
	payload := m.id() + arguments
	return string(binary.BigEndian.AppendUint32([]byte(frameStart), uint32(len(payload)))) + payload + frameEnd
}

// expect reads a frame, which must be a call of m.
func (m amqpMethod) expect(r io.Reader) error {
	head := make([]byte, len(frameStart)+4+len(m.id()))
	if _, err := io.ReadFull(r, head); err != nil {
		return err
	}
	size, id := binary.BigEndian.Uint32(head[len(frameStart):]), string(head[len(frameStart)+4:])
	if id != m.id() {
		return fmt.Errorf("got the frame %q, want method %d", head, m)
	}
	_, err := io.CopyN(io.Discard, r, int64(size)-int64(len(id))+int64(len(frameEnd)))
	return err
}
