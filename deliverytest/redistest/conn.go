package redistest

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"time"
)

// patience is the timeout for each wait for the Redis server.
const patience = time.Minute

// errClosed is the error for a connection that the Redis server has closed.
var errClosed = errors.New("the server has closed a connection")

// A conn is a client connection to a Redis server. Only one goroutine at a time may use it.
type conn struct {
	// socket is the network connection to the server.
	socket net.Conn

	// values receives every reply and push message from the server, in order. It is closed when the
	// connection ends.
	values chan value

	// pushes collects the push messages that have arrived between replies, until [conn.takePushes]
	// removes them.
	pushes []value
}

// dial connects to a Redis server, and starts a goroutine that reads the server's values.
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

// close closes the connection, and waits until its reading goroutine has ended.
func (c *conn) close() {
	c.socket.Close()
	for range c.values {
	}
}

// send writes commands to the server as one pipeline, without waiting for their replies.
func (c *conn) send(commands ...[]string) error {
	var request []byte
	for _, words := range commands {
		request = appendCommand(request, words)
	}
	c.socket.SetWriteDeadline(time.Now().Add(patience))
	_, err := c.socket.Write(request)
	return err
}

// next waits for the next value from the server, which may be a reply or a push message.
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

// exchange sends commands as one pipeline, and returns the reply to each command. Push messages
// that arrive in between are kept in c.pushes.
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

// ask sends one command, and returns the reply. An error reply from Redis is returned as a value,
// not as an error.
func (c *conn) ask(words ...string) (value, error) {
	replies, err := c.exchange(words)
	if err != nil {
		return value{}, err
	}
	return replies[0], nil
}

// do sends one command, and returns the reply. Unlike [conn.ask], it returns an error for an error
// reply from Redis.
func (c *conn) do(words ...string) (value, error) {
	reply, err := c.ask(words...)
	if err == nil && reply.isFailure() {
		err = fmt.Errorf("%s: %s", words[0], reply.text)
	}
	return reply, err
}

// askAll sends a command that may get any number of replies, such as UNSUBSCRIBE, and returns all
// values that the server sends for the command. The reply to a following PING marks their end.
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

// takePushes returns the push messages that have been collected, and empties c.pushes.
func (c *conn) takePushes() (pushes []value) {
	pushes = c.pushes
	c.pushes = nil
	return pushes
}
