package smtptest

import (
	"io"
	"net"

	"github.com/emersion/go-smtp"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file reports each email to the engine, and carries out the engine's verdict.

// errInjected is the reply to an email that the test makes fail.
var errInjected = &smtp.SMTPError{Code: 451, EnhancedCode: smtp.EnhancedCode{4, 3, 0}, Message: op.InjectedFailure}

// A session takes the emails of one connection, one after the other. It implements [smtp.AuthSession].
type session struct {
	*client

	// conn is the TCP connection, below any TLS.
	conn net.Conn

	// envelope belongs to the email that the client is sending.
	envelope envelope
}

// Mail begins an email.
func (s *session) Mail(from string, _ *smtp.MailOptions) error {
	s.hasSender.Store(true)
	s.envelope = envelope{sender: from}
	return nil
}

// Rcpt adds a recipient.
func (s *session) Rcpt(to string, _ *smtp.RcptOptions) error {
	s.envelope.recipients = append(s.envelope.recipients, to)
	return nil
}

// Data reads the email, and returns the error for the server's reply. An email whose end never
// arrives is not sent.
func (s *session) Data(r io.Reader) error {
	data, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	o := publishing(s.envelope, data)
	switch verdict, after := s.gate.Before(o); verdict {
	case op.Pass:
		return s.reply(o, after(op.Response{Outcome: op.Stored}), nil)
	case op.Fail:
		return s.reply(o, after(op.Response{HasFailed: true}), errInjected)
	case op.Cut:
		return s.cut()
	default:
		op.RefuseVerdict(s.gate, verdict, o.Name)
		after(op.Response{HasFailed: true})
		return s.cut()
	}
}

// reply carries out the verdict on the reply to o. That reply is the error result, or a success if
// result is nil.
func (s *session) reply(o op.Operation, verdict op.Verdict, result error) error {
	switch verdict {
	case op.Pass:
		return result
	case op.Fail, op.Cut:
		return s.cut()
	default:
		op.RefuseVerdict(s.gate, verdict, o.Name)
		return s.cut()
	}
}

// cut closes the connection, so that the client gets no reply.
func (s *session) cut() error {
	s.conn.Close()
	return net.ErrClosed
}

// Reset does nothing, since [session.Mail] replaces the envelope.
func (s *session) Reset() {}

// Logout does nothing.
func (s *session) Logout() error { return nil }
