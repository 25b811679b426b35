library: alipay
modules: [github.com/smartwalle/alipay/v3]
packages: [github.com/smartwalle/alipay/v3]
broker: alipay
functions:
  Client.GetTradeNotification: {kind: verify}
  Client.DecodeNotification: {kind: verify}
