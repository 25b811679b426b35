# The cases share their clients, so without this each fix would wait for those of all others.
topics:
  "*": {ordered: false, reason: no case depends on another}
