package receipts

import (
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"mime"
	"net"
	"net/smtp"
	"strconv"
	"strings"
	"sync"

	"github.com/wneessen/go-mail"
	"gopkg.in/gomail.v2"
	gomailfork "gopkg.in/mail.v2"
)

// A Mailer sends a receipt. Each library writes the same email: with a text, HTML, an attachment and a blind copy.
type Mailer func(to, subject, text string) error

// Password is the password of the mail server.
const Password = "heatherMoorGrouse"

const (
	from    = "shop@example.org"
	archive = "archive@example.org"
	html    = "<p>Thanks!</p>"
	terms   = "No refunds.\n"
)

// NewMailer returns the Mailer that uses the given library for the server at addr.
func NewMailer(library, addr string) Mailer {
	host, portText, _ := net.SplitHostPort(addr)
	port, _ := strconv.Atoi(portText)
	switch library {
	case "smtp":
		return standardMailer(addr, smtp.PlainAuth("", from, Password, host))
	case "gomail":
		return keptConnection(gomail.NewDialer(host, port, from, Password))
	case "mail.v2":
		return forkMailer(gomailfork.NewDialer(host, port, from, Password))
	case "go-mail":
		return goMailer(host, mail.WithPort(port), mail.WithSMTPAuth(mail.SMTPAuthLogin))
	case "go-mail-ssl":
		return goMailer(host, mail.WithPort(port), mail.WithSSL(), mail.WithSMTPAuth(mail.SMTPAuthXOAUTH2))
	case "go-mail-opportunistic":
		return goMailer(host, mail.WithPort(port), mail.WithTLSPolicy(mail.TLSOpportunistic), mail.WithSMTPAuth(mail.SMTPAuthAutoDiscover))
	}
	panic("unknown library " + library)
}

const handwritten = `From: Shop <%s>
To: %s
Subject: %s
Content-Type: multipart/mixed; boundary=outer

--outer
Content-Type: multipart/alternative; boundary=inner

--inner
Content-Type: text/plain; charset=utf-8

%s
--inner
Content-Type: text/html

%s
--inner--
--outer
Content-Disposition: attachment; filename=terms.txt
Content-Transfer-Encoding: base64

%s
--outer--
`

func standardMailer(addr string, auth smtp.Auth) Mailer {
	return func(to, subject, text string) error {
		data := fmt.Appendf(nil, handwritten, from, to, mime.BEncoding.Encode("utf-8", subject), text, html, base64.StdEncoding.EncodeToString([]byte(terms)))
		return smtp.SendMail(addr, auth, from, []string{to, archive}, data)
	}
}

func writeTerms(w io.Writer) error {
	_, err := io.WriteString(w, terms)
	return err
}

// keptConnection sends all emails on one connection, until one fails.
func keptConnection(dialer *gomail.Dialer) Mailer {
	var mu sync.Mutex
	var conn gomail.SendCloser
	return func(to, subject, text string) (err error) {
		m := gomail.NewMessage()
		m.SetAddressHeader("From", from, "Shop")
		m.SetHeaders(map[string][]string{"To": {to}, "Bcc": {archive}, "Subject": {subject}})
		m.SetBody("text/plain", text)
		m.AddAlternative("text/html", html)
		m.Attach("terms.txt", gomail.SetCopyFunc(writeTerms))
		mu.Lock()
		defer mu.Unlock()
		if conn == nil {
			if conn, err = dialer.Dial(); err != nil {
				return err
			}
		}
		if err = gomail.Send(conn, m); err != nil {
			conn.Close()
			conn = nil
		}
		return err
	}
}

func forkMailer(dialer *gomailfork.Dialer) Mailer {
	return func(to, subject, text string) error {
		m := gomailfork.NewMessage(gomailfork.SetEncoding(gomailfork.Base64))
		m.SetAddressHeader("From", from, "Shop")
		m.SetHeaders(map[string][]string{"To": {to}, "Bcc": {archive}, "Subject": {subject}})
		m.SetBody("text/plain", text)
		m.AddAlternative("text/html", html)
		m.AttachReader("terms.txt", strings.NewReader(terms))
		return dialer.DialAndSend(m)
	}
}

func goMailer(host string, options ...mail.Option) Mailer {
	options = append(options, mail.WithUsername(from), mail.WithPassword(Password))
	return func(to, subject, text string) error {
		m := mail.NewMsg()
		m.Subject(subject)
		m.SetBodyString(mail.TypeTextPlain, text)
		m.AddAlternativeString(mail.TypeTextHTML, html)
		client, err := mail.NewClient(host, options...)
		err = errors.Join(err, m.FromFormat("Shop", from), m.To(to), m.Bcc(archive), m.AttachReader("terms.txt", strings.NewReader(terms)))
		if err != nil {
			return err
		}
		return client.DialAndSend(m)
	}
}
