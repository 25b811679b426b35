package ir

func RegisteredKey(symbol string, node int) string { return "registered " + ParamKey(symbol, node) }
