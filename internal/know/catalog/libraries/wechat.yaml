# Messages to people: what WeChat's server has taken is out.
library: wechat
modules: [github.com/silenceper/wechat/v2]
packages: [github.com/silenceper/wechat/v2/miniprogram/subscribe, github.com/silenceper/wechat/v2/officialaccount/message]
functions:
  Subscribe.Send: {kind: side-effect, action: message, payload: 0}
  Template.Send: {kind: side-effect, action: message, payload: 0, only: [github.com/silenceper/wechat/v2/officialaccount/message]}
  Manager.Send: {kind: side-effect, action: message, payload: 0, only: [github.com/silenceper/wechat/v2/officialaccount/message]}
