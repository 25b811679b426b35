package redistest

import (
	"regexp"
	"slices"
)

// This file recognizes the commands of the library asynq.
//
// The keys and Lua scripts of asynq are private, and may change with any version. So the proxy
// knows each script by its SHA-1 checksum, and refuses any other script on those keys.

// asynqVersions names the versions of asynq whose scripts are in [asynqScripts].
const asynqVersions = "0.24.0 to 0.26.0"

// asynqKey matches the keys that asynq keeps, and its channel for cancellations.
var asynqKey = regexp.MustCompile(`^asynq:(?:\{.*\}:|(?:queues|servers|workers|schedulers|scheduler_history|cancel)(?::|$))`)

// A purpose says what a command of asynq does.
type purpose int

const (
	// maintains is the purpose of a command that gets no fault and needs no attention, such as the
	// extension of a lease.
	maintains purpose = iota
	// announces is the purpose of a worker's heartbeat, which lists the queues that the worker reads.
	announces
	// enqueues is the purpose of a script that adds a task, for now or for later.
	enqueues
	// dequeues is the purpose of a worker's poll of one queue.
	dequeues
	// completes is the purpose of a script that marks a task as done.
	completes
	// archives is the purpose of the script that gives up on a task.
	archives
	// retries is the purpose of the script that keeps a failed task for a later attempt.
	retries
	// requeues is the purpose of the script with which a stopping worker gives a task back.
	requeues
	// groups is the purpose of the scripts for grouped tasks, which are not supported.
	groups
	// administers is the purpose of the Inspector's scripts that are not supported.
	administers
)

// An asynqScript describes a Lua script of asynq.
type asynqScript struct {
	// does says what the script is for.
	does purpose

	// messageAt is the index of the task's message among the arguments of a script that enqueues.
	messageAt int
}

// asynqScripts holds the scripts of asynq by their checksums. Each comment has the script's name in
// asynq's package internal/rdb, and the versions that have the script if some do not.
var asynqScripts = map[string]asynqScript{
	"98d28b42650870a743450ffda9791e9e19c6991b": {does: enqueues, messageAt: 0}, // enqueueCmd, 0.23.0 to 0.26.0
	"5c5f3ddb39c733a795941120d27bf17a3eae6912": {does: enqueues, messageAt: 2}, // enqueueUniqueCmd, 0.23.0 to 0.24.0
	"297b3f9abfd963a3316434ef9d88fc5bf8a7ddc3": {does: enqueues, messageAt: 2}, // enqueueUniqueCmd, 0.24.1 to 0.26.0
	"8ce6b38a99b73194585c251eb3c2a89559f37a87": {does: enqueues, messageAt: 0}, // scheduleCmd, 0.23.0 to 0.26.0
	"e9b8aa859a976a1fce09eaf723b4fccd02ba799e": {does: enqueues, messageAt: 3}, // scheduleUniqueCmd, 0.23.0 to 0.26.0

	"a8153319360adc71cdc370107f8ab9786f204765": {does: dequeues}, // dequeueCmd, 0.23.0 to 0.26.0

	"1241eaa1c73409baaf1fea0c08d203a4911bda15": {does: completes}, // doneCmd, 0.23.0 to 0.26.0
	"a2631c71357a54b4c3e7450b1757e7f3f49d6c81": {does: completes}, // doneUniqueCmd, 0.23.0 to 0.26.0
	"4b6a7fee5432dbb0db7b43902859dad23840551f": {does: completes}, // markAsCompleteCmd, 0.23.0
	"117dca952700588e559c7ace20b925096d587974": {does: completes}, // markAsCompleteCmd
	"adc2557141dbb6b5f0066767653a7a3f4ee4bf48": {does: completes}, // markAsCompleteUniqueCmd, 0.23.0
	"ce6833ccce362a8c0ee53beee413341daf52e39c": {does: completes}, // markAsCompleteUniqueCmd

	"04e5ed2a63d5b6b2a20ab17249b2bc262280f6d8": {does: archives}, // archiveCmd, 0.23.0 to 0.24.1
	"9c3b1eb9947ce2ee5304ac013a0a365ec364fd2d": {does: archives}, // archiveCmd, 0.25.0 to 0.26.0

	"65fa409c88198a681c53e0892d8276eca0145694": {does: retries}, // retryCmd, 0.23.0 to 0.26.0

	"f34cbfd11d1fc8019af55b50c447fc68eb8b29e5": {does: requeues}, // requeueCmd, 0.23.0 to 0.26.0

	"3c8548ad44d0dfcfde50f07ea9271d77f656042c": {does: announces}, // writeServerStateCmd, 0.23.0 to 0.26.0

	"79cf8dbc80deca37314fdfdeb9fe33a12c9baad7": {does: maintains}, // clearServerStateCmd, 0.23.0 to 0.26.0
	"49c4326d80c1db9c476da2aa7f4438d03688f82b": {does: maintains}, // deleteExpiredCompletedTasksCmd, 0.23.0 to 0.26.0
	"522b1a6ae66fe79ea2f24a9af58798ab71879035": {does: maintains}, // forwardCmd, 0.23.0 to 0.26.0
	"c831eb394e1de1ff49766029720b640ada133ec6": {does: maintains}, // listLeaseExpiredCmd, 0.23.0 to 0.24.1
	"16988a462595f6ee317be300951533b004f27f5c": {does: maintains}, // listLeaseExpiredCmd, 0.25.0 to 0.26.0
	"7c08714194a1ed81153180b36590c51f1ccd7d42": {does: maintains}, // reclaimStateAggregationSetsCmd, 0.23.0 to 0.26.0
	"5feb3e91ca9086f0335575fa366ac2b94ec7b886": {does: maintains}, // recordSchedulerEnqueueEventCmd, 0.23.0 to 0.26.0
	"313393fb34cf7668d3ae712d88666ce651da3861": {does: maintains}, // writeSchedulerEntriesCmd, 0.23.0 to 0.26.0
	"c2cc0f1fc9880af719361196eeb7290c6f1457c6": {does: maintains}, // currentStatsCmd, 0.23.0
	"8495598cb6d9a2efdaf2ae98021a8f4ef1803b3d": {does: maintains}, // currentStatsCmd
	"1463a65d3fd6698099862e1314658984affe6ed7": {does: maintains}, // getTaskInfoCmd, 0.23.0 to 0.26.0
	"5fb423d3d9d18e91139aa2c1a73629c240f9c7a1": {does: maintains}, // groupStatsCmd, 0.23.0
	"767783fddcb7e4702c368fd352ae6a3d9393d273": {does: maintains}, // groupStatsCmd
	"21ba63720a304c8939d592261cb5f6aeacdecad1": {does: maintains}, // historicalStatsCmd, 0.23.0 to 0.26.0
	"e33b162cbcaa58a573d0f5a5067b4c3e2246e079": {does: maintains}, // listMessagesCmd, 0.23.0 to 0.26.0
	"ec6970a9c80b182f05628a1377dcfee7df765fb4": {does: maintains}, // listServerKeysCmd, 0.23.0 to 0.26.0
	"8ce4326dbba042f10ec098fa779168e0a9e8c6c8": {does: maintains}, // listZSetEntriesCmd, 0.23.0 to 0.26.0
	"0c80fc1868e3aae205155ae2017ce995a3a7cec0": {does: maintains}, // memoryUsageCmd, 0.23.0 to 0.26.0
	"ffa79e9140e5aafb8e967e8d3e5f4eaefb648091": {does: maintains}, // deleteTaskCmd, 0.23.0 to 0.26.0

	"074af2c5a4623800684c1b0e4e328c2500f06815": {does: groups}, // addToGroupCmd, 0.23.0 to 0.26.0
	"deeb77b98fd021a8a0279d8e7dd11a8a4546611a": {does: groups}, // addToGroupUniqueCmd, 0.23.0 to 0.26.0
	"a3812898e6caa8ef58d4cda34cd41a1023157e43": {does: groups}, // aggregationCheckCmd, 0.23.0 to 0.26.0
	"74ba718a5ed06d87a29e289ce500f34eac8759fc": {does: groups}, // readAggregationSetCmd, 0.23.0 to 0.26.0
	"f78335554f1a49a26ac08c02e9f50237e38fae18": {does: groups}, // deleteAggregationSetCmd, 0.23.0 to 0.26.0

	"0f24d56b49f2c17216165b5df7914bc75b10c33e": {does: administers}, // archiveAllAggregatingCmd, 0.23.0 to 0.26.0
	"7f02b3d3e0a1e6e4ad5aaac4a558573b7b5aa95e": {does: administers}, // archiveAllCmd, 0.23.0 to 0.26.0
	"c78daecbbe3c90b1d8d3470c5c68132818fbdf21": {does: administers}, // archiveAllPendingCmd, 0.23.0 to 0.26.0
	"7284b70a757e2fb6005064af1c7039782cf89502": {does: administers}, // archiveTaskCmd, 0.23.0
	"c3183bd2c882c715c12e3e44b9c09df7d91de1ad": {does: administers}, // archiveTaskCmd
	"e90e63534c2b576147c8426713da4c8270138a89": {does: administers}, // deleteAllAggregatingCmd, 0.23.0 to 0.26.0
	"87a4d4356874805c7c2132b517c0587b9021aba2": {does: administers}, // deleteAllCmd, 0.23.0 to 0.26.0
	"8c58fe6e892f2c0a29249a47799023654d4551c9": {does: administers}, // deleteAllPendingCmd, 0.23.0 to 0.26.0
	"d3473f4c26d0b12bcf434f271d79f9f8431b549c": {does: administers}, // removeQueueCmd, 0.23.0 to 0.26.0
	"a095473ab1d8e275758ea446baa43bb582eac0a8": {does: administers}, // removeQueueForceCmd, 0.23.0 to 0.26.0
	"95d6ff8ea96c4e9441a0d202a7babf13c5421285": {does: administers}, // runAllAggregatingCmd, 0.23.0 to 0.26.0
	"1d0a1f59e02d7de4c1ffdc680ba4f5984b1a590c": {does: administers}, // runAllCmd, 0.23.0 to 0.26.0
	"2fb646810e3433bbe85fba1a6b407eb3eced7b63": {does: administers}, // runTaskCmd, 0.23.0 to 0.26.0
	"a0bdc8d8212813666a7df7c612f4b6ee09df0b2d": {does: administers}, // updateTaskPayloadCmd, 0.26.0
}

// isOfAsynq reports whether c names a key or the channel of asynq.
func (c cmd) isOfAsynq() bool {
	if c.verb == "SUBSCRIBE" || c.verb == "PUBLISH" {
		return len(c.words) > 1 && asynqKey.MatchString(c.words[1])
	}
	return slices.ContainsFunc(c.keys, func(k key) bool { return asynqKey.MatchString(k.name) })
}

// asAsynq returns c, a command of asynq, with the role tasking, or else as an unsupported command.
func (c cmd) asAsynq() cmd {
	script, isKnown := asynqScripts[c.checksum()]
	switch {
	case c.isScript() && !isKnown:
		return c.refused("the service runs the unknown script " + c.script() + " on the keys of asynq. " +
			"The supported versions of asynq are " + asynqVersions)
	case script.does == groups:
		return c.refused("the service uses asynq's groups of tasks, which are not supported")
	case script.does == administers:
		return c.refused("the service changes tasks with asynq's Inspector, of whose changes only DeleteTask is supported")
	}
	c.role = tasking
	return c
}
