package ir

func Joined(list, s, sep string) string {
	if list == "" {
		return s
	}
	return list + sep + s
}
