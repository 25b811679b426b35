package heuristic

// This file holds the rules that suggest a handler to the user. They decide no verdict.

// ProcessingVerb recognizes a function that processes its argument.
var ProcessingVerb = define(Rule{
	ID: "processing-verb", Subject: Function, Label: "a function that processes something",
	match: patterns{
		firstWord("handle process consume on receive perform work execute run do"),
		lastWord("handler callback notify").unless(firstWord("new create get list update delete register")),
	},
	examples: "processJob OnMessage PaymentCallback", counterexamples: "NewHandler CreateWebhook",
})

// MessageSource recognizes a name that refers to messages, or to the code that receives them.
var MessageSource = define(Rule{
	ID: "message-source", Subject: Function, Label: "code that receives messages, jobs or webhooks",
	match:    patterns{word("consum* worker subscriber listener job task event message msg queue webhook callback inbox")},
	examples: "OrderConsumer handleJob", counterexamples: "HandleLogin",
})
