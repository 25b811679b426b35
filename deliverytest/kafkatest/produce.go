package kafkatest

import (
	"fmt"
	"net"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file describes each record of a produce request as an operation, a point at which a fault
// can be injected. How a client batches records into requests depends on timing, but the number of
// records does not. A fault at one record applies to the whole request.

// A publish is one record of a produce request.
type publish struct {
	// Message holds the record's topic, key, headers and value, as the final state shows them.
	op.Message

	// record is the record as the client has sent it.
	record *kgo.Record

	// name identifies the publish in scenario names and error messages, such as "publish orders".
	name op.Name

	// after tells the test engine whether the record was stored, and returns the engine's decision
	// whether the client gets the response. It is nil until the engine has been asked about the
	// record.
	after op.After

	// outcome says whether kfake, the in-process broker, has stored the record.
	outcome op.Outcome

	// refusal is the error with which kfake has refused the record, or nil.
	refusal *kerr.Error

	// isStopped is true if the record's topic is listed in the test option StopAt, so that no
	// consumer may get the record.
	isStopped bool
}

// produce asks the test engine whether to inject a fault at each record of a produce request, and
// applies the first such fault to the whole request. It returns the response for the client, or nil
// if the client expects none. After an error, the caller closes the connection.
func (c *client) produce(x *exchange, request *kmsg.ProduceRequest) ([]byte, error) {
	publishes, err := c.decode(request)
	if err != nil {
		c.gate.Refuse("the records of a client cannot be read: " + err.Error())
		return nil, err
	}
	acks := request.Acks
	// risk tells the test engine how a record could be lost. With acks=0, the client waits for no
	// confirmation. With acks=1, the confirmation comes when only the partition's leader has the
	// record.
	risk := map[int16]op.Risk{0: op.Unconfirmed, 1: op.Transient}[acks]
	verdict := op.Pass
	var asked []*publish
	for _, p := range publishes {
		o := op.Publishing(p.Message, risk)
		p.name = o.Name
		verdict, p.after = c.gate.Before(o)
		asked = append(asked, p)
		if verdict != op.Pass {
			break
		}
	}
	var response []byte
	switch verdict {
	case op.Pass:
		if acks == 0 {
			// With acks=0, kfake would not respond, and the proxy would not learn when the record
			// is stored.
			request.Acks = 1
		}
		response, err = c.store(x, request, publishes)
	case op.Cut:
		err = net.ErrClosed
	case op.Fail:
		// No client library retries after this error, so the service sees the error.
		response = fakeResponse(x, request, kerr.UnknownServerError.Code)
	case op.Lose, op.Misroute:
		response = fakeResponse(x, request, 0)
	default:
		op.RefuseVerdict(c.gate, verdict, asked[len(asked)-1].name)
		err = net.ErrClosed
	}
	for _, p := range asked {
		if p.refusal != nil {
			op.RecordRefusal(c.gate, op.Refusal{Message: p.Message, Why: p.refusal.Message, Advice: p.advice()})
		}
		switch verdict := p.after(op.Response{Outcome: p.outcome}); verdict {
		case op.Pass:
		case op.Fail, op.Cut:
			err = net.ErrClosed
		default:
			op.RefuseVerdict(c.gate, verdict, p.name)
			err = net.ErrClosed
		}
	}
	if err != nil || acks == 0 {
		return nil, err
	}
	return response, nil
}

// advice says what the test can add so that kfake takes the record that it has refused, or is empty.
func (p *publish) advice() string {
	if p.refusal != kerr.UnknownTopicOrPartition {
		return ""
	}
	return fmt.Sprintf("To create the topic, which has only the partition 0, call kafkatest.Addr(p, %q) in Start", p.Topic)
}

// store forwards a produce request to kfake, notes in publishes which records kfake has stored, and
// returns the response for the client.
func (c *client) store(x *exchange, request *kmsg.ProduceRequest, publishes []*publish) ([]byte, error) {
	if c.partitions > 0 {
		return fakeResponse(x, request, 0), c.storeInFirstPartition(publishes)
	}
	restore, err := c.divert(request, publishes)
	if err != nil {
		c.gate.Refuse(err.Error())
		return nil, err
	}
	return forwardAndEdit(x, func(r *kmsg.ProduceResponse) {
		restore(r)
		c.noteStored(r, publishes)
	})
}

// decode returns the records of a produce request, each with its topic, key, headers and value.
func (c *client) decode(request *kmsg.ProduceRequest) (publishes []*publish, err error) {
	for _, t := range request.Topics {
		c.mu.Lock()
		topic := c.nameOf(t.Topic, t.TopicID)
		// The test may have created the topic with many partitions before the service asked for one.
		isSingle := c.isSingle[topic]
		c.mu.Unlock()
		for _, p := range t.Partitions {
			batch, _ := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{Topic: topic},
				&kmsg.FetchResponseTopicPartition{RecordBatches: p.Records}, kgo.DefaultDecompressor(), nil)
			if batch.Err != nil {
				return nil, fmt.Errorf("%s: %w", topic, batch.Err)
			}
			for _, record := range batch.Records {
				var headers []op.Header
				for _, h := range record.Headers {
					headers = append(headers, op.Header{Name: h.Key, Value: string(h.Value)})
				}
				m := op.Message{Topic: topic, Key: string(record.Key), Body: record.Value, HasPartition: true}.WithHeaders(headers)
				if !isSingle {
					m.Partition = int(p.Partition)
				}
				publishes = append(publishes, &publish{Message: m, record: record, isStopped: op.Stops(c.gate, topic)})
			}
		}
	}
	return publishes, nil
}

// noteStored marks each record in publishes as stored or refused, as the broker's response says. It
// also records the new end offset of each topic.
func (c *client) noteStored(response *kmsg.ProduceResponse, publishes []*publish) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, t := range response.Topics {
		topic := c.nameOf(t.Topic, t.TopicID)
		for _, partition := range t.Partitions {
			offset := partition.BaseOffset
			for _, p := range publishes {
				if p.Topic != topic {
					continue
				}
				if partition.ErrorCode != 0 {
					p.refusal = kerr.TypedErrorForCode(partition.ErrorCode)
					continue
				}
				// Count the record as stored only if its offset is new. When an idempotent producer
				// retries a request, kfake stores nothing, and returns the offsets of the first
				// attempt.
				if at := (position{topic, offset}); !c.isStored[at] {
					p.outcome = op.Stored
					c.isStored[at] = true
				}
				offset++
				if !p.isStopped {
					c.ends[topic] = max(c.ends[topic], offset)
				}
			}
		}
	}
}

// fakeResponse returns a response to a produce request that kfake has not seen. Each partition in
// the response has the given error code, where 0 means success.
func fakeResponse(x *exchange, request *kmsg.ProduceRequest, code int16) []byte {
	response := request.ResponseKind().(*kmsg.ProduceResponse)
	for _, t := range request.Topics {
		topic := kmsg.ProduceResponseTopic{Topic: t.Topic, TopicID: t.TopicID}
		for _, p := range t.Partitions {
			partition := kmsg.NewProduceResponseTopicPartition()
			partition.Partition = p.Partition
			partition.ErrorCode = code
			topic.Partitions = append(topic.Partitions, partition)
		}
		response.Topics = append(response.Topics, topic)
	}
	return response.AppendTo(x.responseHeader())
}
