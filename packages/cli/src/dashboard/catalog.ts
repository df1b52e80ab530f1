/** The kinds that a platform offers, as far as the user may know them. */
import { text as readText } from "node:stream/consumers";
import type { Transport } from "@slipway/deploy/client";
import { kindDefinitionKind } from "@slipway/kinds/definitions";
import {
  type ApiResource,
  ApiStatusError,
  type GroupVersionKind,
  isJsonArray,
  type JsonObject,
  type KubeClient,
  type KubernetesObject,
  objectAt,
  objectsAt,
  textAt,
  textsAt,
  valueAt,
} from "@slipway/objects";
import { kubernetesKinds } from "@slipway/objects/kubernetes";

const applicationGroup = "apps.cozystack.io";
const applicationDefinitionKind = { group: "cozystack.io", version: "v1alpha1", kind: "ApplicationDefinition" };

/** Each entry is a `Kind` of `packages/dashboard/src/catalog/kind.ts`. */
export async function readCatalog(
  client: KubeClient,
  transport: Transport,
  signal: AbortSignal,
): Promise<{ readonly kinds: readonly object[] }> {
  const served = await client.kinds({ signal });
  /** `undefined` if the user may not read them. */
  async function definitionsOf(kind: GroupVersionKind): Promise<readonly KubernetesObject[] | undefined> {
    if (!served.some((each) => each.group === kind.group && each.kind === kind.kind)) return [];
    try {
      return (await client.list(kind, { signal })).items;
    } catch (error) {
      if (ApiStatusError.isApiStatusError(error) && error.status.code === 403) return undefined;
      throw error;
    }
  }
  const [modules, applications] = await Promise.all([kindDefinitionKind, applicationDefinitionKind].map(definitionsOf));
  const documents = new Map<string, Promise<JsonObject[]>>();
  const builtIn = new Set(kubernetesKinds().map(({ group }) => group));

  async function entryOf(resource: ApiResource): Promise<object | undefined> {
    const { group, version, kind, namespaced } = resource;
    const isApplication = group === applicationGroup;
    const names = { group, version, kind, plural: resource.resource, isClusterScoped: !namespaced, title: kind };
    const definitions = isApplication ? applications : modules;
    const definition = definitions?.find(({ spec }) =>
      isApplication
        ? textAt(spec, "application", "kind") === kind
        : textAt(spec, "group") === group && textAt(spec, "kind") === kind && textAt(spec, "version") === version,
    );
    if (definition !== undefined && !isApplication) return { ...names, ...fromModule(definition) };
    const described = definition && fromApplication(definition);
    if (described?.schema !== undefined) return { ...names, ...described };
    if (!isApplication && (definitions !== undefined || builtIn.has(group))) return undefined;

    // A KindDefinition holds code and settings that tenants may not read. The schemas that are served are public.
    const path = `/openapi/v3/apis/${group}/${version}`;
    if (!documents.has(path)) documents.set(path, readSchemas(path, transport, signal));
    const schema = (await documents.get(path))?.find((each) =>
      objectsAt(each, "x-kubernetes-group-version-kind").some((gvk) => gvk.kind === kind && gvk.group === group),
    );
    const status = objectAt(schema, "properties", "status", "properties");
    if (!isApplication && !["children", "reconciled", "revision"].every((name) => name in status)) return undefined;
    const description = textAt(schema, "description");
    return { ...names, description, ...described, schema: objectAt(schema, "properties", "spec") };
  }

  const entries = await Promise.all(served.filter(({ verbs }) => verbs.includes("list")).map(entryOf));
  return { kinds: entries.filter((entry) => entry !== undefined) };
}

function fromModule({ spec }: KubernetesObject): object {
  return {
    description: textAt(spec, "catalog", "description"),
    category: textAt(spec, "catalog", "category"),
    icon: textAt(spec, "catalog", "icon"),
    schema: objectAt(spec, "schema", "spec"),
    credentials: textsAt(spec, "credentials"),
  };
}

/** The schema is missing if the definition is broken; its last valid state is then still served. */
function fromApplication(definition: KubernetesObject): { readonly [name: string]: unknown } {
  const application = objectAt(definition, "spec", "application");
  const dashboard = objectAt(definition, "spec", "dashboard");
  const order = valueAt(dashboard, "keysOrder");
  const paths = isJsonArray(order) ? order.map((path) => textsAt({ path }, "path")) : [];
  const isRefused = objectsAt(definition, "status", "conditions").some(({ status }) => status === "False");
  return {
    title: textAt(dashboard, "singular") || textAt(application, "kind"),
    description: textAt(dashboard, "description"),
    category: textAt(dashboard, "category"),
    tags: textsAt(dashboard, "tags"),
    icon: textAt(dashboard, "icon"),
    isModule: dashboard.module === true,
    ...(textAt(dashboard, "name") !== "" && { fixedName: textAt(dashboard, "name") }),
    keysOrder: paths.filter(([first, second]) => first === "spec" && second !== undefined).map((path) => path.slice(1)),
    schema: isRefused ? undefined : parseObject(textAt(application, "openAPISchema")),
  };
}

async function readSchemas(path: string, transport: Transport, signal: AbortSignal): Promise<JsonObject[]> {
  const { body } = await transport.send({ method: "GET", path, headers: { accept: "application/json" }, signal });
  const schemas = objectAt(parseObject(await readText(body)), "components", "schemas");
  return Object.keys(schemas).map((name) => objectAt(schemas, name));
}

function parseObject(text: string): JsonObject | undefined {
  try {
    return objectAt({ parsed: JSON.parse(text) }, "parsed");
  } catch {
    return undefined;
  }
}
