import { defineKind } from "slipway/kinds";
import * as z from "zod";
import { Deployment } from "./imports/apps-v1.ts";
import { ServiceAccount } from "./imports/core-v1.ts";
import { Queue } from "./imports/sqs-services-k8s-aws-v1alpha1.ts";

export default defineKind({
  apiVersion: "acme.example/v1",
  kind: "QueueWorker",
  name: z.string().regex(/^[-a-z0-9]{1,30}$/),
  spec: z.object({
    image: z.string().describe("The worker's image, which reads messages from the queue at QUEUE_URL."),
    replicas: z.int().min(0).max(50).default(1),
    secondsPerMessage: z.int().min(1).max(3600).default(30).describe("After this time, a message is delivered again."),
    deletionProtection: z.boolean().default(true).describe("Turn this off to delete the queue with its messages."),
  }),
  config: z.object({
    cluster: z.string().default("dev").describe("Keeps apart the queues of clusters that share an AWS account."),
  }),
  status: z.object({ queueUrl: z.string().optional() }),
  creates: [Queue, ServiceAccount, Deployment],
  protectedBy: "spec.deletionProtection",

  render(chart, { name, namespace, spec, config, observed }) {
    const queue = new Queue(chart, "queue", {
      metadata: { name },
      spec: {
        // No namespace or name has an underscore, so two instances never ask for the same queue.
        queueName: `${config.cluster}_${namespace}_${name}`,
        visibilityTimeout: String(spec.secondsPerMessage),
      },
    });
    const queueUrl = observed(queue)?.status?.queueURL;

    const labels = { "app.kubernetes.io/name": "queue-worker", "app.kubernetes.io/instance": name };
    new ServiceAccount(chart, "account", { metadata: { name } });
    const workers = new Deployment(chart, "workers", {
      metadata: { name },
      spec: {
        replicas: spec.replicas,
        selector: { matchLabels: labels },
        template: {
          metadata: { labels },
          spec: {
            serviceAccountName: name,
            // A worker that is told to stop has time to finish its message.
            terminationGracePeriodSeconds: spec.secondsPerMessage,
            containers: [{ name: "worker", image: spec.image, env: [{ name: "QUEUE_URL", value: queueUrl ?? "" }] }],
          },
        },
      },
    });
    // The Deployment waits until AWS has made the queue, so no worker starts without its address.
    workers.addDependency(queue);
    return { queueUrl };
  },
});
