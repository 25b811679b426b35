# An index is a copy of what others keep: nobody is told of what stands there, but a document
# that is lost stays lost, and an older one over a newer one stays too. A client's methods are
# fields of func type (client.Index).
library: elasticsearch
modules:
  - github.com/elastic/go-elasticsearch/v9
  - github.com/elastic/go-elasticsearch/v8
  - github.com/elastic/go-elasticsearch/v7
  - github.com/opensearch-project/opensearch-go/v2
  - github.com/opensearch-project/opensearch-go
packages:
  - github.com/elastic/go-elasticsearch/v9/esapi
  - github.com/elastic/go-elasticsearch/v8/esapi
  - github.com/elastic/go-elasticsearch/v7/esapi
  - github.com/opensearch-project/opensearch-go/v2/opensearchapi
  - github.com/opensearch-project/opensearch-go/opensearchapi
functions:
  Index.call: {kind: write, op: index, handle: none, entity: 1}
  Update.call: {kind: write, op: index, handle: none, entity: 2}
  IndexRequest.Do: {kind: write, op: index, handle: none}
  UpdateRequest.Do: {kind: write, op: index, handle: none}
  Create.call: {kind: side-effect, payload: 2}
  Delete.call: {kind: side-effect, action: idempotent}
  Bulk.call: {kind: side-effect, payload: 0}
  DeleteByQuery.call: {kind: side-effect, action: idempotent, payload: 1}
  UpdateByQuery.call: {kind: side-effect}
  CreateRequest.Do: {kind: side-effect}
  DeleteRequest.Do: {kind: side-effect, action: idempotent}
  BulkRequest.Do: {kind: side-effect}
  DeleteByQueryRequest.Do: {kind: side-effect, action: idempotent}
  UpdateByQueryRequest.Do: {kind: side-effect}
