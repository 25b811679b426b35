package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"strings"
	"time"

	"cloud.google.com/go/pubsub/v2"
	"cloud.google.com/go/pubsub/v2/apiv1/pubsubpb"
	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
	"github.com/hibiken/asynq"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

func init() {
	buses["confluent"], buses["asynq"], buses["sqs"], buses["sns"], buses["pubsub"] = confluentBus, asynqBus, sqsBus, snsBus, pubSubBus
}

func confluentBus(topic string) bus {
	producer, err := kafka.NewProducer(&kafka.ConfigMap{"bootstrap.servers": os.Getenv("KAFKA_BROKERS"), "acks": "all"})
	check(err)
	return bus{func(ctx context.Context, body string) error {
		reports := make(chan kafka.Event)
		err := producer.Produce(&kafka.Message{
			TopicPartition: kafka.TopicPartition{Topic: &topic, Partition: kafka.PartitionAny},
			Key:            binary, Value: []byte(body), Timestamp: stamp, Headers: []kafka.Header{{Key: "h", Value: binary}},
		}, reports)
		if err != nil {
			return err
		}
		return (<-reports).(*kafka.Message).TopicPartition.Error
	}, kafkaReceiver(topic)}
}

func asynqBus(queue string) bus {
	redis := asynq.RedisClientOpt{Network: "unix", Addr: os.Getenv("REDIS_SOCKET")}
	client, inspector := asynq.NewClient(asynq.RedisClientOpt{Addr: gated("unix", redis.Addr)}), asynq.NewInspector(redis)
	deadline := time.Now().Add(24 * time.Hour)
	return bus{func(ctx context.Context, body string) error {
		task := asynq.NewTaskWithHeaders("order", []byte(body), map[string]string{"h": "v"}, asynq.Queue(queue), asynq.MaxRetry(9), asynq.Deadline(deadline))
		delay := time.Duration(0) // only pending tasks are listed in order
		if body == "paid" {
			delay = 5 * time.Hour
		}
		_, err := client.Enqueue(task, asynq.MaxRetry(0), asynq.ProcessIn(delay), asynq.Timeout(time.Minute), nil)
		return err
	}, func() (string, string) {
		for ; ; time.Sleep(10 * time.Millisecond) {
			scheduled, _ := inspector.ListScheduledTasks(queue)
			pending, _ := inspector.ListPendingTasks(queue)
			if tasks := append(scheduled, pending...); len(tasks) > 0 {
				t := tasks[0]
				check(inspector.DeleteTask(queue, t.ID))
				return fmt.Sprintln(t.Type, string(t.Payload), t.Headers, t.MaxRetry, t.Timeout, t.Deadline, time.Until(t.NextProcessAt).Round(time.Hour)), t.ID
			}
		}
	}}
}

// awsEndpoint returns the settings for a local server, and the bodies of its requests.
func awsEndpoint() (aws.Config, func() string) {
	requests := make(chan string, 8)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if isDown() || len(body) > sizeLimit {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		requests <- string(body)
	}))
	return aws.Config{Region: "local", BaseEndpoint: &server.URL, Credentials: aws.AnonymousCredentials{}}, func() string { return <-requests }
}

func sqsBus(queue string) bus {
	config, receive := awsEndpoint()
	client := sqs.NewFromConfig(config)
	return bus{func(ctx context.Context, body string) error {
		_, err := client.SendMessage(ctx, &sqs.SendMessageInput{
			QueueUrl: &queue, MessageBody: &body, DelaySeconds: 5, MessageGroupId: aws.String("g"),
			MessageAttributes: map[string]types.MessageAttributeValue{"h": {DataType: aws.String("Binary"), BinaryValue: binary}},
		})
		return err
	}, func() (string, string) {
		var in sqs.SendMessageInput
		check(json.Unmarshal([]byte(receive()), &in))
		id := in.MessageAttributes["outbox-id"].StringValue
		delete(in.MessageAttributes, "outbox-id")
		text, err := json.Marshal(in)
		check(err)
		return string(text), aws.ToString(id)
	}}
}

func snsBus(topic string) bus {
	config, receive := awsEndpoint()
	client := sns.NewFromConfig(config)
	return bus{func(ctx context.Context, body string) error {
		_, err := client.Publish(ctx, &sns.PublishInput{TopicArn: &topic, Message: &body, Subject: aws.String("s"), MessageGroupId: aws.String("g")})
		return err
	}, func() (string, string) {
		form, err := url.ParseQuery(receive())
		check(err)
		id := form.Get("MessageAttributes.entry.1.Value.StringValue")
		maps.DeleteFunc(form, func(key string, _ []string) bool { return strings.HasPrefix(key, "MessageAttributes") })
		return form.Encode(), id
	}}
}

type pubSubServer struct {
	pubsubpb.UnimplementedPublisherServer
	requests chan *pubsubpb.PublishRequest
}

func (s *pubSubServer) Publish(_ context.Context, r *pubsubpb.PublishRequest) (*pubsubpb.PublishResponse, error) {
	if isDown() || len(r.Messages[0].Data) > sizeLimit {
		return nil, status.Error(codes.InvalidArgument, "not accepted")
	}
	s.requests <- r
	return &pubsubpb.PublishResponse{MessageIds: []string{"1"}}, nil
}

func pubSubBus(name string) bus {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(err)
	server, service := grpc.NewServer(), &pubSubServer{requests: make(chan *pubsubpb.PublishRequest, 8)}
	pubsubpb.RegisterPublisherServer(server, service)
	go server.Serve(listener)
	check(os.Setenv("PUBSUB_EMULATOR_HOST", listener.Addr().String()))
	check(os.Setenv("GCE_METADATA_HOST", listener.Addr().String())) // the SDK must not look for the real one

	client, err := pubsub.NewClient(context.Background(), "shop")
	check(err)
	topic := client.Publisher(name)
	topic.EnableMessageOrdering = true
	return bus{func(ctx context.Context, body string) error {
		result := topic.Publish(ctx, &pubsub.Message{Data: []byte(body), OrderingKey: "k", Attributes: map[string]string{"h": "v"}})
		_, err := result.Get(ctx)
		return err
	}, func() (string, string) {
		r := <-service.requests
		id := r.Messages[0].Attributes["outbox-id"]
		delete(r.Messages[0].Attributes, "outbox-id")
		return r.String(), id
	}}
}
