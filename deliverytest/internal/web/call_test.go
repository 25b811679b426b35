package web

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fuzztest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/source"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// TestDescribe checks the description of HTTP requests. Each expected text shows the request as
// runs compare it and then, after a semicolon, the values that may be secret.
func TestDescribe(t *testing.T) {
	const form, id = "Content-Type: application/x-www-form-urlencoded", "0b9e1c52-7a41-4c8e-9d3f-5b6a7c8d9e0f"
	checksum := regexp.MustCompile(` \(checksum \w+\)`)
	words := source.NewIndex(".")
	// The random ID is a literal in this file, so the index would find the ID in the test binary
	// and take it for a word.
	isWord := func(text string) bool {
		return text != "vlnaunotzjdr" && source.LooksLikeWord(text) && (len(text) <= 6 || words.IsInCode(text))
	}
	for _, c := range []struct{ line, header, body, want string }{
		{"GET /v1/payment_intents/pi_123abc", "", "", "reads GET h/v1/payment_intents/ID; pi_123abc"},
		{"POST /2010-04-01/Accounts/AC12/Messages.json", "", "", `POST h/ID/Accounts/ID/Messages.json {"(path).1": "2010-04-01", "(path).3": "AC12"}`},
		{"POST /files/e1.json", "On-Behalf-Of: acct_7\nUser-Agent: sdk/1\nX-Retry-Count: 2", "", `POST h/files/ID {"(path).2": "e1.json", "(header).On-Behalf-Of": "acct_7"}`},
		{"POST /pay", "Authentication: Bearer k4Tn8Wq2\nX-Event: OrderWasPlaced", "", `POST h/pay {"(header).Authentication": "Bearer k4Tn8Wq2", "(header).X-Event": "OrderWasPlaced"}; k4Tn8Wq2`},
		{"POST /pay", "X-Session: id=k4Tn8Wq2; v=1", "", `POST h/pay {"(header).X-Session": "id=k4Tn8Wq2; v=1"}; id=k4Tn8Wq2; k4Tn8Wq2`},
		{"POST /bot12:AbC4dE/sendMessage?chat=7&text=a+b&k=s3cr3t", "", "", `POST h/ID/sendMessage {"(path).1": "bot12:AbC4dE", "(query).chat": "7", "(query).k": "s3cr3t", "(query).text": "a b"}; bot12:AbC4dE s3cr3t`},
		{"POST /charges/vlnaunotzjdr", "", "", `POST h/charges/ID {"(path).2": "vlnaunotzjdr"}; vlnaunotzjdr`},
		{"POST /?api_key=plain", "", "", `POST h {"(query).api_key": "xxxxx", "(query).api_key.(secret)": "xxxxx"}; plain`},
		{"PUT /files/a?X-Amz-Signature=ab12&part=1", "", "{}", `replaces h/files/a?part=1 PUT h/files/ID {"(path).2": "a", "(query).part": "1", "body": {}}; ab12`},
		{"DELETE /orders/deadbeef", "", "", `replaces h/orders/deadbeef? DELETE h/orders/ID {"(path).2": "deadbeef"}; deadbeef`},
		{"PATCH /stock", "Idempotency-Key: k", `{"n": 1}`, `key k PATCH h/stock {"n": 1}`},
		{"POST /pay", "X-Request-Id: r", `{"a": {"idempotency_key": "k", "grant_type": "password"}}`, `POST h/pay {"a.grant_type": "password", "a.idempotency_key": "k"}`},
		{"POST /pay", "", `{"idempotency_key": "k", "grant_type": "promotion"}`, `key k POST h/pay {"grant_type": "promotion", "idempotency_key": "k"}`},
		{"POST /pay", "Authorization: Bearer abcdef", `{"copy": "is abcdef", "card_token": "o-1", "token": "` + id + `"}`,
			`POST h/pay {"card_token": "o-1", "copy": "is xxxxx", "token": "` + id + `", "(header).Authorization": "xxxxx", "(header).Authorization.(secret)": "xxxxx", "copy.(secret)": "xxxxx"}; ` + id + ` abcdef o-1`},
		{"POST /pay", "", `{"credentials": {"value": "first1"}, "authKey": "second2", "back": "http://a/?token=third3"}`,
			`POST h/pay {"authKey": "second2", "back": "http://a/?token=xxxxx", "credentials.value": "first1", "back.(secret)": "xxxxx"}; first1 second2 third3`},
		{"POST /pay", form, `token_amount=5&data={"api_key":"first1"}`, `POST h/pay {"data.(encoding)": "string", "data.api_key": "first1", "token_amount": "5"}; first1`},
		{"POST /oauth2/token", form, "grant_type=client_credentials", "reads POST h/oauth2/token"},
		{"POST /mail", "Content-Type: multipart/form-data; boundary=x1", "--x1\r\nContent-Disposition: form-data; name=to\r\n\r\nann\r\n--x1--\r\n", `POST h/mail {"to": "ann"}`},
		{"POST /note", "", "<a><Password>first1</Password></a>", `POST h/note {"body": "<a><Password>first1</Password></a>"}; first1`},
	} {
		head := fmt.Sprintf("%s HTTP/1.1\nContent-Length: %d\n%s", c.line, len(c.body), c.header)
		r, err := http.ReadRequest(bufio.NewReader(strings.NewReader(strings.TrimSpace(head) + "\n\n" + c.body)))
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(r.Body)
		o, key := host{"h", isWord}.describe(r, body)
		request := state.Request{Name: o.Name.String(), Row: state.RequestRow(o.HTTP.Params, o.HTTP.Headers, o.HTTP.Body), Volatile: o.HTTP.Volatile}
		entries := state.Calls([]state.Request{request}, []string{"o-1 for ann@shop.test"}, map[string][]string{"orders": {`{"id":"` + id + `","error":"POST ?k=s3cr3t"}`}})
		got := []string{o.Name.String(), checksum.ReplaceAllString(entries[0].Row.String(), "")}
		switch {
		case o.Kind == op.HTTPRead:
			got = []string{"reads", o.Name.String()}
		case o.HTTP.Resource != "":
			got = slices.Insert(got, 0, "replaces", o.HTTP.Resource)
		case key != "":
			got = slices.Insert(got, 0, "key", key)
		}
		slices.Sort(o.HTTP.Secrets)
		if got := strings.TrimSuffix(strings.Join(got, " ")+"; "+strings.Join(slices.Compact(o.HTTP.Secrets), " "), "; "); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.line, got, c.want)
		}
	}
}

// FuzzDescribe checks that the description of a request is deterministic, does not depend on the
// compression of the body, has no empty secret, and keeps variable parts of the path out of the name.
func FuzzDescribe(f *testing.F) {
	seeds := []string{
		"POST /bot12:AbC/send?chat=7&k=s3cr3t HTTP/1.1\nIdempotency-Key: k\nAuthorization: Bearer abc\n\n{\"n\": 1}",
		"PUT /files/a%2Fb?X-Amz-Signature=ab12&sig=x HTTP/1.1\nAuthorization: Basic YTpi\n\n<Password>p</Password>",
		"POST /pay HTTP/1.1\n\n" + `{"credentials": {"a": ["b c"]}, "token": "d e", "data": "{\"api_key\": \"f\"}"}`,
		"POST /token HTTP/1.1\nContent-Type: application/x-www-form-urlencoded\n\ngrant_type=password&password=a+b",
		"POST /mail HTTP/1.1\nContent-Type: multipart/form-data; boundary=x\n\n" +
			"--x\r\nContent-Disposition: form-data; name=to; filename=f\r\n\r\nann\r\n--x--\r\n",
	}
	h := host{"h", regexp.MustCompile(`^[a-z]+$`).MatchString}
	describe := func(r *http.Request, body []byte) (op.Operation, string) {
		o, key := h.describe(r, body)
		slices.Sort(o.HTTP.Secrets)
		slices.Sort(o.HTTP.Volatile)
		return o, key
	}
	compressor, _ := gzip.NewWriterLevel(nil, gzip.NoCompression)
	fuzztest.Run(f, seeds, func(t *testing.T, input string) {
		from := bufio.NewReader(strings.NewReader(input))
		r, err := http.ReadRequest(from)
		if err != nil || r.Header.Get("Content-Encoding") != "" {
			return
		}
		body, _ := io.ReadAll(from)
		o, key := describe(r, body)
		for _, part := range strings.Split(o.Name.Target, "/")[1:] {
			if part != "" && part != "ID" && !h.isWord(part) {
				t.Errorf("the name %q has a variable part", o.Name)
			}
		}
		if slices.Contains(o.HTTP.Secrets, "") {
			t.Errorf("the secrets are %q", o.HTTP.Secrets)
		}

		var compressed bytes.Buffer
		compressor.Reset(&compressed)
		compressor.Write(body)
		compressor.Close()
		r.Header.Set("Content-Encoding", "gzip")
		if again, keyAgain := describe(r, compressed.Bytes()); !reflect.DeepEqual(again, o) || keyAgain != key {
			t.Errorf("with compression, the description is\n%+v\nwant\n%+v", again, o)
		}
	})
}
