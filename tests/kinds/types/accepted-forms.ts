/** Ways to write and wrap a kind that must keep compiling. `compiler.test.ts` compiles them. */
import { type ClusterContext, defineKind, type Kind, type RenderContext } from "@slipway/kinds";
import * as z from "zod";

const names = { apiVersion: "acme.example/v1", kind: "Note" };
const spec = z.object({ text: z.string(), size: z.int() });
const status = z.object({
  phase: z.enum(["Up", "Down"]),
  pair: z.tuple([z.int(), z.int()]).optional(),
  note: z.string().optional(),
});
const base = { ...names, spec, status, creates: ["configmaps"] };
const note = defineKind({
  ...base,
  holdsData: ["configmaps"],
  renamed: { words: "text" },
  render(_, { spec }) {
    if (spec.size > 1) return { phase: "Up", pair: [1, 2] };
    return { phase: "Down", note: spec.text, unknown: 1 };
  },
});
export const erased: Kind = note;
export const annotated: Kind<typeof spec, typeof status> = defineKind({
  ...base,
  render: (_, { spec }) => ({ phase: "Up", note: spec.text }),
});
export const holds = (name: string) => note.holdsData?.includes(name) && note.holdsData.map((each) => each.split("."));
defineKind({ ...base, render: (_) => ({ phase: "Up" }) });
defineKind({ ...base, render: (_, { lookup }) => lookup("configmaps", "a")?.data });
defineKind({ ...base, render: (_, { lookup }) => lookup("configmaps", "a") ?? { phase: "Up" } });
defineKind({
  ...base,
  render() {
    throw new Error("no");
  },
});
defineKind({
  ...base,
  render(_) {
    return { phase: "Up", note: this.kind };
  },
});
defineKind({ ...names, spec, creates: [], render: () => ({}) });
defineKind({ ...names, spec, creates: [], render: (): unknown => undefined });
defineKind({
  render: (_, { spec }) => void spec.text,
  ...names,
  spec: z.object({ text: z.string().default(() => "") }),
  creates: [],
});
defineKind({
  ...names,
  spec: { type: "object" },
  status: { type: "object" },
  creates: [],
  render: (_, { spec }) => ({ a: spec.a }),
});
defineKind({
  ...names,
  spec,
  creates: ["secrets", { resource: "namespaces", scope: "Cluster" }],
  reads: [{ resource: "secrets", namespace: "a" }],
  scope: "Namespaced",
  render() {},
});
defineKind<typeof spec, typeof status>({ ...base, render: (_, { spec }) => ({ phase: "Up", note: spec.text }) });
defineKind(note);
defineKind({ ...note, kind: "Memo" });
defineKind({
  ...note,
  render: (chart, context) =>
    note.render(chart, {
      ...context,
      lookup: (resource, name, namespace) => context.lookup(resource.toLowerCase(), name, namespace),
      list: (resource, options) => context.list(resource.toLowerCase(), { selector: options?.selector }),
    }),
});
export const fake: Pick<RenderContext & ClusterContext, "lookup" | "list"> = {
  lookup: (_: string) => undefined,
  list: (_: string) => [],
};
export const spy =
  ({ lookup }: RenderContext): RenderContext["lookup"] =>
  (...args) =>
    lookup(...args);
export const plain = ({ lookup }: RenderContext): ((resource: string, name: string) => { data?: object } | undefined) =>
  lookup;
export const typed = ({ lookup }: RenderContext) => lookup<{ size: number }>("disks.acme.example", "a")?.size.toFixed();
export const withNote = <Text extends string>(text: Text) =>
  defineKind({ ...base, render: (_) => ({ phase: "Up", note: text }) });
export const withSpec = <Spec extends z.ZodObject>(spec: Spec) =>
  defineKind({
    ...names,
    spec,
    creates: [],
    render(_, { name }) {
      name.trim();
    },
  });
export const passOn = <Spec extends object, Status extends object | undefined>(kind: Kind<Spec, Status>) => [
  defineKind(kind),
  defineKind({ ...kind, categories: ["all"] }),
  defineKind({ ...kind, render: (chart, context) => kind.render(chart, context) }),
];
export const byParameters = (kind: Parameters<typeof defineKind>[0]) => kind.kind.toLowerCase();
export const same: typeof defineKind = (kind) => defineKind(kind);
export const alias: typeof defineKind = (kind) => defineKind({ ...kind, categories: [kind.kind] });
