package redistest

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"time"
)

// patience limits each wait for the server.
const patience = time.Minute

var errClosed = errors.New("the server has closed a connection")

// A conn is a connection to the real server. One goroutine at a time may use it.
type conn struct {
	socket net.Conn
	// values has all that the server sends, in order. It is closed at the end of that.
	values chan value
	// pushes collects what has come between the replies, until its user takes it.
	pushes []value
}

func dial(network, address string) (*conn, error) {
	socket, err := net.DialTimeout(network, address, patience)
	if err != nil {
		return nil, err
	}
	c := &conn{socket: socket, values: make(chan value)}
	go func() {
		defer close(c.values)
		from := bufio.NewReader(socket)
		pass := func(v value) { c.values <- v }
		for v, err := readValue(from, pass); err == nil; v, err = readValue(from, pass) {
			pass(v)
		}
	}()
	return c, nil
}

func (c *conn) close() {
	c.socket.Close()
	for range c.values {
	}
}

func (c *conn) send(commands ...[]string) error {
	var request []byte
	for _, words := range commands {
		request = appendCommand(request, words)
	}
	c.socket.SetWriteDeadline(time.Now().Add(patience))
	_, err := c.socket.Write(request)
	return err
}

// next returns the next value, which may be a push.
func (c *conn) next() (value, error) {
	timer := time.NewTimer(patience)
	defer timer.Stop()
	select {
	case v, isOpen := <-c.values:
		if !isOpen {
			return v, errClosed
		}
		return v, nil
	case <-timer.C:
		return value{}, fmt.Errorf("the server has not answered within %v", patience)
	}
}

// exchange returns the reply to each command.
func (c *conn) exchange(commands ...[]string) (replies []value, err error) {
	if err := c.send(commands...); err != nil {
		return nil, err
	}
	for len(replies) < len(commands) {
		switch v, err := c.next(); {
		case err != nil:
			return nil, err
		case v.kind == push:
			c.pushes = append(c.pushes, v)
		default:
			replies = append(replies, v)
		}
	}
	return replies, nil
}

// ask returns the reply to one command.
func (c *conn) ask(words ...string) (value, error) {
	replies, err := c.exchange(words)
	if err != nil {
		return value{}, err
	}
	return replies[0], nil
}

// do is ask for a command that must not fail.
func (c *conn) do(words ...string) (value, error) {
	reply, err := c.ask(words...)
	if err == nil && reply.isFailure() {
		err = fmt.Errorf("%s: %s", words[0], reply.text)
	}
	return reply, err
}

// askAll returns all that the server sends for a command which has no single reply.
func (c *conn) askAll(words ...string) (values []value, err error) {
	if err := c.send(words, []string{"PING"}); err != nil {
		return nil, err
	}
	for {
		v, err := c.next()
		if err != nil || v.is("PONG") {
			return values, err
		}
		values = append(values, v)
	}
}

func (c *conn) takePushes() (pushes []value) {
	pushes = c.pushes
	c.pushes = nil
	return pushes
}
