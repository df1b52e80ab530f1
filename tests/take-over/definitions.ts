/** Three definitions for kro, and the kinds that replace them. The first is the guide's. */
import { firstBlockOf, readGuide } from "../support/guide-blocks.ts";

export const guide = readGuide("coming-from-kro.md");

const cel = (expression: string) => `\${${expression}}`;
const name = cel("schema.metadata.name");
const graph = (kind: string, schema: object, resources: object[]) =>
  JSON.stringify({
    apiVersion: "kro.run/v1alpha1",
    kind: "ResourceGraphDefinition",
    metadata: { name: kind.toLowerCase() },
    spec: { schema: { group: "acme.example", apiVersion: "v1", kind, ...schema }, resources },
  });

export const graphs = {
  notebook: firstBlockOf(guide, "yaml"),
  board: graph("Board", { shortNames: ["brd"], spec: { topics: "[]string", exposed: "boolean | default=false" } }, [
    {
      id: "pages",
      forEach: [{ topic: cel("schema.spec.topics") }],
      template: {
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { name: `${name}-${cel("topic")}` },
        data: { topic: cel("topic") },
      },
    },
    {
      id: "service",
      includeWhen: [cel("schema.spec.exposed")],
      readyWhen: [cel("service.spec.clusterIP != ''")],
      template: {
        apiVersion: "v1",
        kind: "Service",
        metadata: { name },
        spec: { selector: { app: name }, ports: [{ port: 80 }] },
      },
    },
    { id: "account", template: { apiVersion: "v1", kind: "ServiceAccount", metadata: { name } } },
  ]),
  course: graph("Course", { spec: { image: 'string | default="course:1"' } }, [
    {
      id: "notebook",
      template: {
        apiVersion: "acme.example/v1",
        kind: "Notebook",
        metadata: { name },
        spec: { image: cel("schema.spec.image") },
      },
    },
    {
      id: "seats",
      template: {
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { name },
        data: { seats: cel("string(notebook.status.available)") },
      },
    },
  ]),
};

export const kindModule = (
  kind: string,
  members: string,
  imports = "",
) => `import { defineKind, need } from "slipway/kinds";
import { ConfigMap, Service } from "./imports/core-v1.ts";
import { spec } from "./imports/${kind.toLowerCase()}-spec.ts";
${imports}
export default defineKind({ apiVersion: "acme.example/v1", kind: "${kind}", spec, ${members} });
`;

export const modules = {
  "notebook.ts": firstBlockOf(guide, "ts"),
  // It leaves out the ServiceAccount and the short name.
  "board.ts": kindModule(
    "Board",
    `creates: [ConfigMap, Service],
    render(chart, { name, spec }) {
      for (const topic of spec.topics ?? []) new ConfigMap(chart, topic, { metadata: { name: name + "-" + topic }, data: { topic } });
      if (spec.exposed) new Service(chart, "service", { metadata: { name }, spec: { selector: { app: name }, ports: [{ port: 80 }] } });
    }`,
  ),
  "course.ts": kindModule(
    "Course",
    `creates: [ConfigMap, Notebook],
    render(chart, { name, spec, observed }) {
      const notebook = new Notebook(chart, "notebook", { metadata: { name }, spec: { image: spec.image } });
      const seats = need(observed(notebook)?.status?.available, "the notebook's pods");
      new ConfigMap(chart, "seats", { metadata: { name }, data: { seats: String(seats) } });
    }`,
    'import { Notebook } from "./imports/acme-example-v1.ts";',
  ),
};
