library: elasticsearch-typed
modules:
  - github.com/elastic/go-elasticsearch/v9
  - github.com/elastic/go-elasticsearch/v8
packages:
  - github.com/elastic/go-elasticsearch/v9/typedapi/core/index
  - github.com/elastic/go-elasticsearch/v9/typedapi/core/create
  - github.com/elastic/go-elasticsearch/v9/typedapi/core/update
  - github.com/elastic/go-elasticsearch/v9/typedapi/core/delete
  - github.com/elastic/go-elasticsearch/v9/typedapi/core/bulk
  - github.com/elastic/go-elasticsearch/v8/typedapi/core/index
  - github.com/elastic/go-elasticsearch/v8/typedapi/core/create
  - github.com/elastic/go-elasticsearch/v8/typedapi/core/update
  - github.com/elastic/go-elasticsearch/v8/typedapi/core/delete
  - github.com/elastic/go-elasticsearch/v8/typedapi/core/bulk
functions:
  Index.*: {kind: bind, only: [github.com/elastic/go-elasticsearch/v9/typedapi/core/index, github.com/elastic/go-elasticsearch/v8/typedapi/core/index]}
  Index.Request: {kind: bind, entity: 0, only: [github.com/elastic/go-elasticsearch/v9/typedapi/core/index, github.com/elastic/go-elasticsearch/v8/typedapi/core/index]}
  Index.Do: {kind: write, op: index, handle: none, only: [github.com/elastic/go-elasticsearch/v9/typedapi/core/index, github.com/elastic/go-elasticsearch/v8/typedapi/core/index]}
  Create.Do: {kind: side-effect, only: [github.com/elastic/go-elasticsearch/v9/typedapi/core/create, github.com/elastic/go-elasticsearch/v8/typedapi/core/create]}
  Update.Do: {kind: side-effect, only: [github.com/elastic/go-elasticsearch/v9/typedapi/core/update, github.com/elastic/go-elasticsearch/v8/typedapi/core/update]}
  Delete.Do: {kind: side-effect, action: idempotent, only: [github.com/elastic/go-elasticsearch/v9/typedapi/core/delete, github.com/elastic/go-elasticsearch/v8/typedapi/core/delete]}
  Bulk.Do: {kind: side-effect, only: [github.com/elastic/go-elasticsearch/v9/typedapi/core/bulk, github.com/elastic/go-elasticsearch/v8/typedapi/core/bulk]}
