import { defineStandIn } from "slipway/testing";
import { Queue } from "./imports/sqs-services-k8s-aws-v1alpha1.ts";

/** Plays ACK's controller for SQS, and creates no queue. */
export default defineStandIn(Queue, ({ spec }) => ({
  status: {
    queueURL: `https://sqs.example/000000000000/${spec?.queueName}`,
    conditions: [{ type: "ACK.ResourceSynced", status: "True" }],
  },
}));
