import assert from "node:assert/strict";
import { test } from "node:test";
import { renderKind } from "slipway/testing";

const invoices = { metadata: { name: "invoices", namespace: "sales" }, spec: { image: "registry.example.com/pdf:1" } };
const render = (options) => renderKind(new URL("queue-worker.ts", import.meta.url), invoices, options);
const isQueue = ({ kind }) => kind === "Queue";

test("the queue is named after the cluster, the namespace and the instance", async () => {
  const { children } = await render({ config: { cluster: "staging" } });
  assert.equal(children.find(isQueue).spec.queueName, "staging_sales_invoices");
});

test("the workers get the address that ACK reports", async () => {
  const queue = (await render()).children.find(isQueue);
  const queueURL = "https://sqs.example/1/invoices";
  const { children } = await render({ observed: [{ ...queue, status: { queueURL } }] });
  const [worker] = children.find(({ kind }) => kind === "Deployment").spec.template.spec.containers;
  assert.deepEqual(worker.env, [{ name: "QUEUE_URL", value: queueURL }]);
});
