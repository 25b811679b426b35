package kafkatest

import (
	"fmt"
	"net"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file makes a step of each record in a request. How a client batches them depends on time,
// but their number does not. A fault at one of them meets the whole request.

// A publish is a record of a request.
type publish struct {
	op.Message
	name    op.Name
	after   op.After
	outcome op.Outcome
	// isStopped reports whether its topic is in StopAt.
	isStopped bool
}

func (c *client) produce(x *exchange, request *kmsg.ProduceRequest) ([]byte, error) {
	publishes, err := c.decode(request)
	if err != nil {
		c.gate.Refuse("the records of a client cannot be read: " + err.Error())
		return nil, err
	}
	acks := request.Acks
	risk := map[int16]op.Risk{0: op.Unconfirmed, 1: op.Transient}[acks] // with 1, only the leader has it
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
		if acks == 0 { // the test needs to know when it is stored
			request.Acks = 1
		}
		response, err = c.store(x, request, publishes)
	case op.Cut:
		err = net.ErrClosed
	case op.Fail:
		response = fakeResponse(x, request, kerr.UnknownServerError.Code) // no client retries this, so it reaches the service
	case op.Lose, op.Misroute:
		response = fakeResponse(x, request, 0)
	default:
		op.RefuseVerdict(c.gate, verdict, asked[len(asked)-1].name)
		err = net.ErrClosed
	}
	for _, p := range asked {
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

// store passes a request to kfake, and returns the answer.
func (c *client) store(x *exchange, request *kmsg.ProduceRequest, publishes []*publish) ([]byte, error) {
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

func (c *client) decode(request *kmsg.ProduceRequest) (publishes []*publish, err error) {
	for _, t := range request.Topics {
		c.mu.Lock()
		topic := c.nameOf(t.Topic, t.TopicID)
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
				m := op.Message{Topic: topic, Key: string(record.Key), Body: record.Value}.WithHeaders(headers)
				publishes = append(publishes, &publish{Message: m, isStopped: op.Stops(c.gate, topic)})
			}
		}
	}
	return publishes, nil
}

// noteStored sets the outcome of each publish.
func (c *client) noteStored(response *kmsg.ProduceResponse, publishes []*publish) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, t := range response.Topics {
		topic := c.nameOf(t.Topic, t.TopicID)
		for _, partition := range t.Partitions {
			offset := partition.BaseOffset
			for _, p := range publishes {
				if p.Topic != topic || partition.ErrorCode != 0 {
					continue
				}
				// An idempotent producer that tries again is told the offsets of its first attempt.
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

// fakeResponse returns an answer with an error code, which may be 0, in place of that of kfake.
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
