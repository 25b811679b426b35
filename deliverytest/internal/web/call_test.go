package web

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
	"github.com/deliverylint/deliverylint/deliverytest/internal/step"
)

func TestDescribe(t *testing.T) {
	const form, id = "Content-Type: application/x-www-form-urlencoded", "0b9e1c52-7a41-4c8e-9d3f-5b6a7c8d9e0f"
	for _, c := range []struct{ line, header, body, want string }{
		{"GET /v1/payment_intents/pi_123", "", "", "reads GET h/v1/payment_intents/ID"},
		{"POST /2010-04-01/Accounts/AC12/Messages.json", "", "", `POST h/ID/Accounts/ID/Messages.json {"(path).1": "xxxxx", "(path).3": "xxxxx"}`},
		{"POST /bot12:AbC/sendMessage?chat=7&mode=html&k=s3cr3t", "", "", `POST h/ID/sendMessage {"(path).1": "xxxxx", "(query).chat": "7", "(query).k": "xxxxx", "(query).mode": "html"}`},
		{"POST /?api_key=plain", "", "", `POST h {"(query).api_key": "xxxxx"}`},
		{"POST /orders/o-1/ship?to=ann%40shop.test", "", "", `POST h/orders/ID/ship {"(path).2": "o-1", "(query).to": "ann@shop.test"}`},
		{"PUT /orders/" + id, "", "{}", `replaces PUT h/orders/ID {"(path).2": "` + id + `", "body": {}}`},
		{"DELETE /orders/deadbeef", "", "", `replaces DELETE h/orders/ID {"(path).2": "xxxxx"}`},
		{"PATCH /stock", "Idempotency-Key: k", `{"n": 1}`, `key k PATCH h/stock {"n": 1}`},
		{"POST /pay", "X-Request-Id: r", `{"a": {"idempotency_key": "k"}}`, `POST h/pay {"a.idempotency_key": "k"}`},
		{"POST /pay", "", `{"idempotency_key": "k"}`, `key k POST h/pay {"idempotency_key": "k"}`},
		{"POST /pay", "Authorization: Bearer abc", `{"copy": "abc", "user": {"password": "p"}, "card_token": "o-1"}`, `POST h/pay {"card_token": "o-1", "copy": "xxxxx", "user.password": "xxxxx"}`},
		{"POST /pay", form, "amount=5&client_secret=s", `POST h/pay {"amount": "5", "client_secret": "xxxxx"}`},
		{"POST /oauth2/token", form, "grant_type=client_credentials", "reads POST h/oauth2/token"},
		{"POST /mail", "Content-Type: multipart/form-data; boundary=x1", "--x1\r\nContent-Disposition: form-data; name=to\r\n\r\nann\r\n--x1--\r\n", `POST h/mail {"to": "ann"}`},
		{"POST /note", "", "some text", `POST h/note {"body": "some text"}`},
	} {
		head := fmt.Sprintf("%s HTTP/1.1\nContent-Length: %d\n%s", c.line, len(c.body), c.header)
		r, err := http.ReadRequest(bufio.NewReader(strings.NewReader(strings.TrimSpace(head) + "\n\n" + c.body)))
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(r.Body)
		s, key := describe("h", r, body)
		request := result.Request{Name: s.Name, Row: result.RequestRow(s.Message.Headers, s.Message.Body), Secrets: s.Secrets}
		entries := result.Calls([]result.Request{request}, []string{"o-1 for ann@shop.test"}, map[string][]string{"orders": {`{"id":"` + id + `","error":"POST ?k=s3cr3t"}`}})
		got := []string{s.Name, entries[0].Row.String()}
		switch {
		case s.Kind == step.Fetch:
			got = []string{"reads", s.Name}
		case s.Message.Key != "":
			got = slices.Insert(got, 0, "replaces")
		case key != "":
			got = slices.Insert(got, 0, "key", key)
		}
		if got := strings.Join(got, " "); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.line, got, c.want)
		}
	}
}
