// Package smtptest gives the tests of [deliverytest] a mail server, which keeps each email in the
// final state and delivers none.
//
// Call [Addr] in the test's Start function, before the code under test runs:
//
//	Start: func(p *deliverytest.Process) (deliverytest.Handler[natstest.Message], error) {
//		smtptest.Addr(p)
//		return natstest.Sender(p), p.Run(deliverytest.Program{
//			Path: "./cmd/receipts",
//			Env:  []string{"DATABASE_URL=" + p.URL(), "NATS_URL=" + natstest.URL(p)},
//		})
//	},
//
// A program then reaches the server under any host name: on the ports 25, 587, 1025 and 2525 with
// optional STARTTLS, and on the port 465 with implicit TLS. The server accepts any credentials, by
// PLAIN, LOGIN, CRAM-MD5 or XOAUTH2, and needs none.
//
// # What is compared
//
// The final state shows an email as a message on the topic "smtp". It has these fields, unless they
// are empty:
//
//   - recipients: the addresses of the envelope, which include those of Bcc.
//   - from, to, cc, reply_to and subject: the decoded headers.
//   - return_path: the sender of the envelope, if that is not the address in From.
//   - text and html: the decoded body, in UTF-8.
//   - attachments: the name and the content of each further part.
//
// Other headers are compared if they are the same in every fault-free run. Date, Message-ID, the
// name of the mail library, MIME boundaries and encodings are never compared, nor is the order of
// emails.
//
// # Faults
//
// Sending an email is the operation "publish smtp". A failure is the reply 451 to the end of the
// email's data. In an ambiguous failure, the server keeps the email and closes the connection without
// a reply.
//
// No code can send an email exactly once under these faults and crashes. So the test of a correct
// service fails too, and prints the call of Accept that tolerates the copy or the loss.
//
// # Limits
//
// The code of an in-process test and a prebuilt binary do not trust the server's certificate. The
// server therefore does not offer STARTTLS to them, and they cannot use implicit TLS.
//
// The server never rejects a recipient, and never closes an idle connection. Logins by SCRAM and NTLM
// are not supported.
package smtptest

import (
	"slices"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// serverName is what reports call the server.
const serverName = "the mail server"

// backend is the server on the ports at which a connection begins in plain text.
var backend = &op.Backend{
	Name: serverName,
	Port: 25,
	IsAt: func(_ string, port int) bool { return slices.Contains([]int{587, 1025, 2525}, port) },
	Open: func() (op.Server, error) { return &server{}, nil },
	TLS: &op.Backend{
		Name: serverName,
		Port: 465,
		Open: func() (op.Server, error) { return &server{hasImplicitTLS: true}, nil },
	},
}

// Addr returns the address of the server for p, in the form 127.0.0.1:PORT. Call it in the test's
// Start function, even if the program keeps the address of its real mail server.
//
// A connection to this address begins in plain text. A program that uses implicit TLS must dial the
// port 465 instead, on any host.
func Addr(p *deliverytest.Process) string {
	host := op.HostOf(p)
	_, addr := host.Attach(backend)
	host.Attach(backend.TLS)
	return addr
}
