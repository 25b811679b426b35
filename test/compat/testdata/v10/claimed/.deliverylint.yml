messages:
  example.org/claimed.Credited: {id: EventID}
