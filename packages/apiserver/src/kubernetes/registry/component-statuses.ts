import type { KubernetesObject } from "@slipway/objects";
import { kubernetesKinds, openApiName } from "@slipway/objects/kubernetes";
import type { ServedKind } from "../../generic/kinds/kind.ts";
import type { Lifecycle } from "../../generic/kinds/objects.ts";
import { builtInDialect } from "../../generic/serializer/built-in-dialect.ts";
import { tableOf } from "../printers/tables.ts";

const type = "core.v1.ComponentStatus";

/** ComponentStatuses are read-only. */
const lifecycle: Lifecycle = {
  begin: (_caller, status) => status,
  change: (_caller, next) => next,
  end: () => undefined,
  isOver: () => false,
  unconditionalUpdate: false,
};

/** Serves `kubectl get componentstatuses`. Storage is the only component of this server. */
export function componentStatuses(checkStorage: () => Promise<unknown>): ServedKind[] {
  return kubernetesKinds()
    .filter((kind) => kind.type === type)
    .map((kind): ServedKind => {
      const { group, version, plural, singular, shortNames, categories, namespaced } = kind;
      const dialect = builtInDialect(type);
      const look = async (): Promise<KubernetesObject> => {
        const condition = await checkStorage().then(
          () => ({ type: "Healthy", status: "True", message: "ok" }),
          () => ({ type: "Healthy", status: "False", message: "the storage does not answer" }),
        );
        const metadata = { name: "storage" };
        return dialect.arrange({ apiVersion: version, kind: kind.kind, metadata, conditions: [condition] });
      };
      return {
        group,
        version,
        names: { kind: kind.kind, plural, singular, shortNames, categories },
        namespaced,
        dialect,
        table: tableOf(kind),
        verbs: ["get", "list"],
        lifecycle,
        reader: {
          get: async (_caller, { name }) => (name === "storage" ? look() : undefined),
          async list(_caller, { labels, fields }) {
            const isAsked = labels.matches({}) && fields.every(({ field }) => field === "metadata.name");
            const matches = fields.every(({ operator, value }) => (operator === "=") === (value === "storage"));
            return { items: isAsked && matches ? [await look()] : [], resourceVersion: "" };
          },
          async *watch() {},
        },
        deprecationWarning: "v1 ComponentStatus is deprecated in v1.19+",
        openApi: { schemaName: openApiName(type), type },
      };
    });
}
