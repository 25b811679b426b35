package main

// notExecuted holds the rows whose server lacks the behavior, with the source of their
// outcome. Their verdicts are checked all the same.
var notExecuted = map[string]string{
	"redis.AckDelBefore":     "XACKDEL needs Redis 8.2; go-redis, stream_commands.go, XAckDel",
	"redis.AckDelAfter":      "XACKDEL needs Redis 8.2; go-redis, stream_commands.go, XAckDel",
	"sqs.ForwardBatchUnread": "moto refuses a batch as a whole; sqs, api_op_SendMessageBatch.go, SendMessageBatchOutput.Failed",
}

// contradictions holds the rows on which the linter is known to be wrong, with the cause.
// A row must leave the list when it is mended.
var contradictions = map[string]string{}
