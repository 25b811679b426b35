package smtptest

import (
	"context"
	"io"
	"log"
	"net"
	"sync"
	"sync/atomic"

	"github.com/emersion/go-smtp"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file hands the connections of a process to go-smtp.

// A server is the mail server of one run. It stores nothing, since the engine records each email that
// has been accepted.
type server struct {
	// hasImplicitTLS is true if each connection begins with a TLS handshake.
	hasImplicitTLS bool

	// hasWithheldTLS is true once a client has connected to which STARTTLS is not offered.
	hasWithheldTLS atomic.Bool

	// hasSender is true once a client has begun an email.
	hasSender atomic.Bool
}

// Connect implements [op.Server].
func (s *server) Connect(gate op.Gate, _ *net.TCPAddr) op.Client { return &client{s, gate} }

// Close implements [op.Server].
func (s *server) Close() error { return nil }

// WhyStuck implements [op.Diagnoser].
func (s *server) WhyStuck() string {
	if !s.hasWithheldTLS.Load() || s.hasSender.Load() {
		return ""
	}
	return "A client has connected to the mail server, but has sent no email. In an in-process test or for a " +
		"prebuilt binary, the server offers no TLS. Let the client go on without TLS, as with " +
		"mail.WithTLSPolicy(mail.TLSOpportunistic) of go-mail"
}

// A client serves the connections of one process.
type client struct {
	*server

	// gate decides which emails meet a fault.
	gate op.Gate
}

// Serve implements [op.Client]. go-smtp serves only listeners, so each connection gets a listener and
// an [smtp.Server] of its own.
func (c *client) Serve(_ context.Context, conn net.Conn) {
	s := smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) {
		return &session{client: c, conn: conn}, nil
	}))
	s.Domain = "deliverytest"
	s.TLSConfig = op.TLSConfig()
	s.AllowInsecureAuth = true
	s.EnableSMTPUTF8 = true
	s.EnableDSN = true
	s.MaxLineLength = 0                     // Services send HTML with long lines, and providers accept it.
	s.ErrorLog = log.New(io.Discard, "", 0) // A crash breaks connections on purpose.

	if c.hasImplicitTLS {
		s.Serve(&oneConnection{conn: op.EndTLS(conn)})
	} else {
		offersTLS := op.TrustsCertificate(c.gate)
		if !offersTLS {
			c.hasWithheldTLS.Store(true)
		}
		s.Serve(&oneConnection{conn: &plainConn{Conn: conn, gate: c.gate, offersTLS: offersTLS}})
	}
	s.Shutdown(context.Background()) // This waits until the connection has been served.
}

// A oneConnection is a listener that returns one connection, and is then closed.
type oneConnection struct {
	// conn is the connection.
	conn net.Conn

	// isAccepted is true once Accept has returned conn.
	isAccepted bool
}

func (l *oneConnection) Accept() (net.Conn, error) {
	if l.isAccepted {
		return nil, net.ErrClosed
	}
	l.isAccepted = true
	return l.conn, nil
}

func (l *oneConnection) Addr() net.Addr { return l.conn.LocalAddr() }
func (l *oneConnection) Close() error   { return nil }

// A plainConn is a connection that must begin in plain text.
type plainConn struct {
	net.Conn

	// gate ends the run if the client begins with TLS.
	gate op.Gate

	// offersTLS is true if the server lists STARTTLS among its extensions. Most clients use STARTTLS
	// whenever it is listed, and then fail unless they trust the certificate. A client that asks for
	// STARTTLS anyway still gets it.
	offersTLS bool

	// firstRead checks the first byte from the client.
	firstRead sync.Once
}

// Read refuses a client whose first byte begins a TLS handshake. That client has already been greeted
// in plain text, so its handshake cannot succeed.
func (c *plainConn) Read(b []byte) (n int, err error) {
	n, err = c.Conn.Read(b)
	c.firstRead.Do(func() {
		if op.BeginsTLS(b[:n]) {
			op.RefuseProtocol(c.gate, "a client of the mail server begins with a TLS handshake, which works only on "+
				"the port 465 in an end-to-end test. Give the client that port, or turn off its implicit TLS")
			n, err = 0, net.ErrClosed
		}
	})
	return n, err
}

// Write leaves out the offer of STARTTLS unless c.offersTLS is true. go-smtp writes each line of a
// reply separately.
func (c *plainConn) Write(line []byte) (int, error) {
	if !c.offersTLS && string(line) == "250-STARTTLS\r\n" {
		return len(line), nil
	}
	return c.Conn.Write(line)
}
