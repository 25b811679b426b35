library: gcp-pubsub-api
modules: [cloud.google.com/go/pubsub, cloud.google.com/go/pubsub/v2]
packages: [cloud.google.com/go/pubsub/apiv1, cloud.google.com/go/pubsub/v2/apiv1, cloud.google.com/go/pubsub/v2/apiv1/pubsubpb]
broker: pubsub
types:
  PublisherClient: {class: producer, only: [cloud.google.com/go/pubsub/apiv1]}
  TopicAdminClient: {class: producer, only: [cloud.google.com/go/pubsub/v2/apiv1]}
functions:
  PublisherClient.Publish: {kind: publish, confirm: sync, payload: 1, only: [cloud.google.com/go/pubsub/apiv1]}
  SubscriberClient.Pull: {kind: receive, ack: explicit, on-error: redeliver, only: [cloud.google.com/go/pubsub/apiv1]}
  SubscriberClient.Acknowledge: {kind: ack, only: [cloud.google.com/go/pubsub/apiv1]}
  SubscriberClient.ModifyAckDeadline: {kind: requeue, on-error: redeliver, only: [cloud.google.com/go/pubsub/apiv1]}
  TopicAdminClient.Publish: {kind: publish, confirm: sync, payload: 1, only: [cloud.google.com/go/pubsub/v2/apiv1]}
  SubscriptionAdminClient.Pull: {kind: receive, ack: explicit, on-error: redeliver, only: [cloud.google.com/go/pubsub/v2/apiv1]}
  SubscriptionAdminClient.Acknowledge: {kind: ack, only: [cloud.google.com/go/pubsub/v2/apiv1]}
  SubscriptionAdminClient.ModifyAckDeadline: {kind: requeue, on-error: redeliver, only: [cloud.google.com/go/pubsub/v2/apiv1]}
  Subscriber_StreamingPullClient.Recv: {kind: receive, ack: explicit, on-error: redeliver, only: [cloud.google.com/go/pubsub/v2/apiv1/pubsubpb]}
  Subscriber_StreamingPullClient.Send: {kind: ack, only: [cloud.google.com/go/pubsub/v2/apiv1/pubsubpb]}
modes:
  # The other requests open the stream or extend deadlines.
  Send:
    - {when: ["!AckIds"], kind: ignore}
