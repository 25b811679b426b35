package smtptest

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fuzztest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

const (
	head   = "From: shop@example.org\n"
	nested = head + `Content-Type: multipart/mixed; boundary=outer

--outer
Content-Type: multipart/alternative; boundary=inner

--inner
Content-Type: text/plain

Hello
--inner
Content-Type: text/html

<img src="cid:f81d@host"><img src="cid:f81">
--inner--
--outer
Content-Type: image/png; name=logo.png
Content-ID: <f81d@host>
Content-Transfer-Encoding: base64

iVBORw==
--outer
Content-Disposition: attachment; filename*=UTF-8''b%C3%BCcher.csv

a,b
c,d
--outer--
`
)

// emails holds emails from shop@example.org to ann@example.org, and their other fields in the final state.
var emails = []struct{ name, data, want string }{
	{"plain", head + "Subject: Hi\n\nHello\nAnn\n", `"subject": "Hi", "text": "Hello\nAnn"`},
	{"headers of an attempt", head + "Date: Mon, 4 Jan 2027 10:00:00 +0000\nMessage-ID: <1@a>\nX-Mailer: m\nMIME-Version: 1.0\n\nHello\n", `"text": "Hello"`},
	{"another header", head + "list-unsubscribe: <mailto:no@example.org>\n\n", `"(header).List-Unsubscribe": "<mailto:no@example.org>"`},
	{"encoded words", head + "Subject: =?UTF-8?q?Gr=C3=BC?=\n =?ISO-8859-1?b?32U=?=\n\n", `"subject": "Grüße"`},
	{"addresses", head + "To: <b@x.org>, \"Ann\" <a@x.org>\nCc: =?UTF-8?q?Zo=C3=AB?= <z@x.org>\nCc: y@x.org\n\n", `"to": "Ann <a@x.org>, b@x.org", "cc": "Zoë <z@x.org>, y@x.org"`},
	{"invalid address", head + "Reply-To: the shop\n\n", `"reply_to": "the shop"`},
	{"another sender", "From: help@example.org\n\n", `"from": "help@example.org", "return_path": "shop@example.org"`},
	{"quoted-printable", head + "Content-Type: text/plain; charset=windows-1252\nContent-Transfer-Encoding: Quoted-Printable\n\n5 =\n=80\n", `"text": "5 €"`},
	{"base64", head + "Content-Type: TEXT/HTML; charset=\"UTF-8\";\nContent-Transfer-Encoding: base64\n\nPGI+\nCg==\n", `"html": "<b>"`},
	{"escaped token", head + "\nhttps://shop/?a=x%2By%2fz%3D&b=x&#43;y%20\n", `"text": "https://shop/?a=x+y/z=&b=x+y%20"`},
	{"invalid base64", head + "Content-Transfer-Encoding: base64\n\nPGI+ no!\n", `"text": "PGI+ no!"`},
	{"unknown character set", head + "Content-Type: text/plain; charset=none\n\n\xff\n", `"text": "\\xff"`},
	{"no empty line", head + "Dear Ann,\nnote: hello\n", `"text": "Dear Ann,\nnote: hello"`},
	{"another type", head + "Content-Type: text/calendar\n\nBEGIN\n", `"attachments.0.type": "text/calendar", "attachments.0.content": "BEGIN"`},
	{"nested parts", nested, `"text": "Hello", "html": "<img src=\"cid:(attachments.1)\"><img src=\"cid:f81\">",
		"attachments.0.name": "bücher.csv", "attachments.0.content": "a,b\nc,d",
		"attachments.1.name": "logo.png", "attachments.1.content": "\\x89504e47"`},
	{"two texts", head + "Content-Type: multipart/mixed; boundary=b\n\n--b\n\none\n--b\n\ntwo\n--b--\n",
		`"text": "one", "attachments.0.type": "text/plain", "attachments.0.content": "two"`},
	{"no last boundary", head + "Content-Type: multipart/mixed; boundary=f81d\n\n--f81d\n\none\n",
		`"attachments.0.type": "multipart/mixed", "attachments.0.content": "--BOUNDARY\n\none"`},
}

func onWire(data string) []byte { return []byte(strings.ReplaceAll(data, "\n", "\r\n")) }

func TestFields(t *testing.T) {
	for _, c := range emails {
		var fields map[string]string
		if err := json.Unmarshal([]byte(`{"recipients": "ann@example.org", "from": "shop@example.org", `+c.want+`}`), &fields); err != nil {
			t.Fatal(err)
		}
		want := state.Row{}
		for name, value := range fields {
			want[name] = state.Quote(value)
		}
		m := publishing(envelope{"shop@example.org", []string{"ann@example.org"}}, onWire(c.data)).Message
		if got := state.Envelope(m.Key, m.ID, m.Headers, m.Body); got.String() != want.String() {
			t.Errorf("%s:\n got %s\nwant %s", c.name, got, want)
		}
	}
}

func FuzzEmail(f *testing.F) {
	var seeds []string
	for _, c := range emails {
		seeds = append(seeds, string(onWire(c.data)))
	}
	fuzztest.Run(f, seeds, func(t *testing.T, data []byte) {
		var e email
		body := publishing(envelope{recipients: []string{"ann@example.org"}}, data).Message.Body
		if err := json.Unmarshal(body, &e); err != nil || e.Recipients != "ann@example.org" {
			t.Fatalf("got %s, %v", body, err)
		}
	})
}
