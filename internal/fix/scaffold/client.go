package scaffold

import "golang.org/x/mod/semver"

// kafkaGoPath is the import path of kafka-go.
const kafkaGoPath = "github.com/segmentio/kafka-go"

// saramaPaths returns the import paths of sarama, the current one first.
func saramaPaths() []string { return []string{"github.com/IBM/sarama", "github.com/Shopify/sarama"} }

// A Client is a library that the module uses.
type Client struct {
	// Path is its import path. Version is "" if go.mod does not list it.
	Path, Version string
}

// Client returns the client with the given import path, at the module's version.
func (t Target) Client(path string) Client {
	c := Client{Path: path}
	if r := (&module{file: t.modFile}).requirement(path); r != nil {
		c.Version = r.Mod.Version
	}
	return c
}

// AtLeast reports whether c is not known to be older than version.
func (c Client) AtLeast(version string) bool {
	return c.Version == "" || semver.Compare(c.Version, version) >= 0
}

// Client is the client of the publisher, or the driver of MongoDB.
func (v view) Client() Client { return v.client }
