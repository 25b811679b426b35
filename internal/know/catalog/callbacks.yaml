# What libraries do with the functions that they are given; callbacks.go defines the keys.
#
# An import path has no major version. A name also stands for those that add a number to it, as Try does
# for Try2. An entry describes the first parameter that is a function or a list of functions.
# test/catalog checks that the entries exist, and that they cover the exported API of their package.

# The standard library.
archive/zip: [{runs: later, funcs: [Reader.RegisterDecompressor, RegisterCompressor, RegisterDecompressor, Writer.RegisterCompressor]}]
bufio: [{runs: later, funcs: [Scanner.Split]}]
bytes:
  - {runs: each, funcs: [FieldsFunc, Map]}
  - {runs: each, until: accepted, funcs: [ContainsFunc, IndexFunc, LastIndexFunc]}
  - {runs: each, until: refused, funcs: [TrimFunc, TrimLeftFunc, TrimRightFunc]}
  - {runs: later, funcs: [FieldsFuncSeq]}
container/ring: [{runs: each, funcs: [Ring.Do]}]
context: [{runs: concurrently, skips: sometimes, funcs: [AfterFunc]}]
crypto: [{runs: later, funcs: [RegisterHash]}]
crypto/fips140: [{runs: once, funcs: [WithoutEnforcement]}]
crypto/hkdf: [{runs: each, funcs: [Expand, Extract, Key]}]
crypto/hmac: [{runs: each, funcs: [New]}]
crypto/pbkdf2: [{runs: each, funcs: [Key]}]
crypto/subtle: [{runs: once, funcs: [WithDataIndependentTiming]}]
crypto/x509: [{runs: later, funcs: [CertPool.AddCertWithConstraint]}]
database/sql: [{runs: once, result: returned, funcs: [Conn.Raw]}]
encoding/json: # version 2
  - {runs: once, funcs: [GetOption]}
  - {runs: later, funcs: [MarshalFunc, MarshalToFunc, UnmarshalFromFunc, UnmarshalFunc]}
expvar: [{runs: each, funcs: [Do, Map.Do]}]
flag:
  - {runs: each, funcs: [FlagSet.Visit, FlagSet.VisitAll, Visit, VisitAll]}
  - {runs: later, funcs: [BoolFunc, FlagSet.BoolFunc, FlagSet.Func, Func]}
fmt: [{runs: each, until: refused, funcs: [ScanState.Token]}]
image: [{runs: later, funcs: [RegisterFormat]}]
image/color: [{runs: later, funcs: [ModelFunc]}]
io/fs: [{runs: each, result: returned, funcs: [WalkDir]}]
iter: [{runs: later, funcs: [Pull]}]
log/slog: [{runs: each, until: refused, funcs: [Record.Attrs]}]
maps:
  - {runs: once, funcs: [Collect, Insert]}
  - {runs: each, funcs: [DeleteFunc]}
  - {runs: each, until: refused, funcs: [EqualFunc]}
math/rand: [{runs: each, funcs: [Rand.Shuffle, Shuffle]}]
net/http: [{runs: later, funcs: [ClientConn.SetStateHook, HandleFunc, ServeMux.HandleFunc, Server.RegisterOnShutdown]}]
os:
  - {runs: each, funcs: [Expand]}
  - {runs: once, funcs: [Process.WithHandle]}
path/filepath: [{runs: each, result: returned, funcs: [Walk, WalkDir]}]
reflect:
  - {runs: each, funcs: [Type.FieldByNameFunc, Value.FieldByNameFunc]}
  - {runs: later, funcs: [MakeFunc]}
regexp: [{runs: each, funcs: [Regexp.ReplaceAllFunc, Regexp.ReplaceAllStringFunc]}]
runtime: [{runs: later, funcs: [AddCleanup, SetFinalizer]}]
runtime/pprof:
  - {runs: once, funcs: [Do]}
  - {runs: each, until: refused, funcs: [ForLabels]}
runtime/trace: [{runs: once, funcs: [WithRegion]}]
slices:
  - {runs: once, funcs: [AppendSeq, Collect, Sorted, SortedFunc, SortedStableFunc]}
  - {runs: each, funcs: [BinarySearchFunc, CompactFunc, CompareFunc, DeleteFunc, IsSortedFunc, MaxFunc, MinFunc, SortFunc, SortStableFunc]}
  - {runs: each, until: accepted, result: returned, funcs: [ContainsFunc]}
  - {runs: each, until: accepted, funcs: [IndexFunc]}
  - {runs: each, until: refused, funcs: [EqualFunc]}
sort: [{runs: each, funcs: [Find, Search, Slice, SliceIsSorted, SliceStable]}]
strings:
  - {runs: each, funcs: [FieldsFunc, Map]}
  - {runs: each, until: accepted, funcs: [ContainsFunc, IndexFunc, LastIndexFunc]}
  - {runs: each, until: refused, funcs: [TrimFunc, TrimLeftFunc, TrimRightFunc]}
  - {runs: later, funcs: [FieldsFuncSeq]}
sync:
  - {runs: once, skips: after-first, funcs: [Once.Do]}
  - {runs: each, until: refused, funcs: [Map.Range]}
  - {runs: concurrently, result: group, funcs: [WaitGroup.Go]}
  - {runs: later, skips: after-first, funcs: [OnceFunc, OnceValue, OnceValues]}
  - {waits: true, funcs: [WaitGroup.Wait]}
syscall:
  - {runs: once, funcs: [RawConn.Control]}
  - {runs: retried, funcs: [RawConn.Read, RawConn.Write]}
time: [{runs: concurrently, skips: sometimes, funcs: [AfterFunc]}]

golang.org/x/sync/errgroup:
  - {runs: concurrently, result: group, funcs: [Group.Go]}
  - {runs: concurrently, result: group, skips: when-busy, funcs: [Group.TryGo]}
  - {waits: true, funcs: [Group.Wait]}
golang.org/x/sync/singleflight:
  - {runs: once, result: returned, skips: same-key, funcs: [Group.Do]}
  - {runs: concurrently, skips: same-key, funcs: [Group.DoChan]}
golang.org/x/time/rate: [{runs: once, skips: sometimes, funcs: [Sometimes.Do]}]

# Helpers for collections. An error that comes back in a list, as from lo.Map, is not followed.
github.com/samber/lo:
  - {runs: once, funcs: [Duration]}
  - {runs: once, recovers: true, funcs: [Try, TryCatch, TryCatchWithErrorValue, TryOr, TryWithErrorValue, synchronize.Do]}
  - {runs: once, skips: sometimes, funcs: [IfF, TernaryF, ifElse.ElseF, ifElse.ElseIfF, switchCase.CaseF, switchCase.DefaultF]}
  - runs: each
    funcs: [Associate, AssociateI, CountBy, CountValuesBy, CrossJoinBy, EarliestBy, ElementsMatchBy, Filter, FilterKeys, FilterMap,
      FilterMapToSlice, FilterReject, FilterSliceToMap, FilterSliceToMapI, FilterValues, FindDuplicatesBy, FindUniquesBy, FlatMap,
      ForEach, GroupBy, GroupByMap, IntersectBy, IsSortedBy, IsSortedByKey, KeyBy, LatestBy, Map, MapEntries, MapKeys, MapToSlice,
      MapValues, MaxBy, MaxIndexBy, MeanBy, MinBy, MinIndexBy, OmitBy, PartitionBy, PickBy, ProductBy, Reduce, ReduceRight, Reject,
      RejectMap, RepeatBy, SampleBy, SamplesBy, SliceToMap, SliceToMapI, SumBy, TakeFilter, Times, UniqBy, UniqMap, UnzipBy,
      WithoutBy, ZipBy]
  - runs: each
    result: returned
    funcs: [CountByErr, CrossJoinByErr, EarliestByErr, FilterErr, FilterKeysErr, FilterMapToSliceErr, FilterValuesErr,
      FindDuplicatesByErr, FlatMapErr, GroupByErr, GroupByMapErr, KeyByErr, LatestByErr, MapEntriesErr, MapErr, MapKeysErr,
      MapToSliceErr, MapValuesErr, MaxByErr, MaxIndexByErr, MeanByErr, MinByErr, MinIndexByErr, OmitByErr, PartitionByErr, PickByErr,
      ProductByErr, ReduceErr, ReduceRightErr, RejectErr, RepeatByErr, SumByErr, UniqByErr, UnzipByErr, WithoutByErr, ZipByErr]
  - {runs: each, until: accepted, result: returned, funcs: [ContainsBy, Find, FindErr, FindIndexOf, FindKeyBy, FindLastIndexOf, SomeBy]}
  - {runs: each, until: accepted, funcs: [FindOrElse, NoneBy]}
  - {runs: each, until: refused, result: returned, funcs: [EveryBy]}
  - {runs: each, until: refused, funcs: [DropRightWhile, DropWhile, ForEachWhile, TakeWhile]}
  - {runs: retried, result: returned, funcs: [Attempt, AttemptWhile, AttemptWhileWithDelay, AttemptWithDelay, WaitFor, WaitForWithContext]}
  - {runs: concurrently, funcs: [Async, Generator]}
  - runs: later
    funcs: [ChannelDispatcher, NewDebounce, NewDebounceBy, NewThrottle, NewThrottleBy, NewThrottleByWithCount, NewThrottleWithCount,
      Partial, Transaction.Then]
github.com/samber/lo/mutable: [{runs: each, funcs: [Filter, FilterI, Map, MapI]}]
github.com/samber/lo/parallel: [{runs: each, parallel: true, funcs: [ForEach, GroupBy, Map, PartitionBy, Times]}]

# Retries and circuit breakers.
github.com/avast/retry-go:
  - {runs: retried, result: returned, funcs: [Do, DoWithData, Retrier.Do, RetrierWithData.Do]}
  - {runs: later, funcs: [CombineDelay, DelayType, New, NewWithData, OnRetry, RetryIf]}
github.com/cenkalti/backoff:
  - {runs: retried, result: returned, funcs: [Retry, RetryNotify, RetryNotifyWithData, RetryNotifyWithTimer, RetryNotifyWithTimerAndData, RetryWithData]}
  - {runs: later, funcs: [NewExponentialBackOff, WithNotify]}
github.com/sethvargo/go-retry: # since version 0.7, a Backoff is a function too
  - {runs: retried, result: returned, last: true, funcs: [Constant, Do, DoValue, Exponential, Fibonacci]}
  - {runs: later, funcs: [WithCappedDuration, WithFullJitter, WithJitter, WithJitterPercent, WithMaxRetries]}
github.com/eapache/go-resiliency/retrier: [{runs: retried, result: returned, funcs: [Retrier.Run, Retrier.RunCtx, Retrier.RunFn]}]
github.com/sony/gobreaker:
  - {runs: once, result: returned, skips: when-busy, refusal: ErrOpenState, funcs: [CircuitBreaker.Execute, DistributedCircuitBreaker.Execute]}

# Pools of goroutines.
github.com/alitto/pond:
  - {runs: once, recovers: true, funcs: [WorkerPool.SubmitAndWait]}
  - runs: concurrently
    result: task
    recovers: true
    funcs: [Pool.Go, Pool.Submit, Pool.SubmitErr, ResultPool.Submit, ResultPool.SubmitErr, Submit, SubmitErr, WorkerPool.Submit]
  - runs: concurrently
    result: task
    recovers: true
    skips: when-busy
    funcs: [Pool.TrySubmit, Pool.TrySubmitErr, ResultPool.TrySubmit, ResultPool.TrySubmitErr, WorkerPool.TrySubmit]
  - runs: concurrently
    result: group
    recovers: true
    funcs: [ResultTaskGroup.Submit, ResultTaskGroup.SubmitErr, TaskGroup.Submit, TaskGroup.SubmitErr, TaskGroupWithContext.Submit]
  - {runs: concurrently, recovers: true, skips: sometimes, funcs: [WorkerPool.SubmitBefore]}
  - {runs: later, funcs: [New, NewPool, NewResultPool, PanicHandler, Pool.NewSubpool, ResultPool.NewSubpool]}
  - waits: true
    funcs: [BasePool.StopAndWait, Result.Wait, ResultTask.Wait, ResultTaskGroup.Wait, Task.Wait, TaskGroup.Wait,
      TaskGroupWithContext.Wait, WorkerPool.StopAndWait]
github.com/panjf2000/ants:
  - {runs: concurrently, recovers: true, funcs: [Submit]} # the default pool has no limit
  - {runs: concurrently, recovers: true, skips: when-busy, funcs: [MultiPool.Submit, Pool.Submit]}
  - runs: concurrently
    recovers: true
    stored: true
    skips: when-busy
    funcs: [MultiPoolWithFunc.Invoke, MultiPoolWithFuncGeneric.Invoke, PoolWithFunc.Invoke, PoolWithFuncGeneric.Invoke]
  - {runs: later, stored: true, funcs: [NewMultiPoolWithFunc, NewMultiPoolWithFuncGeneric, NewPoolWithFunc, NewPoolWithFuncGeneric]}
  - {runs: later, funcs: [NewMultiPool, NewPool, WithPanicHandler]}
github.com/hashicorp/go-multierror:
  - {runs: concurrently, result: group, funcs: [Group.Go]}
  - {waits: true, funcs: [Group.Wait]}
github.com/sourcegraph/conc:
  - {runs: concurrently, result: group, recovers: true, funcs: [WaitGroup.Go]}
  - {waits: true, funcs: [WaitGroup.Wait, WaitGroup.WaitAndRecover]}
github.com/sourcegraph/conc/iter:
  - {runs: each, parallel: true, funcs: [ForEach, ForEachIdx, Iterator.ForEach, Iterator.ForEachIdx, Map, Mapper.Map]}
  - {runs: each, parallel: true, result: returned, funcs: [MapErr, Mapper.MapErr]}
github.com/sourcegraph/conc/panics: [{runs: once, recovers: true, funcs: [Catcher.Try, Try]}]
github.com/sourcegraph/conc/pool:
  - {runs: concurrently, result: group, recovers: true, funcs: [ContextPool.Go, ErrorPool.Go, Pool.Go, ResultContextPool.Go, ResultErrorPool.Go, ResultPool.Go]}
  - {waits: true, funcs: [ContextPool.Wait, ErrorPool.Wait, Pool.Wait, ResultContextPool.Wait, ResultErrorPool.Wait, ResultPool.Wait]}
github.com/sourcegraph/conc/stream:
  - {runs: concurrently, result: group, recovers: true, funcs: [Stream.Go]}
  - {waits: true, funcs: [Stream.Wait]}

# Schedulers.
github.com/robfig/cron:
  - {runs: scheduled, funcs: [Cron.AddFunc, Cron.AddJob, Cron.Schedule]}
  - {runs: later, funcs: [New, NewChain, WithChain]}
  - {starts: true, funcs: [Cron.Run, Cron.Start]}
github.com/go-co-op/gocron:
  - {runs: scheduled, funcs: [NewTask, Scheduler.Do, Scheduler.DoWithJobDetails]}
  - runs: later
    funcs: [AfterJobRuns, AfterJobRunsWithError, AfterJobRunsWithPanic, AfterLockError, BeforeJobRuns, BeforeJobRunsSkipIfBeforeFuncErrors,
      DailyJob, Job.RegisterEventListeners, MonthlyJob, NewAtTimes, NewScheduler, OneTimeJob, Scheduler.AfterJobRuns,
      Scheduler.BeforeJobRuns, Scheduler.CustomTimer, Scheduler.NewJob, Scheduler.RegisterEventListeners, Scheduler.Update,
      Scheduler.WhenJobReturnsError, Scheduler.WhenJobReturnsNoError, SetPanicHandler, TimeFromAtTime, WeeklyJob, WhenJobReturnsError,
      WhenJobReturnsNoError, WithEventListeners, WithGlobalJobOptions, WithStartAt, WithStopAt]
  - {starts: true, funcs: [Scheduler.Start, Scheduler.StartAsync, Scheduler.StartBlocking]}

# Single functions of larger libraries.
github.com/hibiken/asynq:
  - {runs: scheduled, funcs: [Scheduler.Register]}
  - {starts: true, funcs: [Scheduler.Run, Scheduler.Start]}
github.com/jackc/pgx/pgxpool: [{runs: once, result: returned, funcs: [Pool.AcquireFunc]}]
github.com/riverqueue/river: [{runs: once, result: job, funcs: [ResumableStep, ResumableStepCursor]}]
github.com/twmb/franz-go/pkg/kgo:
  - runs: each
    funcs: [FetchPartition.EachRecord, FetchTopic.EachPartition, FetchTopic.EachRecord, FetchTopicPartition.EachRecord,
      Fetches.EachError, Fetches.EachPartition, Fetches.EachRecord, Fetches.EachTopic]
go.mongodb.org/mongo-driver/mongo: [{runs: once, result: returned, funcs: [Client.UseSession, Client.UseSessionWithOptions, WithSession]}]
gorm.io/gorm: [{runs: once, result: returned, funcs: [DB.Connection]}]
go.uber.org/dig: [{runs: on-demand, funcs: [Container.Provide, Scope.Provide]}]
go.uber.org/fx: [{runs: on-demand, funcs: [Provide]}]
k8s.io/apimachinery/pkg/util/wait: [{runs: periodically, funcs: [Until, UntilWithContext]}]
k8s.io/client-go/util/retry: [{runs: retried, result: returned, last: true, funcs: [OnError, RetryOnConflict]}]
