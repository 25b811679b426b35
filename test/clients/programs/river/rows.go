// Package river holds the rows for riverqueue/river, and for the ways in which pgx begins a transaction.
package river

import (
	"context"
	"log"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"

	"github.com/deliverylint/deliverylint/test/clients/programs/env"
	"github.com/deliverylint/deliverylint/test/clients/programs/store"
)

type parcel struct{ ID string }

func connect(ctx context.Context) *pgxpool.Pool {
	pool, err := pgxpool.New(ctx, env.Database)
	if err != nil {
		log.Fatal(err)
	}
	return pool
}

func work(ctx context.Context, workers *river.Workers) error {
	client, err := river.NewClient(riverpgxv5.New(connect(ctx)), &river.Config{
		Queues:  map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: 3}},
		Workers: workers,
	})
	if err != nil {
		return err
	}
	if err := client.Start(ctx); err != nil {
		return err
	}
	select {}
}

// ReturnError returns the error, so that the job is retried.
func ReturnError(ctx context.Context) error {
	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(ctx context.Context, job *river.Job[returnErrorArgs]) error {
		return store.Save(ctx, job.Args.ID)
	}))
	return work(ctx, workers)
}

type returnErrorArgs parcel

func (returnErrorArgs) Kind() string { return "river-ReturnError" }

// ReturnNil logs the error and returns nil.
func ReturnNil(ctx context.Context) error {
	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(ctx context.Context, job *river.Job[returnNilArgs]) error {
		if err := store.Save(ctx, job.Args.ID); err != nil {
			log.Print(err)
		}
		return nil
	}))
	return work(ctx, workers)
}

type returnNilArgs parcel

func (returnNilArgs) Kind() string { return "river-ReturnNil" }

// Snooze shows that JobSnooze runs the job again.
func Snooze(ctx context.Context) error {
	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(ctx context.Context, job *river.Job[snoozeArgs]) error {
		if err := store.Save(ctx, job.Args.ID); err != nil {
			return river.JobSnooze(time.Second)
		}
		return nil
	}))
	return work(ctx, workers)
}

type snoozeArgs parcel

func (snoozeArgs) Kind() string { return "river-Snooze" }

// Cancel shows that JobCancel ends the attempts.
func Cancel(ctx context.Context) error {
	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(ctx context.Context, job *river.Job[cancelArgs]) error {
		if err := store.Save(ctx, job.Args.ID); err != nil {
			return river.JobCancel(err)
		}
		return nil
	}))
	return work(ctx, workers)
}

type cancelArgs parcel

func (cancelArgs) Kind() string { return "river-Cancel" }

// Step shows that the error of a ResumableStep fails the job.
func Step(ctx context.Context) error {
	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(ctx context.Context, job *river.Job[stepArgs]) error {
		river.ResumableStep(ctx, "save", nil, func(ctx context.Context) error {
			return store.Save(ctx, job.Args.ID)
		})
		return nil
	}))
	return work(ctx, workers)
}

type stepArgs parcel

func (stepArgs) Kind() string { return "river-Step" }

// StepCursor shows the same for ResumableStepCursor.
func StepCursor(ctx context.Context) error {
	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(ctx context.Context, job *river.Job[stepCursorArgs]) error {
		river.ResumableStepCursor(ctx, "save", nil, func(ctx context.Context, _ int) error {
			return store.Save(ctx, job.Args.ID)
		})
		return nil
	}))
	return work(ctx, workers)
}

type stepCursorArgs parcel

func (stepCursorArgs) Kind() string { return "river-StepCursor" }

// StepLogged logs the error inside a step.
func StepLogged(ctx context.Context) error {
	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(ctx context.Context, job *river.Job[stepLoggedArgs]) error {
		river.ResumableStep(ctx, "save", nil, func(ctx context.Context) error {
			if err := store.Save(ctx, job.Args.ID); err != nil {
				log.Print(err)
			}
			return nil
		})
		return nil
	}))
	return work(ctx, workers)
}

type stepLoggedArgs parcel

func (stepLoggedArgs) Kind() string { return "river-StepLogged" }

// CompleteInTx completes the job before its write, but in the same transaction.
func CompleteInTx(ctx context.Context) error {
	pool := connect(ctx)
	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(ctx context.Context, job *river.Job[completeInTxArgs]) error {
		tx, err := pool.Begin(ctx)
		if err != nil {
			return err
		}
		defer tx.Rollback(ctx)
		if _, err := river.JobCompleteTx[*riverpgxv5.Driver](ctx, tx, job); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, store.Insert, job.Args.ID); err != nil {
			return err
		}
		return tx.Commit(ctx)
	}))
	return work(ctx, workers)
}

type completeInTxArgs parcel

func (completeInTxArgs) Kind() string { return "river-CompleteInTx" }

// CompleteBefore commits the completion before its write.
func CompleteBefore(ctx context.Context) error {
	pool := connect(ctx)
	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(ctx context.Context, job *river.Job[completeBeforeArgs]) error {
		tx, err := pool.Begin(ctx)
		if err != nil {
			return err
		}
		defer tx.Rollback(ctx)
		if _, err := river.JobCompleteTx[*riverpgxv5.Driver](ctx, tx, job); err != nil {
			return err
		}
		if err := tx.Commit(ctx); err != nil {
			return err
		}
		return store.Save(ctx, job.Args.ID)
	}))
	return work(ctx, workers)
}

type completeBeforeArgs parcel

func (completeBeforeArgs) Kind() string { return "river-CompleteBefore" }

// Worker ignores the error of a commit, in the method of a worker type.
func Worker(ctx context.Context) error {
	workers := river.NewWorkers()
	if err := river.AddWorkerSafely(workers, &worker{pool: connect(ctx)}); err != nil {
		return err
	}
	return work(ctx, workers)
}

type workerArgs parcel

func (workerArgs) Kind() string { return "river-Worker" }

type worker struct {
	river.WorkerDefaults[workerArgs]
	pool *pgxpool.Pool
}

func (w *worker) Work(ctx context.Context, job *river.Job[workerArgs]) error {
	tx, err := w.pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	if _, err := tx.Exec(ctx, store.Insert, job.Args.ID); err != nil {
		return err
	}
	if err := tx.Commit(ctx); err != nil {
		log.Print(err)
	}
	return nil
}

// InsertAfterCommit shows that Insert commits on its own.
func InsertAfterCommit(ctx context.Context) error {
	pool := connect(ctx)
	client, err := river.NewClient(riverpgxv5.New(pool), &river.Config{})
	if err != nil {
		return err
	}
	for _, id := range env.Requests() {
		if err := registerInsertAfterCommit(ctx, pool, client, id); err != nil {
			return err
		}
	}
	return nil
}

func registerInsertAfterCommit(ctx context.Context, pool *pgxpool.Pool, client *river.Client[pgx.Tx], id string) error {
	tx, err := pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	if _, err := tx.Exec(ctx, store.Insert, id); err != nil {
		return err
	}
	if err := tx.Commit(ctx); err != nil {
		return err
	}
	_, err = client.Insert(ctx, insertAfterCommitArgs{id}, nil)
	return err
}

type insertAfterCommitArgs parcel

func (insertAfterCommitArgs) Kind() string { return "river-InsertAfterCommit" }

// InsertManyAfterWrite shows the same for InsertMany.
func InsertManyAfterWrite(ctx context.Context) error {
	pool := connect(ctx)
	client, err := river.NewClient(riverpgxv5.New(pool), &river.Config{})
	if err != nil {
		return err
	}
	for _, id := range env.Requests() {
		if err := registerInsertManyAfterWrite(ctx, pool, client, id); err != nil {
			return err
		}
	}
	return nil
}

func registerInsertManyAfterWrite(ctx context.Context, pool *pgxpool.Pool, client *river.Client[pgx.Tx], id string) error {
	if _, err := pool.Exec(ctx, store.Insert, id); err != nil {
		return err
	}
	_, err := client.InsertMany(ctx, []river.InsertManyParams{{Args: insertManyAfterWriteArgs{id}}})
	return err
}

type insertManyAfterWriteArgs parcel

func (insertManyAfterWriteArgs) Kind() string { return "river-InsertManyAfterWrite" }

// InsertTx inserts the job in the transaction of its write.
func InsertTx(ctx context.Context) error {
	pool := connect(ctx)
	client, err := river.NewClient(riverpgxv5.New(pool), &river.Config{})
	if err != nil {
		return err
	}
	for _, id := range env.Requests() {
		if err := registerInsertTx(ctx, pool, client, id); err != nil {
			return err
		}
	}
	return nil
}

func registerInsertTx(ctx context.Context, pool *pgxpool.Pool, client *river.Client[pgx.Tx], id string) error {
	tx, err := pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	if _, err := tx.Exec(ctx, store.Insert, id); err != nil {
		return err
	}
	if _, err := client.InsertTx(ctx, tx, insertTxArgs{id}, nil); err != nil {
		return err
	}
	return tx.Commit(ctx)
}

type insertTxArgs parcel

func (insertTxArgs) Kind() string { return "river-InsertTx" }

// InsertManyTx does so with InsertManyTx, in pgx.BeginFunc.
func InsertManyTx(ctx context.Context) error {
	pool := connect(ctx)
	client, err := river.NewClient(riverpgxv5.New(pool), &river.Config{})
	if err != nil {
		return err
	}
	for _, id := range env.Requests() {
		if err := registerInsertManyTx(ctx, pool, client, id); err != nil {
			return err
		}
	}
	return nil
}

func registerInsertManyTx(ctx context.Context, pool *pgxpool.Pool, client *river.Client[pgx.Tx], id string) error {
	return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, store.Insert, id); err != nil {
			return err
		}
		_, err := client.InsertManyTx(ctx, tx, []river.InsertManyParams{{Args: insertManyTxArgs{id}}})
		return err
	})
}

type insertManyTxArgs parcel

func (insertManyTxArgs) Kind() string { return "river-InsertManyTx" }

// InsertManyFastTx does so with InsertManyFastTx, after BeginTx.
func InsertManyFastTx(ctx context.Context) error {
	pool := connect(ctx)
	client, err := river.NewClient(riverpgxv5.New(pool), &river.Config{})
	if err != nil {
		return err
	}
	for _, id := range env.Requests() {
		if err := registerInsertManyFastTx(ctx, pool, client, id); err != nil {
			return err
		}
	}
	return nil
}

func registerInsertManyFastTx(ctx context.Context, pool *pgxpool.Pool, client *river.Client[pgx.Tx], id string) error {
	tx, err := pool.BeginTx(ctx, pgx.TxOptions{IsoLevel: pgx.RepeatableRead})
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	if _, err := tx.Exec(ctx, store.Insert, id); err != nil {
		return err
	}
	if _, err := client.InsertManyFastTx(ctx, tx, []river.InsertManyParams{{Args: insertManyFastTxArgs{id}}}); err != nil {
		return err
	}
	return tx.Commit(ctx)
}

type insertManyFastTxArgs parcel

func (insertManyFastTxArgs) Kind() string { return "river-InsertManyFastTx" }

// InsertInSavepoint shows that the commit of a nested transaction only releases a savepoint.
func InsertInSavepoint(ctx context.Context) error {
	pool := connect(ctx)
	client, err := river.NewClient(riverpgxv5.New(pool), &river.Config{})
	if err != nil {
		return err
	}
	for _, id := range env.Requests() {
		if err := registerInsertInSavepoint(ctx, pool, client, id); err != nil {
			return err
		}
	}
	return nil
}

func registerInsertInSavepoint(ctx context.Context, pool *pgxpool.Pool, client *river.Client[pgx.Tx], id string) error {
	tx, err := pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	nested, err := tx.Begin(ctx)
	if err != nil {
		return err
	}
	if _, err := nested.Exec(ctx, store.Insert, id); err != nil {
		return err
	}
	if err := nested.Commit(ctx); err != nil {
		return err
	}
	if _, err := client.InsertTx(ctx, tx, insertInSavepointArgs{id}, nil); err != nil {
		return err
	}
	return tx.Commit(ctx)
}

type insertInSavepointArgs parcel

func (insertInSavepointArgs) Kind() string { return "river-InsertInSavepoint" }

// InsertAfterBatch inserts the job in a transaction that a batch has begun.
func InsertAfterBatch(ctx context.Context) error {
	pool := connect(ctx)
	client, err := river.NewClient(riverpgxv5.New(pool), &river.Config{})
	if err != nil {
		return err
	}
	for _, id := range env.Requests() {
		if err := registerInsertAfterBatch(ctx, pool, client, id); err != nil {
			return err
		}
	}
	return nil
}

func registerInsertAfterBatch(ctx context.Context, pool *pgxpool.Pool, client *river.Client[pgx.Tx], id string) error {
	var batch pgx.Batch
	batch.BeginTx(pgx.TxOptions{})
	batch.Queue(store.Insert, id)
	results := pool.SendBatch(ctx, &batch)
	tx := results.Tx()
	if err := results.Close(); err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	if _, err := client.InsertTx(ctx, tx, insertAfterBatchArgs{id}, nil); err != nil {
		return err
	}
	return tx.Commit(ctx)
}

type insertAfterBatchArgs parcel

func (insertAfterBatchArgs) Kind() string { return "river-InsertAfterBatch" }

// InsertInOtherTx writes through the pool, and so outside the transaction of its job.
func InsertInOtherTx(ctx context.Context) error {
	pool := connect(ctx)
	client, err := river.NewClient(riverpgxv5.New(pool), &river.Config{})
	if err != nil {
		return err
	}
	for _, id := range env.Requests() {
		if err := registerInsertInOtherTx(ctx, pool, client, id); err != nil {
			return err
		}
	}
	return nil
}

func registerInsertInOtherTx(ctx context.Context, pool *pgxpool.Pool, client *river.Client[pgx.Tx], id string) error {
	tx, err := pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	if _, err := pool.Exec(ctx, store.Insert, id); err != nil {
		return err
	}
	if _, err := client.InsertTx(ctx, tx, insertInOtherTxArgs{id}, nil); err != nil {
		return err
	}
	return tx.Commit(ctx)
}

type insertInOtherTxArgs parcel

func (insertInOtherTxArgs) Kind() string { return "river-InsertInOtherTx" }
