library: wechatpay
modules: [github.com/wechatpay-apiv3/wechatpay-go]
packages: [github.com/wechatpay-apiv3/wechatpay-go/core/notify]
broker: wechatpay
functions:
  Handler.ParseNotifyRequest: {kind: verify}
