package sqstest

import (
	"regexp"
	"strings"
)

// This file has the names that a program sees. They are the same in each run, although each run has
// another account on moto.

const (
	// region is the region of all queues and topics.
	region = "us-east-1"
	// shownAccount is the account in the URLs and ARNs that a program gets.
	shownAccount = "123456789012"
	// queuePrefix is the URL of a queue without the queue's name.
	queuePrefix = "https://sqs." + region + ".amazonaws.com/" + shownAccount + "/"
	// fifoSuffix ends the name of each FIFO queue or topic, and no other name.
	fifoSuffix = ".fifo"
)

// arnOf returns the ARN of a queue or a topic. service is "sqs" or "sns".
func arnOf(service, name string) string {
	return "arn:aws:" + service + ":" + region + ":" + shownAccount + ":" + name
}

// nameIn returns the name of a queue or a topic, given its URL, its ARN or the name itself.
func nameIn(text string) string { return text[strings.LastIndexAny(text, "/:")+1:] }

// arnPrefix matches the ARN of a queue or a topic up to the name. Its group is the service.
var arnPrefix = regexp.MustCompile(`arn:aws[a-z-]*:(sqs|sns):[^:"]*:[^:"]*:`)

// own moves each ARN in text to the account a.
func (a *account) own(text string) string {
	return arnPrefix.ReplaceAllString(text, "arn:aws:${1}:"+region+":"+a.id+":")
}

// shown replaces the URLs and ARNs of the account a in text by those that a program sees.
func (a *account) shown(text string) string {
	return strings.NewReplacer(a.endpoint+"/"+a.id+"/", queuePrefix, a.id, shownAccount).Replace(text)
}
