library: opensearch
modules: [github.com/opensearch-project/opensearch-go/v4]
packages: [github.com/opensearch-project/opensearch-go/v4/opensearchapi]
functions:
  Client.Index: {kind: write, op: index, handle: none, entity: 1}
  Client.Update: {kind: side-effect, payload: 1}
  Client.Bulk: {kind: side-effect, payload: 1}
  Client.UpdateByQuery: {kind: side-effect, payload: 1}
  documentClient.Create: {kind: side-effect, payload: 1}
  documentClient.Delete: {kind: side-effect, action: idempotent, payload: 1}
  documentClient.DeleteByQuery: {kind: side-effect, action: idempotent, payload: 1}
