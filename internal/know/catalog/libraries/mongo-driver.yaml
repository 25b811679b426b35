# A session travels in the context: a collection's write is in a transaction only if its context is.
library: mongo-driver
modules: [go.mongodb.org/mongo-driver, go.mongodb.org/mongo-driver/v2]
packages: [go.mongodb.org/mongo-driver/mongo, go.mongodb.org/mongo-driver/v2/mongo]
types:
  Client: {class: pool}
  Database: {class: pool}
  Collection: {class: pool}
  Session: {class: either}
  SessionContext: {class: either, only: [go.mongodb.org/mongo-driver/mongo]}
functions:
  Client.StartSession: {kind: bind}
  Client.UseSession: {kind: bind, func: 1, ctx-param: 0, result: none}
  Client.UseSessionWithOptions: {kind: bind, func: 2, ctx-param: 0, result: none}
  WithSession: {kind: bind, handle: 1, func: 2, ctx-param: 0, result: none}
  NewSessionContext: {kind: bind, handle: 1}
  SessionFromContext: {kind: bind}
  # A session is its own transaction; ending it aborts what is not committed.
  Session.StartTransaction: {kind: begin, result: none}
  Session.CommitTransaction: {kind: commit}
  Session.AbortTransaction: {kind: rollback}
  Session.EndSession: {kind: rollback}
  Session.WithTransaction: {kind: run-in-tx, func: 1, ctx-param: 0, retries: true}

  Client.Database: {kind: bind}
  Database.Collection: {kind: bind, entity: 0}
  Database.Client: {kind: bind}
  Collection.Clone: {kind: bind}
  Collection.Database: {kind: bind}

  Collection.InsertOne: {kind: write, handle: 0, op: insert, entity: 1}
  Collection.InsertMany: {kind: write, handle: 0, op: insert, entity: 1}
  Collection.UpdateOne: {kind: write, handle: 0, op: update, clause: where, text: 1, entity: 2}
  Collection.UpdateMany: {kind: write, handle: 0, op: update, clause: where, text: 1, entity: 2}
  Collection.UpdateByID: {kind: write, handle: 0, op: update, entity: 2}
  Collection.ReplaceOne: {kind: write, handle: 0, op: save, clause: where, text: 1, entity: 2}
  Collection.DeleteOne: {kind: write, handle: 0, op: delete, clause: where, text: 1}
  Collection.DeleteMany: {kind: write, handle: 0, op: delete, clause: where, text: 1}
  Collection.FindOneAndUpdate: {kind: write, handle: 0, op: update, clause: where, text: 1, entity: 2}
  Collection.FindOneAndReplace: {kind: write, handle: 0, op: save, clause: where, text: 1, entity: 2}
  Collection.FindOneAndDelete: {kind: write, handle: 0, op: delete, clause: where, text: 1}
  Collection.BulkWrite: {kind: write, handle: 0, entity: 1}
  Client.BulkWrite: {kind: write, handle: 0, entity: 1, only: [go.mongodb.org/mongo-driver/v2/mongo]}
  Collection.Find: {kind: read, handle: 0, clause: where, text: 1}
  Collection.FindOne: {kind: read, handle: 0, clause: where, text: 1}
  Collection.Aggregate: {kind: read, handle: 0}
  Collection.CountDocuments: {kind: read, handle: 0, clause: where, text: 1}
  Collection.EstimatedDocumentCount: {kind: read, handle: 0}
  Collection.Distinct: {kind: read, handle: 0}
  Collection.Indexes: {kind: bind}
  Collection.Drop: {kind: ignore}
  Database.RunCommand: {kind: ignore}
  Database.Aggregate: {kind: read, handle: 0}
  Collection.Watch: {kind: consumer, broker: mongodb}
  Database.Watch: {kind: consumer, broker: mongodb}
  Client.Watch: {kind: consumer, broker: mongodb}
  ChangeStream.Decode: {kind: receive, broker: mongodb, payload: 0}
modes:
  # A stream that resumes from a stored position repeats the later changes. Any other starts at the present.
  Watch:
    - {when: [SetResumeAfter], ack: offset, on-error: skip}
    - {when: [SetStartAfter], ack: offset, on-error: skip}
    - {when: [SetStartAtOperationTime], ack: offset, on-error: skip}
    - {when: ["!SetResumeAfter"], ack: auto, on-error: drop}
