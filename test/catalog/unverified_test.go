package catalog

// unpinned lists the types and functions that only versions after the pinned one have, because those need a
// newer Go. Their entries rest on the source of the given version, and -newest checks them.
func unpinned() map[string]string {
	const confluent = "github.com/confluentinc/confluent-kafka-go/v2/kafka."
	return map[string]string{
		confluent + "DeserializedMessage":      "v2.16.1",
		confluent + "DeserializingConsumer":    "v2.16.1",
		confluent + "NewDeserializingConsumer": "v2.16.1",
		confluent + "NewSerializingProducer":   "v2.16.1",
		confluent + "SerializingProducer":      "v2.16.1",
	}
}

// isUnpinned reports whether the loaded version of a package is expected to lack a type or function.
func (s *suite) isUnpinned(path, name string) bool {
	pkg := s.pkgs[path]
	return unpinned()[path+"."+name] != "" && pkg != nil && pkg.Scope().Lookup(name) == nil
}

// unverified lists the packages that the module proxy doesn't serve here, with
// what their entries rest on instead. It is the only such list.
func unverified() map[string]string {
	return map[string]string{
		"github.com/ThreeDotsLabs/watermill-bolt/pkg/bolt":              "its repository at e9e84d2d3f6a",
		"github.com/ThreeDotsLabs/watermill-firestore/pkg/firestore":    "its repository at 23c0e67f86da",
		"github.com/avito-tech/go-transaction-manager/drivers/gorm/v2":  "its repository at 38e6b285816f; pgxv5 of the same shape is checked",
		"github.com/avito-tech/go-transaction-manager/drivers/mongo/v2": "its repository at 38e6b285816f; pgxv5 of the same shape is checked",
		"github.com/avito-tech/go-transaction-manager/drivers/pgxv4/v2": "its repository at 38e6b285816f; pgxv5 of the same shape is checked",
		"github.com/avito-tech/go-transaction-manager/drivers/sql/v2":   "its repository at 38e6b285816f; pgxv5 of the same shape is checked",
		"github.com/avito-tech/go-transaction-manager/drivers/sqlx/v2":  "its repository at 38e6b285816f; pgxv5 of the same shape is checked",
		"github.com/avito-tech/go-transaction-manager/gorm":             "its repository at a0d3acbda5fd, before v2",
		"github.com/avito-tech/go-transaction-manager/mongo":            "its repository at a0d3acbda5fd, before v2",
		"github.com/avito-tech/go-transaction-manager/pgxv4":            "its repository at a0d3acbda5fd, before v2",
		"github.com/avito-tech/go-transaction-manager/pgxv5":            "its repository at a0d3acbda5fd, before v2",
		"github.com/avito-tech/go-transaction-manager/sql":              "its repository at a0d3acbda5fd, before v2",
		"github.com/avito-tech/go-transaction-manager/sqlx":             "its repository at a0d3acbda5fd, before v2",
		"github.com/avito-tech/go-transaction-manager/trm":              "its repository at a0d3acbda5fd, before v2",
		"github.com/avito-tech/go-transaction-manager/trm/manager":      "its repository at a0d3acbda5fd, before v2",
		"github.com/bxcodec/dbresolver":                                 "its repository at 00f542573c49",
		"github.com/bxcodec/dbresolver/v2":                              "its repository at 24211ad12f91",
		"github.com/contribsys/faktory/client":                          "its repository at cf9073fe168a",
		"github.com/contribsys/faktory_worker_go":                       "its repository at c5456eb8b224",
		"github.com/craigpastro/pgmq-go":                                "its repository at 4f450ae14041",
		"github.com/dtm-labs/client/dtmcli":                             "its repository at v1.17.3",
		"github.com/dtm-labs/client/dtmgrpc":                            "its repository at v1.17.3",
		"github.com/go-pg/pg":                                           "its repository at 024b061158b5 (v9) and earlier; v10 is checked",
		"github.com/go-pg/pg/orm":                                       "its repository at 024b061158b5 (v9) and earlier; v10 is checked",
		"github.com/go-pg/pg/v9":                                        "its repository at 024b061158b5 (v9) and earlier; v10 is checked",
		"github.com/go-pg/pg/v9/orm":                                    "its repository at 024b061158b5 (v9) and earlier; v10 is checked",
		"github.com/guregu/dynamo":                                      "its repository before v2; v2 is checked",
		"github.com/italolelis/outboxer":                                "its repository at 73a984850bdd",
		"github.com/micro/go-micro/broker":                              "its repository at v1.18.0",
		"github.com/micro/go-micro/v2":                                  "its repository at v2.9.1",
		"github.com/micro/go-micro/v2/broker":                           "its repository at v2.9.1",
		"github.com/modernice/goes/command":                             "its repository at a195e9cc7c10",
		"github.com/modernice/goes/event":                               "its repository at a195e9cc7c10",
		"github.com/nikolayk812/pgx-outbox":                             "its repository at 90b363dd2ffe",
		"github.com/oagudo/outbox":                                      "its repository at f4d803590f73",
		"github.com/pkritiotis/outbox":                                  "its repository at 81327d9a0b37",
		"github.com/rbaliyan/event/v3":                                  "its repository at v3.1.0",
		"github.com/rbaliyan/event/v3/outbox":                           "its repository at v3.1.0",
		"github.com/scylladb/gocqlx/v2":                                 "its repository at 0675f72f4f13",
		"github.com/scylladb/gocqlx/v3":                                 "its repository at 0675f72f4f13 (v2)",
		"github.com/tal-tech/go-zero/core/stores/sqlc":                  "the same project's new path, which is checked",
		"github.com/tal-tech/go-zero/core/stores/sqlx":                  "the same project's new path, which is checked",
		"github.com/upper/db/v4":                                        "its repository at 9e995f4bb76a",
		"github.com/vgarvardt/gue/v2":                                   "its repository at v2.2.1",
		"github.com/vgarvardt/gue/v3":                                   "its repository at v3.3.0",
		"github.com/vgarvardt/gue/v4":                                   "its repository at v4.1.0",
		"github.com/vgarvardt/gue/v6":                                   "its repository at v6.0.0",
		"github.com/volatiletech/sqlboiler/boil":                        "the same project's new path, which is checked",
		"github.com/volatiletech/sqlboiler/queries":                     "the same project's new path, which is checked",
		"github.com/volatiletech/sqlboiler/v4/boil":                     "the same project's new path, which is checked",
		"github.com/volatiletech/sqlboiler/v4/queries":                  "the same project's new path, which is checked",
		"go-micro.dev/v5":                                               "its repository at v5.30.0",
		"go-micro.dev/v5/broker":                                        "its repository at v5.30.0",
		"go-micro.dev/v5/events":                                        "its repository at v5.30.0",
		"go-micro.dev/v6":                                               "its repository at 77fc793d5bab",
		"go-micro.dev/v6/broker":                                        "its repository at 77fc793d5bab",
		"go-micro.dev/v6/events":                                        "its repository at 77fc793d5bab",
		"go.dataddo.com/pgq":                                            "its repository at 743bf06f3ff2",
	}
}
