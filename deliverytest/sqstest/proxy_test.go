package sqstest

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op/optest"
)

// The tests with the SDK are in test/delivery, so that this module does not depend on it.

// request returns an HTTP request with the header X-Amz-Target, unless target is "".
func request(target, body string) string {
	if target != "" {
		target = "X-Amz-Target: " + target + "\r\n"
	}
	return fmt.Sprintf("POST / HTTP/1.1\r\nHost: sqs\r\n%sContent-Length: %d\r\n\r\n%s", target, len(body), body)
}

// roundTrip sends a request to addr. A response that has a code is an error.
func roundTrip(addr, request string) error {
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		return err
	}
	defer conn.Close()
	io.WriteString(conn, request)
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return err
	}
	body, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK || strings.Contains(string(body), "Code") {
		return errors.New(string(body))
	}
	return err
}

func TestProxy(t *testing.T) {
	needServer(t)
	const topic = "Version=" + snsVersion + "&TopicArn=t&"
	for name, write := range map[string]string{
		"SendMessage":      request("AmazonSQS.SendMessage", `{"QueueUrl": "q", "MessageBody": "a"}`),
		"SendMessageBatch": request("AmazonSQS.SendMessageBatch", `{"QueueUrl": "q", "Entries": [{"Id": "1", "MessageBody": "a"}]}`),
		"Publish":          request("", topic+"Action=Publish&Message=a"),
		"PublishBatch":     request("", topic+"Action=PublishBatch&PublishBatchRequestEntries.member.1.Id=1&PublishBatchRequestEntries.member.1.Message=a"),
	} {
		err := optest.TestProxy(backend, optest.Probe{
			Write: func(proxy op.Client, addr string) error {
				c := proxy.(*client)
				err := c.declareQueue("q", nil)
				if strings.HasPrefix(name, "Publish") {
					err = errors.Join(err, c.declareTopic("t", []TopicOption{Subscription{Queue: "q", Raw: true}}))
				}
				return errors.Join(err, roundTrip(addr, write))
			},
			Count:  func(c op.Client, _ string) (int, error) { return len(c.(*client).queues["q"].messages), nil },
			Errors: map[op.Verdict]string{op.Fail: op.InjectedFailure},
		})
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// serve starts a proxy that has the queue q, and no moto.
func serve(t *testing.T, g op.Gate) (*server, *op.Link) {
	s := newServer(nil, false)
	s.queues["q"] = newQueue("q")
	l, err := op.Listen(s, g)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(l.Close)
	return s, l
}

func TestRefusedRequests(t *testing.T) {
	for write, want := range map[string]string{
		request("", "Action=SendMessage&Version="+sqsVersion): "the query protocol",
		request("DynamoDB_20120810.PutItem", "{}"):            "neither SQS nor SNS",
		request("AmazonSQS.StartMessageMoveTask", "{}"):       "the action StartMessageMoveTask",
		"PING\r\n\r\n": "does not speak HTTP/1",
	} {
		g := new(recorder)
		_, l := serve(t, g)
		err := roundTrip(l.Addr(), write)
		l.Cut()
		l.Wait()
		if err == nil || len(g.ends) != 1 || !strings.Contains(g.ends[0], want) {
			t.Errorf("%q gives %v and ends the run with %q, want %q", write, err, g.ends, want)
		}
	}
}

func TestAbandonedPoll(t *testing.T) {
	s, l := serve(t, new(recorder))
	c := l.Client.(*client)
	near, far := net.Pipe()
	go func() {
		io.WriteString(near, request("AmazonSQS.ReceiveMessage", `{"QueueUrl": "q", "WaitTimeSeconds": 20}`))
		for !c.IsSubscribed() {
			time.Sleep(time.Millisecond)
		}
		near.Close()
	}()
	began := time.Now()
	c.Serve(context.Background(), far)
	if _, err := s.inject(Message{Queue: "q"}, "a"); err != nil || time.Since(began) >= seconds(maxWait) || len(s.queues["q"].next(1)) != 1 {
		t.Errorf("the poll has outlived its connection; the error is %v", err)
	}
}

func TestMissingServer(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	if _, err := startMoto(); err == nil || !strings.Contains(err.Error(), "pipx install") {
		t.Errorf("without moto_server, the error is %v", err)
	}
	t.Setenv(variable, "127.0.0.1:5000")
	if _, _, err := findEndpoint(); err == nil {
		t.Error("an address without a scheme is taken")
	}
}

func TestSharedServer(t *testing.T) {
	t.Setenv(variable, newFixture(t).endpoint)
	f, other := newFixture(t), newFixture(t)
	f.queue("q")
	f.topic("t")
	if got := f.do("GetQueueUrl", "q", object{"QueueName": "q"}).QueueUrl; got != queuePrefix+"q" {
		t.Errorf("the URL is %s", got)
	}
	isEmpty := func(f *fixture) bool {
		var out struct{ QueueUrls []string }
		f.check(f.sqs("ListQueues", object{}, &out))
		topics, err := f.sns(url.Values{"Action": {"ListTopics"}})
		f.check(err)
		return len(out.QueueUrls) == 0 && !strings.Contains(string(topics), "TopicArn")
	}
	if isEmpty(f) || !isEmpty(other) {
		t.Error("two runs are not isolated")
	}
	f.check(f.Close())
	if !isEmpty(f) {
		t.Error("a run leaves its queue or its topic")
	}
}
