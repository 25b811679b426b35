package outbox

import (
	"context"
	"encoding"
	"errors"
	"fmt"
	"net"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

// RedisCall is the result of WrapRedis.
type RedisCall struct {
	XAdd func(context.Context, *redis.XAddArgs) *redis.StringCmd
}

// WrapRedis returns the client's XAdd or, if ctx carries a transaction, a replacement that
// stores the entry in it and returns an empty ID.
//
//deliverylint:wired client
func WrapRedis(ctx context.Context, route string, client interface {
	XAdd(context.Context, *redis.XAddArgs) *redis.StringCmd
	Pipeline() redis.Pipeliner
}) RedisCall {
	r := recorderOf(ctx, route)
	if r == nil {
		return RedisCall{client.XAdd}
	}
	return RedisCall{func(ctx context.Context, entry *redis.XAddArgs) *redis.StringCmd {
		// A pipeline that is never run builds the command without sending it.
		return redis.NewStringResult("", r.storeRedis(entry.Stream, client.Pipeline().XAdd(ctx, entry).Args()))
	}}
}

// redisProperties holds the words of the command, which include the fields of the entry.
type redisProperties struct{ Command [][]byte }

func (r *recorder) storeRedis(stream string, args []any) error {
	var p redisProperties
	for _, arg := range args {
		word, err := redisWord(arg)
		if err != nil {
			return err // as from the client
		}
		p.Command = append(p.Command, word)
	}
	return record(r, Message{Topic: stream}, p)
}

// redisWord encodes an argument as the client does.
func redisWord(arg any) ([]byte, error) {
	switch v := arg.(type) {
	case nil:
		return nil, nil
	case []byte:
		return v, nil
	case net.IP:
		return v, nil
	case string, int, int8, int16, int32, int64, uint, uint8, uint16, uint32, uint64:
		return fmt.Append(nil, v), nil
	case float32, float64:
		return strconv.AppendFloat(nil, reflect.ValueOf(v).Float(), 'f', -1, 64), nil
	case bool:
		return map[bool][]byte{false: {'0'}, true: {'1'}}[v], nil
	case time.Time:
		return v.AppendFormat(nil, time.RFC3339Nano), nil
	case time.Duration:
		return strconv.AppendInt(nil, v.Nanoseconds(), 10), nil
	case *time.Time: // a pointer like any other, although it is a marshaler
	case encoding.BinaryMarshaler:
		return v.MarshalBinary()
	}
	switch v := reflect.ValueOf(arg); {
	case v.Kind() != reflect.Pointer:
		return nil, fmt.Errorf("redis: can't marshal %T (implement encoding.BinaryMarshaler)", arg)
	case v.IsNil():
		return redisWord(reflect.Zero(v.Type().Elem()).Interface())
	default:
		return redisWord(v.Elem().Interface())
	}
}

// UseRedis has the relay add the entries of route through client. Redis confirms an entry
// before it is on disk or on a replica, so a crash or failover of Redis can still lose it.
//
//deliverylint:wired route
func UseRedis(route string, client redis.UniversalClient) {
	register(route, func(ctx context.Context, m Message, p redisProperties) error {
		args := make([]any, len(p.Command))
		for i, word := range p.Command {
			args[i] = string(word)
		}
		switch err := client.Do(ctx, args...).Err(); {
		case err == nil:
			return nil
		case errors.Is(err, redis.Nil): // the stream does not exist, and NoMkStream is set
			return refusal(err)
		case strings.HasPrefix(err.Error(), "WRONGTYPE"), strings.Contains(strings.ToUpper(err.Error()), "XADD") && strings.HasPrefix(err.Error(), "ERR"):
			return refusal(err)
		default:
			return err
		}
	})
}
