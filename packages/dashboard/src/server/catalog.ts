/** The kinds that a platform offers, as far as the user may know them. */
import { kindDefinitionKind, nameRulesOf, readCatalogNote } from "@slipway/kinds/definitions";
import { readSpecNames } from "@slipway/kinds/renames";
import {
  type ApiResource,
  ApiStatusError,
  conditionOf,
  type GroupVersionKind,
  isJsonArray,
  type KubeClient,
  type KubernetesObject,
  objectAt,
  textAt,
  textsAt,
  valueAt,
} from "@slipway/objects";
import { kubernetesKinds } from "@slipway/objects/kubernetes";
import { applicationGroup, type FindSchema, parseObject } from "./served-schemas.ts";

const applicationDefinitionKind = { group: "cozystack.io", version: "v1alpha1", kind: "ApplicationDefinition" };

/** Each entry is a `Kind` of `packages/dashboard/src/catalog/kind.ts`. */
export async function readCatalog(
  client: KubeClient,
  findSchema: FindSchema,
  signal: AbortSignal,
): Promise<{ readonly kinds: readonly object[] }> {
  const served = await client.kinds({ signal });
  /** The definitions of one type; `undefined` if the user may not read them. */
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
  const builtIn = new Set(kubernetesKinds().map(({ group }) => group));

  async function entryOf(resource: ApiResource): Promise<object | undefined> {
    const { group, version, kind, namespaced } = resource;
    const isApplication = group === applicationGroup;
    const names = { group, version, kind, plural: resource.resource, isClusterScoped: !namespaced, title: kind };
    const definitions = isApplication ? applications : modules;
    const definition = definitions?.find(({ spec }) =>
      isApplication
        ? textAt(spec, "application", "kind") === kind
        : textAt(spec, "group") === group && textAt(spec, "kind") === kind,
    );
    // A kind is offered once: in the version of its definition if that is known and served, else in the preferred one.
    const versions = served.filter((each) => each.group === group && each.kind === kind).map((each) => each.version);
    const own = textAt(definition, "spec", "version");
    if (version !== (versions.includes(own) ? own : versions[0])) return undefined;
    const described = definition && (isApplication ? fromApplication(definition) : fromModule(definition));
    if (described?.schema !== undefined) return { ...names, ...described };
    const mayBeOffered =
      isApplication || definition !== undefined || (definitions === undefined && !builtIn.has(group));
    const schema = mayBeOffered ? await findSchema(resource) : undefined;
    if (schema === undefined) return undefined;
    const description = textAt(schema, "description");
    const { schema: spec, renamed } = readSpecNames(objectAt(schema, "properties", "spec"));
    const { columns: _, ...note } = readCatalogNote(schema) ?? {};
    return {
      ...names,
      description,
      ...note,
      ...described,
      schema: spec,
      ...(renamed.length > 0 && { renamed }),
    };
  }

  const entries = await Promise.all(served.filter(({ verbs }) => verbs.includes("list")).map(entryOf));
  return { kinds: entries.filter((entry) => entry !== undefined) };
}

/** The schema is missing if the definition may have been refused, or renames fields. The served one then counts. */
type Described = Readonly<Record<string, unknown>>;

function fromModule(definition: KubernetesObject): Described {
  const { spec } = definition;
  const isServedAsIs = conditionOf(definition, "Stalled")?.status !== "True" && valueAt(spec, "renamed") === undefined;
  return {
    description: textAt(spec, "catalog", "description"),
    category: textAt(spec, "catalog", "category"),
    icon: textAt(spec, "catalog", "icon"),
    schema: isServedAsIs ? objectAt(spec, "schema", "spec") : undefined,
    ...(isServedAsIs && { protectedBy: textAt(spec, "protectedBy") || undefined }),
    ...(isServedAsIs && nameRulesOf(objectAt(spec, "schema", "name"))),
    credentials: textsAt(spec, "credentials"),
  };
}

function fromApplication(definition: KubernetesObject): Described {
  const application = objectAt(definition, "spec", "application");
  const dashboard = objectAt(definition, "spec", "dashboard");
  const order = valueAt(dashboard, "keysOrder");
  const paths = isJsonArray(order) ? order.map((path) => textsAt({ path }, "path")) : [];
  const isRefused = conditionOf(definition, "Accepted")?.status === "False";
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
