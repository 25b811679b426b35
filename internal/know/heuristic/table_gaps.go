package heuristic

// This file holds the rules that suggest a handler to the user. They decide no verdict.

// ProcessingVerb recognizes a function that processes its argument.
var ProcessingVerb = define("processing-verb", Rule{
	match: patterns{
		firstWord("handle process consume on receive perform work execute run do"),
		lastWord("handler callback notify").unless(firstWord("new create get list update delete register")),
	},
	examples: "processJob OnMessage PaymentCallback", counterexamples: "NewHandler CreateWebhook",
})

// MessageSource recognizes a name that refers to messages, or to the code that receives them.
var MessageSource = define("message-source", Rule{
	match:    patterns{word("consum* worker subscriber listener job task event message msg queue webhook callback inbox")},
	examples: "OrderConsumer handleJob", counterexamples: "HandleLogin",
})

// OtherCallback recognizes a function that is named like a handler, but serves a login or a test.
var OtherCallback = define("other-callback", Rule{
	match:    patterns{word("oauth* auth oidc openid saml sso login signin test testing bdd godog cucumber steps"), substring("OAuth e2e")},
	examples: "HandleOAuth2Callback jobSteps", counterexamples: "PaymentCallback AuthorEvent",
})

// ServiceClient recognizes a library that makes requests, and neither stores nor delivers messages.
var ServiceClient = define("service-client", Rule{
	match:    patterns{word("http* resty req fasthttp retryablehttp oauth* openai anthropic* genai generative ollama langchain* llm bedrock*")},
	examples: "net/http example.com/go-openai", counterexamples: "example.com/queue",
})

// The clients of a broker's library.
var (
	// SendingType recognizes a producer.
	SendingType = define("sending-type", Rule{
		match:    patterns{lastWord("producer publisher sender")},
		examples: "SerializingProducer", counterexamples: "ProducerConfig",
	})
	// ReceivingType recognizes a consumer.
	ReceivingType = define("receiving-type", Rule{
		match:    patterns{lastWord("consumer subscriber receiver")},
		examples: "ShareConsumer", counterexamples: "ConsumerGroupMetadata",
	})
)

// The signs that a program means to publish.
var (
	// ProducerConstructor recognizes the creation of a producer.
	ProducerConstructor = define("producer-constructor", Rule{
		match:    patterns{word("producer publisher").and(word("new create open init"))},
		except:   patterns{word("config option message metric"), prefix("runtime. prometheus.")},
		examples: "bus.NewSyncProducer producer.New", counterexamples: "bus.NewProducerConfig",
	})
	// ProducerType recognizes a client that can only publish.
	ProducerType = define("producer-type", Rule{
		match:    patterns{word("producer publisher writer")},
		examples: "Writer", counterexamples: "Connect",
	})
)
