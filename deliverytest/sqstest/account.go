package sqstest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// This file makes the requests to moto.

const (
	// jsonType and formType are the content types of a request to SQS and of a request to SNS.
	jsonType = "application/x-amz-json-1.0"
	formType = "application/x-www-form-urlencoded"
	// targetPrefix precedes the action in the header X-Amz-Target of a request to SQS.
	targetPrefix = "AmazonSQS."
	// sqsVersion and snsVersion are the values of the parameter Version in the query protocol.
	sqsVersion = "2012-11-05"
	snsVersion = "2010-03-31"
)

// An object is a JSON object.
type object = map[string]any

// An account is an AWS account on moto, which only one server uses.
type account struct {
	// endpoint is the URL of moto, without a path.
	endpoint string
	// id has twelve digits.
	id string
}

// newAccount returns an empty account. Its ID is random, since several test binaries may share a moto.
func newAccount(endpoint string) *account {
	return &account{endpoint, fmt.Sprint(2e11 + rand.Int64N(8e11))}
}

// toMoto uses no HTTP proxy, and keeps no connection, whose goroutines a test could report as a leak.
var toMoto = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: 2 * time.Minute}

// sqs makes a request to SQS, and decodes the response into out unless out is nil. If moto refuses the
// request, the error is an [*apiError].
func (a *account) sqs(action string, in, out any) error {
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	body, err = a.post("sqs", http.Header{"Content-Type": {jsonType}, "X-Amz-Target": {targetPrefix + action}}, body)
	if err != nil || out == nil || len(body) == 0 {
		return err
	}
	return json.Unmarshal(body, out)
}

// sns makes a request to SNS, and returns the XML of the response. If moto refuses the request, the error
// is an [*apiError].
func (a *account) sns(form url.Values) ([]byte, error) {
	own := url.Values{"Version": {snsVersion}}
	for name := range form {
		own.Set(name, form.Get(name))
		if strings.HasSuffix(name, "Arn") || name == "Endpoint" {
			own.Set(name, a.own(form.Get(name)))
		}
	}
	body, err := a.post("sns", http.Header{"Content-Type": {formType}}, []byte(own.Encode()))
	return []byte(a.shown(string(body))), err
}

// post sends one request to a service of moto, and returns the body of a successful response.
func (a *account) post(service string, header http.Header, body []byte) ([]byte, error) {
	request, err := http.NewRequest(http.MethodPost, a.endpoint, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header = header
	header.Set("X-Moto-Account-Id", a.id)
	// moto checks no signature, but reads the service and the region from this header.
	header.Set("Authorization", "AWS4-HMAC-SHA256 Credential=test/20000101/"+region+"/"+service+"/aws4_request")
	response, err := toMoto.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err = io.ReadAll(response.Body)
	if err != nil || response.StatusCode == http.StatusOK {
		return body, err
	}
	var refusal struct {
		Code    string `json:"__type" xml:"Error>Code"`
		Message string `xml:"Error>Message"`
	}
	isRead := json.Unmarshal(body, &refusal) == nil || xml.Unmarshal(body, &refusal) == nil
	if !isRead || refusal.Code == "" || response.StatusCode >= http.StatusInternalServerError {
		return nil, fmt.Errorf("moto responds with the status %s", response.Status)
	}
	code := refusal.Code[strings.LastIndex(refusal.Code, "#")+1:]
	queryCode, _, _ := strings.Cut(response.Header.Get(queryErrorHeader), ";")
	return nil, &apiError{response.StatusCode, code, cmp.Or(queryCode, code), a.shown(refusal.Message)}
}
