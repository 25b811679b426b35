package modes

import (
	"context"
	"net/http"
	"time"

	machinery "github.com/RichardKnop/machinery/v2"
	"github.com/RichardKnop/machinery/v2/tasks"
	"github.com/google/go-github/v75/github"
	"github.com/redis/go-redis/v9"
	"github.com/vgarvardt/gue/v5"
	rabbitmq "github.com/wagslane/go-rabbitmq"
)

func RabbitManual(conn *rabbitmq.Conn) error {
	c, _ := rabbitmq.NewConsumer(conn, "q")
	return c.Run(func(d rabbitmq.Delivery) rabbitmq.Action { // earlyack: ack-after-effects
		if err := save(d.Body); err != nil {
			return rabbitmq.NackRequeue
		}
		return rabbitmq.Ack
	})
}

func RabbitAuto(conn *rabbitmq.Conn) error {
	c, _ := rabbitmq.NewConsumer(conn, "q", rabbitmq.WithConsumerOptionsConsumerAutoAck(true)) // earlyack: auto-ack
	return c.Run(func(d rabbitmq.Delivery) rabbitmq.Action {
		if err := save(d.Body); err != nil {
			return rabbitmq.NackRequeue
		}
		return rabbitmq.Ack
	})
}

func RabbitAny(conn *rabbitmq.Conn, auto bool) error {
	c, _ := rabbitmq.NewConsumer(conn, "q", rabbitmq.WithConsumerOptionsConsumerAutoAck(auto))
	return c.Run(func(d rabbitmq.Delivery) rabbitmq.Action { // earlyack: ack-mode-unresolved
		if err := save(d.Body); err != nil {
			return rabbitmq.NackRequeue
		}
		return rabbitmq.Ack
	})
}

func Machinery(s *machinery.Server) error {
	return s.RegisterTask("credit", func(id string) error {
		if _, err := db.Exec("UPDATE accounts SET balance = balance + 1 WHERE id = $1", id); err != nil { // missinginbox: no-dedupe
			return tasks.NewErrRetryTaskLater("later", time.Second)
		}
		return nil
	})
}

func Gue(c *gue.Client) {
	gue.NewWorkerPool(c, gue.WorkMap{"credit": creditThenFail, "debit": debit, "discard": discard}, 1)
}

func creditThenFail(ctx context.Context, j *gue.Job) error {
	if _, err := j.Tx().Exec(ctx, "UPDATE accounts SET balance = balance + 1 WHERE id = $1", j.Args); err != nil { // missinginbox: no-dedupe
		return err
	}
	return ctx.Err()
}

func debit(ctx context.Context, j *gue.Job) error {
	_, err := j.Tx().Exec(ctx, "UPDATE accounts SET balance = balance - 1 WHERE id = $1", j.Args) // missinginbox: possible-guard
	return err
}

func discard(_ context.Context, j *gue.Job) error {
	if err := save(j.Args); err != nil { // earlyack: on-failure
		return gue.ErrDiscardJob(err.Error())
	}
	return nil
}

func DeletesFirst(ctx context.Context, r *redis.Client) {
	for {
		streams, _ := r.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "g", Streams: []string{"t", "0"}}).Result()
		for _, m := range streams[0].Messages {
			r.XDel(ctx, "t", m.ID) // earlyack: before-effect
			if err := save([]byte(m.ID)); err != nil {
				continue
			}
			r.XAck(ctx, "t", "g", m.ID)
		}
	}
}

func GitHub(w http.ResponseWriter, r *http.Request) { // earlyack: at-most-once
	body, err := github.ValidatePayload(r, nil)
	if err != nil {
		w.WriteHeader(http.StatusForbidden)
		return
	}
	if err := save(body); err != nil {
		w.WriteHeader(http.StatusInternalServerError)
	}
}
