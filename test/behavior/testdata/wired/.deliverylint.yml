messages:
  example.com/services/ledger.credit: {id: EventID}
