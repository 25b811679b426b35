messages:
  example.org/testdata/missinginbox/once.Credited: {id: EventID}
