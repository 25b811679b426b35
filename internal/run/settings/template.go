package settings

// Template is a user's file to begin with: everything in it is a comment. Lines
// with one # are settings to be uncommented.
const Template = `## Settings of deliverylint. "deliverylint config check" validates this file,
## "deliverylint config print" shows the effective settings, and
## "deliverylint config schema" writes a JSON Schema for editors.

## The effects of functions that the analysis cannot infer.
# functions:
#   (example.com/shop/events.Bus).Publish: {kind: publish}
#   example.com/shop/store.Credit: {sql: "UPDATE wallets SET cents = cents + $1 WHERE id = $0"}
#   example.com/shop/metrics.Count: {kind: notify}

## Types that are database handles, producers or messages.
# types:
#   example.com/shop/store.DB: {class: pool}

## The methods that a framework of yours calls with deliveries.
# handlers:
#   - {interface: example.com/shop/events.Handler, method: Handle, ack: return, on-error: redeliver}

## The tables that a relay publishes from, and the functions that write to them.
# outbox:
#   tables: [outbox]
#   functions: [example.com/shop/outbox.Add]

## The function that records a handled message. The inbox fix calls it.
# inbox:
#   functions: [example.com/shop/inbox.Once]

## The field that identifies a message. The inbox fix uses it as the key.
# messages:
#   example.com/shop/events.OrderPaid: {id: EventID}

## What orders the changes of a row. The assignstate fixes build their guards from it.
# tables:
#   products: {version: revision}
#   orders:
#     columns:
#       status: {final: [canceled, refunded]}
#   page_views: {role: log, reason: only used for statistics}

## Messages that may be lost, are repaired elsewhere, or arrive in order.
# topics:
#   presence.*: {delivery: best-effort, reason: clients poll every minute}
#   prices: {ordered: true, reason: partitioned by product}
# publishers:
#   (example.com/shop/search.Feed).Send: {delivery: repaired, reason: nightly reindex}

## Findings that rest on a guess or a possible callee: show, withhold, or auto,
## which hides them in a large module.
# doubtful: show

## Guesses from names that are right, so that their findings are shown. -unknown lists them.
# guesses:
#   (example.com/shop/events.Sink).Emit: confirmed

## Rules and categories: on (with the default severity), off, error or warning.
# rules:
#   earlyack/on-failure: "off"

## Paths to skip, for all rules or for one. ** matches any number of directories.
# paths:
#   exclude: [internal/legacy, "**/gen"]
#   disable:
#     earlyack: [internal/metrics]
`
