guesses:
  (example.org/large/crates.Bus).Publish: confirmed
