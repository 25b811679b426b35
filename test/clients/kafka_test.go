package main

import (
	"context"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// kafka returns a client of the run's cluster.
func (r *run) kafka(options ...kgo.Opt) *kgo.Client {
	if r.cluster == nil {
		cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, r.topic, r.topic+"-out"),
			kfake.BrokerConfigs(map[string]string{
				"group.share.delivery.count.limit":  "10000",
				"group.share.heartbeat.interval.ms": "200",
			}))
		r.check(err)
		r.later(cluster.Close)
		r.cluster, r.broker = cluster, cluster.ListenAddrs()[0]
	}
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(r.broker))...)
	r.check(err)
	r.later(client.Close)
	return client
}

func (r *run) kafkaSource() source {
	client := r.kafka(kgo.ManualFlushing())
	s := source{
		// The messages form one batch, so that one poll returns them all.
		send: func(ids ...string) {
			promise := kgo.AbortingFirstErrPromise(client)
			for _, id := range ids {
				client.Produce(r.ctx, &kgo.Record{Topic: r.topic, Value: []byte(id)}, promise.Promise())
			}
			r.check(client.Flush(r.ctx))
			r.check(promise.Err())
		},
		forget: func() {
			r.emptyGroup(client)
			r.abortTransaction(client)
		},
	}
	if r.row.from == kafkaShare {
		r.shareFromStart(client)
		s.forget = nil // the records are released when the connection closes
		return s
	}
	// Unlike Kafka, kfake gives an error for the offsets of a group that does not exist yet.
	var start kadm.Offsets
	start.AddOffset(r.topic, 0, 0, -1)
	r.check(kadm.NewClient(client).CommitAllOffsets(r.ctx, r.topic, start))
	return s
}

// emptyGroup removes the members of the group, as their session timeout would.
func (r *run) emptyGroup(client *kgo.Client) {
	described, err := (&kmsg.DescribeGroupsRequest{Groups: []string{r.topic}}).RequestWith(r.ctx, client)
	r.check(err)
	for _, group := range described.Groups {
		for _, m := range group.Members {
			leave := kmsg.LeaveGroupRequest{Group: r.topic, Members: []kmsg.LeaveGroupRequestMember{{MemberID: m.MemberID}}}
			r.checked(leave.RequestWith(r.ctx, client))
		}
	}
}

// abortTransaction aborts the program's open transaction, as its timeout would. Kafka also does
// that when the next producer starts, but kfake only if the request names the current epoch.
func (r *run) abortTransaction(client *kgo.Client) {
	request := kmsg.NewPtrInitProducerIDRequest()
	request.TransactionalID, request.TransactionTimeoutMillis = &r.topic, 60_000
	current, err := request.RequestWith(r.ctx, client)
	r.check(err)
	request.ProducerID, request.ProducerEpoch = current.ProducerID, current.ProducerEpoch
	r.checked(request.RequestWith(r.ctx, client))
}

// shareFromStart makes the share group read the records that are older than it.
func (r *run) shareFromStart(client *kgo.Client) {
	request := kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeGroupConfig,
		ResourceName: r.topic,
		Configs:      []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: "share.auto.offset.reset", Value: new("earliest")}},
	}}}
	r.checked(request.RequestWith(r.ctx, client))
}

// kafkaSink is the output topic, as a reader of committed records sees it.
func (r *run) kafkaSink() sink {
	client := r.kafka(kgo.ConsumeTopics(r.topic+"-out"), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.FetchMaxWait(5*tick))
	key := kmsg.Produce
	if r.row.to == kafkaCommit {
		key = kmsg.EndTxn
	}
	var struck, repaired atomic.Bool
	r.cluster.ControlKey(key.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		if repaired.Load() {
			return nil, nil, false
		}
		r.cluster.KeepControl()
		struck.Store(true)
		if r.fault == kill {
			return nil, nil, true // never answered
		}
		return refusal(request), nil, true
	})
	var arrived []string
	return sink{
		struck: struck.Load,
		repair: func() {
			r.abortTransaction(client)
			repaired.Store(true)
		},
		arrived: func() []string {
			ctx, cancel := context.WithTimeout(r.ctx, tick)
			defer cancel()
			client.PollFetches(ctx).EachRecord(func(record *kgo.Record) { arrived = append(arrived, string(record.Value)) })
			return arrived
		},
	}
}

// refusal answers a request with an error that clients do not retry.
func refusal(request kmsg.Request) kmsg.Response {
	produce, ok := request.(*kmsg.ProduceRequest)
	if !ok {
		response := request.ResponseKind().(*kmsg.EndTxnResponse)
		response.ErrorCode = kerr.InvalidTxnState.Code
		return response
	}
	if produce.Acks == 0 {
		return nil
	}
	response := produce.ResponseKind().(*kmsg.ProduceResponse)
	for _, t := range produce.Topics {
		partition := kmsg.NewProduceResponseTopicPartition()
		partition.ErrorCode = kerr.InvalidRecord.Code
		response.Topics = append(response.Topics, kmsg.ProduceResponseTopic{
			Topic: t.Topic, TopicID: t.TopicID, Partitions: []kmsg.ProduceResponseTopicPartition{partition},
		})
	}
	return response
}
