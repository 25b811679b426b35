# The job queues that give each enqueued job a new ID and show it to the job's handler.

# The fields, functions and methods that yield the ID of the running job.
ids:
  - github.com/riverqueue/river/rivertype.JobRow.ID
  - github.com/gocraft/work.Job.ID
  - github.com/hibiken/asynq.ResultWriter.TaskID
  - github.com/hibiken/asynq.GetTaskID
# The packages in which every publish adds a job, and the methods that do so in others.
queues: [github.com/riverqueue/river, github.com/hibiken/asynq]
enqueues: [github.com/gocraft/work.Enqueuer.Enqueue, github.com/gocraft/work.Enqueuer.EnqueueIn]
# The fields and functions that make a queue reject a duplicate.
unique: [UniqueOpts, Unique, TaskID]
# The functions that take the kind of a job first and its options last.
constructors: [github.com/hibiken/asynq.NewTask, github.com/hibiken/asynq.NewTaskWithHeaders]
# The generic types whose type argument is the kind of the job.
typed: [github.com/riverqueue/river.Job]
