/** Runs the workloads of the aggregation benchmark against any server. The objects stay: use a namespace that you can delete. */
import { parseArgs } from "node:util";
import { connect } from "../../packages/deploy/dist/node/index.js";
import { measure, seed, serverOf, target, workloads } from "./workloads.mjs";

const names = ["kubeconfig", "group", "plural", "namespace", "spec", "size"];
const { values } = parseArgs({ options: Object.fromEntries(names.map((name) => [name, { type: "string" }])) });
const { kubeconfig, group, plural, namespace, spec = "{}", size = "7000" } = values;
if ([kubeconfig, group, plural, namespace].includes(undefined)) {
  process.stderr.write(
    "usage: load.mjs --kubeconfig FILE --group GROUP --plural PLURAL --namespace NAME [--spec JSON] [--size N]\n",
  );
  process.exit(2);
}

const client = await connect({ kubeconfig });
const served = (await client.kinds()).find((each) => each.group === group && each.resource === plural);
await client[Symbol.asyncDispose]();
if (served === undefined) throw new Error(`${plural}.${group}: the server has no such resource`);

const server = await serverOf(kubeconfig);
const resource = target({
  apiVersion: `${group}/${served.version}`,
  kind: served.kind,
  plural,
  namespace,
  spec: JSON.parse(spec),
});
await seed(server, resource, Number(size), 1); // not every server survives concurrent creates
for (const [name, workload] of Object.entries(workloads)) {
  process.stdout.write(`${name}: ${(await measure(server, resource, workload)).toFixed(1)} ms\n`);
}
