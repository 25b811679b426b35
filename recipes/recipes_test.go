// Package recipes_test runs the recipes against mongod and moto_server, which must be in
// PATH.
package recipes_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb/types"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/mongo/readpref"
	"go.mongodb.org/mongo-driver/v2/mongo/writeconcern"

	"github.com/deliverylint/deliverylint/recipes/dynamooutbox"
	"github.com/deliverylint/deliverylint/recipes/mongooutbox"
)

type message = mongooutbox.Message

const publishTimeout = 100 * time.Millisecond

// A service inserts orders together with their messages.
type service struct {
	insert func(id string, m message) error
	count  func() int
	drain  func(context.Context, func(context.Context, message) error) error
	// destination is the recipe's variable, and age makes version 1 of a key an hour old.
	destination *string
	age         func(key string)
}

// testPrograms acts as two programs that share the outbox, and publish to different places.
func (s service) testPrograms(t *testing.T) {
	defer func() { *s.destination = "" }()
	drainAs := func(destination string, want ...string) error {
		t.Helper()
		*s.destination = destination
		var sent []string
		err := s.drain(t.Context(), func(_ context.Context, m message) error {
			sent = append(sent, fmt.Sprint(m.Key, m.Version))
			return nil
		})
		if slices.Sort(sent); !slices.Equal(sent, want) {
			t.Errorf("the program %q has sent %v, want %v", destination, sent, want)
		}
		return err
	}
	// The test has drained before, so its messages are its own by default.
	must(t, s.insert("8", message{Key: "g", Version: 1}))
	*s.destination = "billing"
	must(t, errors.Join(s.insert("9", message{Key: "g", Version: 2}), s.insert("10", message{Key: "h", Version: 1})))
	must(t, drainAs("billing", "h1"))
	s.age("g")
	if err := drainAs("billing"); err == nil || !strings.Contains(err.Error(), "recipes.test") {
		t.Errorf("got %v, want an error that names the program whose message waits", err)
	}
	must(t, drainAs("", "d1", "f1", "g1"))
	must(t, drainAs("billing", "g2"))
}

func (s service) test(t *testing.T) {
	event := func(key string, version int64) message {
		return message{Key: key, Version: version, Topic: "orders", Headers: map[string]string{"type": "placed"}, Payload: []byte{0, 0xff}}
	}
	must(t, s.insert("1", event("a", 10)))
	must(t, s.insert("2", event("a", 9)))
	must(t, s.insert("3", event("b", 1)))
	if s.insert("1", event("c", 1)) == nil {
		t.Error("a duplicate order was accepted")
	}
	if s.insert("4", event("b", 1)) == nil || s.count() != 3 {
		t.Error("an order was stored without its message")
	}

	var sent []message
	send := func(_ context.Context, m message) error {
		sent = append(sent, m)
		return nil
	}
	rejected := errors.New("rejected")
	err := s.drain(t.Context(), func(ctx context.Context, m message) error {
		if m.Version == 9 {
			return rejected
		}
		return send(ctx, m)
	})
	if !errors.Is(err, rejected) {
		t.Errorf("got %v, want the error of the publish", err)
	}
	// The relay stops between a publish and its delete.
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	if s.drain(ctx, func(ctx context.Context, m message) error { stop(); return send(ctx, m) }) == nil {
		t.Error("an interrupted drain succeeded")
	}
	must(t, s.drain(t.Context(), send))
	must(t, s.drain(t.Context(), send))
	if want := []message{event("b", 1), event("a", 9), event("a", 9), event("a", 10)}; !reflect.DeepEqual(sent, want) {
		t.Errorf("sent %v, want %v", sent, want)
	}

	// A publish that waits for its context holds back only its key, wherever that comes.
	sent = nil
	must(t, errors.Join(s.insert("5", event("d", 1)), s.insert("6", event("e", 0)), s.insert("7", event("f", 1))))
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	for range 2 {
		err := s.drain(ctx, func(ctx context.Context, m message) error {
			if m.Key == "e" {
				return send(ctx, m)
			}
			<-ctx.Done()
			return ctx.Err()
		})
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want the error of the publish", err)
		}
	}
	if want := []message{event("e", 0)}; !reflect.DeepEqual(sent, want) {
		t.Errorf("sent %v beside stalled keys, want %v", sent, want)
	}
	s.testPrograms(t)
}

func TestMongoDB(t *testing.T) {
	ctx := t.Context()
	addr := serve(t, "mongod", "--bind_ip", "127.0.0.1", "--nounixsocket", "--replSet", "test", "--dbpath", t.TempDir())
	// The outbox must depend on none of these settings.
	settings := options.Client().SetReadPreference(readpref.SecondaryPreferred()).SetWriteConcern(writeconcern.W1()).
		SetBSONOptions(&options.BSONOptions{OmitEmpty: true})
	client, err := mongo.Connect(settings.SetHosts([]string{addr}).SetDirect(true))
	must(t, err)
	defer client.Disconnect(ctx)
	config := bson.M{"_id": "test", "members": bson.A{bson.M{"_id": 0, "host": addr}}}
	must(t, client.Database("admin").RunCommand(ctx, bson.M{"replSetInitiate": config}).Err())
	db := client.Database("shop")
	retry(t, func() error { return db.CreateCollection(ctx, "orders") }) // until the node is primary
	outbox, err := mongooutbox.Open(ctx, db)
	must(t, err)
	outbox.Timeout = publishTimeout
	service{
		insert: func(id string, m message) error {
			return outbox.Commit(ctx, func(ctx context.Context) (message, error) {
				if _, err := db.Collection("orders").CountDocuments(ctx, bson.M{}); err != nil { // a change may read
					return m, err
				}
				_, err := db.Collection("orders").InsertOne(ctx, bson.M{"_id": id})
				return m, err
			})
		},
		count: func() int {
			n, err := db.Collection("orders").CountDocuments(ctx, bson.M{})
			must(t, err)
			return int(n)
		},
		drain:       outbox.Drain,
		destination: &mongooutbox.Destination,
		age: func(key string) {
			messages := db.Collection("outbox", options.Collection().SetWriteConcern(writeconcern.Majority()))
			var document bson.M
			must(t, messages.FindOneAndDelete(ctx, bson.M{"key": key, "version": 1}).Decode(&document))
			document["_id"] = bson.NewObjectIDFromTimestamp(time.Now().Add(-time.Hour))
			_, err := messages.InsertOne(ctx, document)
			must(t, err)
		},
	}.test(t)
	sendsStoredDocuments(t, client.Database("upgraded"))
	sendsOnlyOwnDocuments(t, client.Database("shared"))
}

// sendsOnlyOwnDocuments drains a collection that several services share.
func sendsOnlyOwnDocuments(t *testing.T, db *mongo.Database) {
	defer func(owner string) { mongooutbox.Owner = owner }(mongooutbox.Owner)
	outbox, err := mongooutbox.Open(t.Context(), db)
	must(t, err)
	for _, owner := range []string{"billing", "orders", "stock"} {
		mongooutbox.Owner = owner
		must(t, outbox.Commit(t.Context(), func(context.Context) (message, error) { return message{Key: owner, Version: 1}, nil }))
	}
	for _, relay := range []struct {
		owner string
		want  []string
	}{
		{"orders", []string{"orders"}},
		{"orders", nil},
		{"", []string{"billing", "stock"}}, // it sends for all services
	} {
		mongooutbox.Owner = relay.owner
		var sent []string
		must(t, outbox.Drain(t.Context(), func(_ context.Context, m message) error {
			sent = append(sent, m.Key)
			return nil
		}))
		if !reflect.DeepEqual(sent, relay.want) {
			t.Errorf("the relay of %q sent %v, want %v", relay.owner, sent, relay.want)
		}
	}
}

// sendsStoredDocuments drains the documents that test/compat keeps of a generated outbox.
func sendsStoredDocuments(t *testing.T, db *mongo.Database) {
	data, err := os.ReadFile("../test/compat/testdata/v14/mongo-outbox.json")
	must(t, err)
	var documents []bson.D
	must(t, bson.UnmarshalExtJSON(data, true, &documents))
	_, err = db.Collection("outbox", options.Collection().SetWriteConcern(writeconcern.Majority())).InsertMany(t.Context(), documents)
	must(t, err)
	outbox, err := mongooutbox.Open(t.Context(), db)
	must(t, err)
	var sent []message
	for range 2 { // the second finds nothing
		must(t, outbox.Drain(t.Context(), func(_ context.Context, m message) error {
			sent = append(sent, m)
			return nil
		}))
	}
	want := []message{
		{Key: "a", Version: 9, Topic: "orders", Headers: map[string]string{"type": "placed"}, Payload: []byte("{}")},
		{Key: "a", Version: 10, Topic: "orders", Headers: map[string]string{"type": "paid"}, Payload: []byte{0, 0xff}},
		{Key: "b", Version: 1, Topic: "stock"},
	}
	if !reflect.DeepEqual(sent, want) {
		t.Errorf("sent %v, want %v", sent, want)
	}
}

func TestDynamoDB(t *testing.T) {
	ctx := t.Context()
	client := dynamodb.New(dynamodb.Options{
		Region:       "us-east-1",
		BaseEndpoint: aws.String("http://" + serve(t, "moto_server", "--host", "127.0.0.1")),
		Credentials: aws.CredentialsProviderFunc(func(context.Context) (aws.Credentials, error) {
			return aws.Credentials{AccessKeyID: "test", SecretAccessKey: "test"}, nil
		}),
	})
	key, version, orders := aws.String("Key"), aws.String("Version"), aws.String("orders")
	attributes := []types.AttributeDefinition{{AttributeName: key, AttributeType: "S"}, {AttributeName: version, AttributeType: "N"}}
	schema := []types.KeySchemaElement{{AttributeName: key, KeyType: types.KeyTypeHash}, {AttributeName: version, KeyType: types.KeyTypeRange}}
	for table, keys := range map[string]int{"orders": 1, "outbox": 2} {
		_, err := client.CreateTable(ctx, &dynamodb.CreateTableInput{
			TableName: &table, AttributeDefinitions: attributes[:keys], KeySchema: schema[:keys], BillingMode: types.BillingModePayPerRequest,
		})
		must(t, err)
	}
	outbox := &dynamooutbox.Outbox{Client: client, Table: "outbox", Timeout: publishTimeout}
	service{
		insert: func(id string, m message) error {
			return outbox.Commit(ctx, dynamooutbox.Message(m), types.TransactWriteItem{Put: &types.Put{
				TableName:                orders,
				Item:                     map[string]types.AttributeValue{"Key": &types.AttributeValueMemberS{Value: id}},
				ConditionExpression:      aws.String("attribute_not_exists(#key)"),
				ExpressionAttributeNames: map[string]string{"#key": "Key"},
			}})
		},
		count: func() int {
			out, err := client.Scan(ctx, &dynamodb.ScanInput{TableName: orders})
			must(t, err)
			return len(out.Items)
		},
		drain: func(ctx context.Context, publish func(context.Context, message) error) error {
			return outbox.Drain(ctx, func(ctx context.Context, m dynamooutbox.Message) error { return publish(ctx, message(m)) })
		},
		destination: &dynamooutbox.Destination,
		age: func(key string) {
			_, err := client.UpdateItem(ctx, &dynamodb.UpdateItemInput{
				TableName: &outbox.Table, UpdateExpression: aws.String("SET StoredAt = :then"),
				Key:                       map[string]types.AttributeValue{"Key": &types.AttributeValueMemberS{Value: key}, "Version": &types.AttributeValueMemberN{Value: "1"}},
				ExpressionAttributeValues: map[string]types.AttributeValue{":then": &types.AttributeValueMemberS{Value: time.Now().Add(-time.Hour).Format(time.RFC3339)}},
			})
			must(t, err)
		},
	}.test(t)
}

// serve runs a server on a free loopback port until the test ends, and returns its address.
func serve(t *testing.T, program string, args ...string) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	must(t, l.Close())
	addr := l.Addr().String()
	_, port, _ := net.SplitHostPort(addr)
	cmd := exec.CommandContext(t.Context(), program, append(args, "--port", port)...)
	must(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() })
	retry(t, func() error {
		conn, err := net.Dial("tcp", addr)
		if err != nil {
			return err
		}
		return conn.Close()
	})
	return addr
}

func retry(t *testing.T, f func() error) {
	t.Helper()
	err := f()
	for deadline := time.Now().Add(2 * time.Minute); err != nil && time.Now().Before(deadline); err = f() {
		time.Sleep(200 * time.Millisecond)
	}
	must(t, err)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
