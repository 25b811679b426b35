package sqstest

import (
	"bytes"
	"context"
	"encoding/json"
	"encoding/xml"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file reads the HTTP requests of a process, and writes the responses.

// Serve answers one request on conn, with or without TLS. On a reused connection, net/http would retry
// some failed requests by itself, and the runs of a test would differ.
func (c *client) Serve(ctx context.Context, conn net.Conn) {
	conn, from := op.EndAnyTLS(conn)
	defer conn.Close()
	if _, err := from.Peek(1); err != nil { // The client has only checked whether the port is open.
		return
	}
	r, err := http.ReadRequest(from)
	switch cut := new(net.OpError); {
	case errors.Is(err, io.ErrUnexpectedEOF), errors.As(err, &cut):
		return
	case err != nil, r.ProtoMajor != 1:
		op.RefuseProtocol(c.gate, "a client of SQS does not speak HTTP/1")
		return
	case r.Header.Get("Expect") != "":
		io.WriteString(conn, "HTTP/1.1 100 Continue\r\n\r\n")
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	// A long poll must end when its connection does, or it would take a message that nobody gets.
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		defer cancel()
		io.Copy(io.Discard, from)
	}()
	switch response, err := c.exchange(ctx, r, body); {
	case err == nil:
		response.Write(conn)
	case errors.Is(err, errCut):
	case errors.Is(err, errOtherService):
		op.RefuseProtocol(c.gate, err.Error())
	default:
		c.gate.Refuse(err.Error())
	}
}

var (
	errQueryProtocol = unsupported("the query protocol of SQS, which the client speaks. " +
		"Upgrade to aws-sdk-go-v2/service/sqs v1.28.0 or aws-sdk-go v1.47.7, or later")
	errOtherService = errors.New("a client sends the endpoint of SQS a request that is for neither SQS nor SNS. " +
		"Give any other service of AWS, such as S3, an endpoint of its own")
)

// exchange returns the response to r, whose body has been read.
func (c *client) exchange(ctx context.Context, r *http.Request, body []byte) (*http.Response, error) {
	if action, isSQS := strings.CutPrefix(r.Header.Get("X-Amz-Target"), targetPrefix); isSQS {
		return sqsResponse(c.serveSQS(ctx, action, body))
	}
	form, _ := url.ParseQuery(r.URL.RawQuery + "&" + string(body)) // what is no form has no Version
	switch form.Get("Version") {
	case snsVersion:
		return snsResponse(c.serveSNS(form))
	case sqsVersion:
		return nil, errQueryProtocol
	}
	return nil, errOtherService
}

// serveSQS carries out a request to SQS, and returns the value for the JSON of the response.
func (c *client) serveSQS(ctx context.Context, action string, body []byte) (any, error) {
	switch action {
	case "SendMessage":
		return withInput(body, c.sendMessage)
	case "SendMessageBatch":
		return withInput(body, c.sendMessageBatch)
	case "ReceiveMessage":
		return withInput(body, func(in receiveInput) (object, error) { return c.receiveMessage(ctx, in) })
	case "DeleteMessage":
		return withInput(body, c.deleteMessage)
	case "DeleteMessageBatch":
		return withInput(body, c.forEachReceipt(c.deleteMessage))
	case "ChangeMessageVisibility":
		return withInput(body, c.changeVisibility)
	case "ChangeMessageVisibilityBatch":
		return withInput(body, c.forEachReceipt(c.changeVisibility))
	case "CreateQueue", "SetQueueAttributes", "GetQueueAttributes", "GetQueueUrl", "PurgeQueue", "DeleteQueue",
		"ListQueues", "ListDeadLetterSourceQueues", "TagQueue", "UntagQueue", "ListQueueTags", "AddPermission", "RemovePermission":
		return withInput(body, func(in object) (object, error) {
			c.mu.Lock()
			defer c.mu.Unlock()
			return c.manageQueue(action, in)
		})
	}
	return nil, unsupported("the action " + action + " of SQS")
}

// withInput decodes the JSON of a request, and passes it to serve.
func withInput[Input any](body []byte, serve func(Input) (object, error)) (any, error) {
	var in Input
	if err := json.Unmarshal(body, &in); err != nil {
		return nil, invalid("SerializationException", "%v", err)
	}
	return serve(in)
}

// serveSNS carries out a request to SNS, and returns the XML of the response.
func (c *client) serveSNS(form url.Values) ([]byte, error) {
	switch form.Get("Action") {
	case "Publish":
		return c.publishOne(form)
	case "PublishBatch":
		return c.publishBatch(form)
	case "CreateTopic", "SetTopicAttributes", "GetTopicAttributes", "DeleteTopic", "ListTopics",
		"Subscribe", "Unsubscribe", "SetSubscriptionAttributes", "GetSubscriptionAttributes", "ListSubscriptions", "ListSubscriptionsByTopic",
		"TagResource", "UntagResource", "ListTagsForResource", "AddPermission", "RemovePermission":
		c.mu.Lock()
		defer c.mu.Unlock()
		return c.manageTopic(form)
	}
	return nil, unsupported("the action " + form.Get("Action") + " of SNS")
}

// sqsResponse encodes the result of a request to SQS. It returns any error but an [*apiError] unchanged.
func sqsResponse(out any, err error) (*http.Response, error) {
	status, header := http.StatusOK, http.Header{"Content-Type": {jsonType}}
	if e := new(apiError); errors.As(err, &e) {
		status, out = e.status, object{"__type": "com.amazonaws.sqs#" + e.code, "message": e.message}
		header.Set(queryErrorHeader, e.header())
	} else if err != nil {
		return nil, err
	}
	body, err := json.Marshal(out)
	return newResponse(status, header, body), err
}

// snsResponse is like [sqsResponse], for a request to SNS.
func snsResponse(body []byte, err error) (*http.Response, error) {
	status := http.StatusOK
	if e := new(apiError); errors.As(err, &e) {
		type details struct{ Type, Code, Message string }
		type ErrorResponse struct{ Error details }
		status = e.status
		body, err = xml.Marshal(ErrorResponse{details{e.fault(), e.code, e.message}})
	}
	return newResponse(status, http.Header{"Content-Type": {"text/xml"}}, body), err
}

func newResponse(status int, header http.Header, body []byte) *http.Response {
	return &http.Response{
		StatusCode: status, ProtoMajor: 1, ProtoMinor: 1, Close: true,
		Header: header, ContentLength: int64(len(body)), Body: io.NopCloser(bytes.NewReader(body)),
	}
}
