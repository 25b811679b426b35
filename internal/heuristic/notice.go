package heuristic

import (
	"slices"
	"strings"
)

// IsNotice: SendImageNotification, NotificationMessage, NotifyUser, SlackEvent. Several
// notifications are what a loop or a queue is about.
func IsNotice(name string) bool {
	l := strings.ToLower(name)
	if strings.HasSuffix(l, "notification") || strings.Contains(l, "notificationmessage") || strings.Contains(l, "notificationevent") {
		return true
	}
	return slices.ContainsFunc(noticeWords(), func(word string) bool { return strings.Contains(l, word) })
}

func noticeWords() []string {
	return []string{"notifytouser", "notifyuser", "notifyadmin", "chatrobot", "wechatrobot", "slack", "telegram", "discord", "webpush"}
}

// NoticePackages are packages that do nothing but tell people.
func NoticePackages() []string {
	return []string{"notification", "notifications"}
}
