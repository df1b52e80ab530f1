import {
  byCodeUnit,
  formatApiVersion,
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type MutableJsonObject,
  setMember,
} from "@slipway/objects";
import { type Descriptions, openApiSchemas } from "@slipway/objects/kubernetes";
import { applyPatchType, type PublishedSchema, patchTypes, type ServedKind, type Subresource } from "../kinds/kind.ts";
import type { GroupVersion } from "./discovery.ts";
import { withEmbeddedProperties } from "./embedded-properties.ts";
import {
  apiVersionProperty,
  itemsDescription,
  kindProperty,
  listMetadataProperty,
  metadataProperty,
  metaRef,
  metaSchemas,
  scaleSchemaName,
  schemaRef,
} from "./meta-schemas.ts";
import {
  deleteCollectionParameters,
  deleteParameters,
  force,
  getParameters,
  listParameters,
  nameParameter,
  namespaceParameter,
  pretty,
  writeParameters,
} from "./operation-parameters.ts";

export interface OpenApiInfo {
  readonly title: string;
  readonly version: string;
}

const bodyTypes: readonly string[] = ["application/json", "application/yaml"];
const KIND_MARK = "x-kubernetes-group-version-kind";

/**
 * Builds the self-contained OpenAPI v3 document for one group version, ignoring resources from others.
 *
 * Paths have one operation per verb. The GVK extension of each kind and list appears on exactly one schema; any that
 * the resources' own schemas carry are dropped. Schemas and paths are sorted.
 */
export function openApiV3Document(
  groupVersion: GroupVersion,
  resources: readonly ServedKind[],
  info: OpenApiInfo,
  descriptions?: Descriptions,
): JsonObject {
  const { group, version } = groupVersion;
  const served = resources.filter((resource) => resource.group === group && resource.version === version);
  return {
    openapi: "3.0.0",
    info: { title: info.title, version: info.version },
    paths: sorted(served.flatMap(pathsOf)),
    components: {
      schemas: sorted([
        ...new Map([
          ...kubernetesSchemas(served, descriptions),
          ...metaSchemas(groupVersion, { scale: served.some(hasScale), descriptions }),
          ...schemasOf(served),
        ]),
      ]),
    },
  };
}

function hasScale({ subresources = [] }: ServedKind): boolean {
  return subresources.some(({ name }) => name === "scale");
}

/** Answer of `GET /openapi/v3`: where the document of each group version is. A new document has a new `hash`. */
export function openApiV3Index(documents: readonly { readonly path: string; readonly hash: string }[]): JsonObject {
  const paths = documents.map(({ path, hash }) => {
    return [path, { serverRelativeURL: `/openapi/v3/${path}?hash=${encodeURIComponent(hash)}` }] as const;
  });
  return { paths: sorted(paths) };
}

/**
 * Returns the distinct unresolved references in `document`. Even one makes kubectl reject the whole group. The
 * traversal is iterative.
 */
export function danglingReferences(document: JsonObject): string[] {
  const schemas = memberAt(document, ["components", "schemas"]);
  const known = isJsonObject(schemas) ? schemas : {};
  const dangling = new Set<string>();
  const left: JsonValue[] = [document];
  for (let value = left.pop(); value !== undefined; value = left.pop()) {
    if (typeof value !== "object" || value === null) continue;
    const reference = isJsonArray(value) ? undefined : getMember(value, "$ref");
    if (typeof reference === "string") {
      const name = /^#\/components\/schemas\/(.*)$/.exec(reference)?.[1];
      if (name === undefined || getMember(known, name) === undefined) dangling.add(reference);
    }
    for (const member of Object.values(value)) if (member !== undefined) left.push(member);
  }
  return [...dangling].sort(byCodeUnit);
}

function memberAt(value: JsonObject, path: readonly string[]): JsonValue | undefined {
  let found: JsonValue | undefined = value;
  for (const name of path) found = isJsonObject(found) ? getMember(found, name) : undefined;
  return found;
}

function sorted(members: readonly (readonly [string, JsonValue])[]): JsonObject {
  const object: MutableJsonObject = {};
  for (const [name, value] of members.toSorted(([a], [b]) => byCodeUnit(a, b))) {
    setMember(object, name, value);
  }
  return object;
}

/** `apis/GROUP/VERSION`, or `api/VERSION` in the core group. */
function apiPath({ group, version }: GroupVersion): string {
  return `${group === "" ? "api" : "apis"}/${formatApiVersion(group, version)}`;
}

/** Returns the schemas of built-in kinds and their lists, plus all schemas they reference. */
function kubernetesSchemas(
  kinds: readonly ServedKind[],
  descriptions: Descriptions | undefined,
): ReadonlyMap<string, JsonObject> {
  const types = kinds.flatMap(({ openApi }) => ("type" in openApi ? [openApi.type, `${openApi.type}List`] : []));
  return openApiSchemas(types, descriptions);
}

function schemasOf(resources: readonly ServedKind[]): [string, JsonObject][] {
  const marked = new Set<string>();
  const schemas = new Map<string, JsonObject>();
  for (const resource of resources) {
    if ("type" in resource.openApi) continue;
    const { definitions = {}, schemaName } = resource.openApi;
    for (const [name, schema] of Object.entries(definitions)) schemas.set(name, withoutMark(schema));
    const { kind } = resource.names;
    const list = listKind(resource);
    const selectable = selectableFieldsOf(resource);
    schemas.set(schemaName, { ...kindSchema(resource.openApi), ...markOnce(resource, kind, marked), ...selectable });
    schemas.set(`${schemaName}List`, { ...listSchema(resource), ...markOnce(resource, list, marked), ...selectable });
  }
  return [...schemas];
}

function listKind({ names }: ServedKind): string {
  return names.listKind ?? `${names.kind}List`;
}

/** Returns a kind's GVK extension only the first time, because clients reject a document with duplicates. */
function markOnce({ group, version }: GroupVersion, kind: string, marked: Set<string>): JsonObject {
  if (marked.has(kind)) return {};
  marked.add(kind);
  return { [KIND_MARK]: [{ group, kind, version }] };
}

function selectableFieldsOf({ dialect, selectableFields = [] }: ServedKind): JsonObject {
  if (!dialect.published.namesSelectableFields || selectableFields.length === 0) return {};
  return { "x-kubernetes-selectable-fields": selectableFields.map((fieldPath) => ({ fieldPath })) };
}

function withoutMark(schema: JsonObject): JsonObject {
  const { [KIND_MARK]: _, ...rest } = schema;
  return rest;
}

function kindSchema(published: PublishedSchema): JsonObject {
  const schema = withEmbeddedProperties(withoutMark(published.schema));
  const properties = getMember(schema, "properties");
  return {
    ...schema,
    type: "object",
    properties: {
      ...(isJsonObject(properties) ? properties : {}),
      apiVersion: apiVersionProperty,
      kind: kindProperty,
      metadata: metadataProperty,
    },
  };
}

function listSchema({ names, openApi }: ServedKind): JsonObject {
  return {
    description: `${names.listKind ?? `${names.kind}List`} is a list of ${names.kind}`,
    type: "object",
    required: ["items"],
    properties: {
      apiVersion: apiVersionProperty,
      items: { description: itemsDescription(names.plural), type: "array", items: schemaRef(openApi.schemaName) },
      kind: kindProperty,
      metadata: listMetadataProperty,
    },
  };
}

function pathsOf(resource: ServedKind): [string, JsonObject][] {
  const base = `/${apiPath(resource)}`;
  const { plural } = resource.names;
  const collection = resource.namespaced ? `${base}/namespaces/{namespace}/${plural}` : `${base}/${plural}`;
  const operations = new Operations(resource);
  const paths: [string, JsonObject][] = [
    [collection, operations.collection()],
    [`${collection}/{name}`, operations.item()],
  ];
  if (resource.namespaced) paths.push([`${base}/${plural}`, operations.allNamespaces()]);
  for (const subresource of resource.subresources ?? []) {
    paths.push([`${collection}/{name}/${subresource.name}`, operations.subresource(subresource)]);
  }
  return paths.filter(([, path]) => Object.keys(path).some((member) => member !== "parameters"));
}

interface OperationParts {
  /** Start of the operation's id: `list`, `create`. */
  readonly idVerb: string;
  readonly action: string;
  readonly description: string;
  readonly parameters: readonly JsonObject[];
  readonly body?: JsonObject | undefined;
  /** HTTP status and schema of each answer. */
  readonly responses: Readonly<Record<number, JsonObject>>;
}

/** Builds the operations for the verbs that a resource supports. */
class Operations {
  readonly #resource: ServedKind;
  readonly #patchTypes: readonly string[];
  readonly #object: JsonObject;
  readonly #list: JsonObject;

  constructor(resource: ServedKind) {
    this.#resource = resource;
    this.#patchTypes = patchTypes(resource);
    this.#object = schemaRef(resource.openApi.schemaName);
    this.#list = schemaRef(`${resource.openApi.schemaName}List`);
  }

  collection(): JsonObject {
    const { names, namespaced, verbs } = this.#resource;
    const scope = namespaced ? "Namespaced" : "";
    return {
      ...(!verbs.includes("list") ? {} : { get: this.#listing(`${scope}${names.kind}`) }),
      ...(!verbs.includes("create") ? {} : { post: this.#creation(`${scope}${names.kind}`) }),
      ...(!verbs.includes("deletecollection")
        ? {}
        : { delete: this.#collectionDeletion(`Collection${scope}${names.kind}`) }),
      parameters: [...(namespaced ? [namespaceParameter] : []), pretty],
    };
  }

  allNamespaces(): JsonObject {
    const { names, verbs } = this.#resource;
    return {
      ...(!verbs.includes("list") ? {} : { get: this.#listing(`${names.kind}ForAllNamespaces`) }),
      parameters: [pretty],
    };
  }

  item(): JsonObject {
    const { names, namespaced, verbs } = this.#resource;
    const subject = `${namespaced ? "Namespaced" : ""}${names.kind}`;
    return {
      get: this.#reading(subject),
      ...(!verbs.includes("update") ? {} : { put: this.#replacement(subject), patch: this.#patch(subject) }),
      ...(!verbs.includes("delete") ? {} : { delete: this.#deletion(subject) }),
      parameters: this.#itemParameters(),
    };
  }

  subresource({ name, verbs, form = this.#resource }: Subresource): JsonObject {
    const { names, namespaced } = this.#resource;
    const subject = `${namespaced ? "Namespaced" : ""}${names.kind}${capitalized(name)}`;
    const body = form === this.#resource ? this.#object : schemaRef(scaleSchemaName);
    const part = ` ${name} of`;
    return {
      ...(verbs.includes("get") ? { get: this.#reading(subject, part, body) } : {}),
      ...(verbs.includes("update") ? { put: this.#replacement(subject, part, body) } : {}),
      ...(verbs.includes("patch") ? { patch: this.#patch(subject, part, body) } : {}),
      parameters: this.#itemParameters(),
    };
  }

  #itemParameters(): JsonObject[] {
    const { names, namespaced } = this.#resource;
    return [nameParameter(names.kind), ...(namespaced ? [namespaceParameter] : []), pretty];
  }

  #listing(subject: string): JsonObject {
    const { names, verbs } = this.#resource;
    return this.#operation(subject, {
      idVerb: "list",
      action: "list",
      description: `${this.#resource.dialect.published.listing} objects of kind ${names.kind}`,
      parameters: listParameters(verbs.includes("watch")),
      responses: { 200: this.#list },
    });
  }

  #creation(subject: string): JsonObject {
    return this.#operation(subject, {
      idVerb: "create",
      action: "post",
      description: `create ${withArticle(this.#resource.names.kind)}`,
      parameters: writeParameters,
      body: bodyOf(this.#object, bodyTypes),
      responses: { 200: this.#object, 201: this.#object, 202: this.#object },
    });
  }

  #collectionDeletion(subject: string): JsonObject {
    return this.#operation(subject, {
      idVerb: "delete",
      action: "deletecollection",
      description: `delete collection of ${this.#resource.names.kind}`,
      parameters: deleteCollectionParameters(),
      body: { content: contentOf(metaRef("DeleteOptions"), bodyTypes) },
      responses: { 200: metaRef("Status") },
    });
  }

  #reading(subject: string, part = "", body = this.#object): JsonObject {
    return this.#operation(subject, {
      idVerb: "read",
      action: "get",
      description: `read${part} the specified ${this.#resource.names.kind}`,
      parameters: getParameters,
      responses: { 200: body },
    });
  }

  #deletion(subject: string): JsonObject {
    return this.#operation(subject, {
      idVerb: "delete",
      action: "delete",
      description: `delete ${withArticle(this.#resource.names.kind)}`,
      parameters: deleteParameters,
      body: { content: contentOf(metaRef("DeleteOptions"), bodyTypes) },
      responses: { 200: metaRef("Status"), 202: metaRef("Status") },
    });
  }

  #replacement(subject: string, part = "", object = this.#object): JsonObject {
    return this.#operation(subject, {
      idVerb: "replace",
      action: "put",
      description: `replace${part} the specified ${this.#resource.names.kind}`,
      parameters: writeParameters,
      body: bodyOf(object, bodyTypes),
      responses: { 200: object, 201: object },
    });
  }

  #patch(subject: string, part = "", object = this.#object): JsonObject {
    return this.#operation(subject, {
      idVerb: "patch",
      action: "patch",
      description: `partially update${part} the specified ${this.#resource.names.kind}`,
      parameters: this.#patchTypes.includes(applyPatchType) ? [...writeParameters, force] : writeParameters,
      body: bodyOf(metaRef("Patch"), this.#patchTypes),
      responses: { 200: object, 201: object },
    });
  }

  #operation(subject: string, parts: OperationParts): JsonObject {
    const { group, names, version } = this.#resource;
    const groupWords = (group === "" ? "core" : group).split(/[^A-Za-z0-9]+/).map(capitalized);
    const tag = groupWords.join("");
    return {
      tags: [`${tag.charAt(0).toLowerCase()}${tag.slice(1)}_${version}`],
      description: parts.description,
      operationId: `${parts.idVerb}${tag}${capitalized(version)}${subject}`,
      parameters: parts.parameters,
      ...(parts.body === undefined ? {} : { requestBody: parts.body }),
      responses: responsesOf(parts.responses),
      "x-kubernetes-action": parts.action,
      [KIND_MARK]: { group, version, kind: names.kind },
    };
  }
}

/** Picks the article from the spelling, as Kubernetes does: `a Widget`, `an Image`, `Redis`. */
function withArticle(kind: string): string {
  if (kind.endsWith("s") && !kind.endsWith("ss")) return kind;
  return `${/^[AEIOU]/i.test(kind) ? "an" : "a"} ${kind}`;
}

function capitalized(word: string): string {
  return word.charAt(0).toUpperCase() + word.slice(1);
}

function contentOf(schema: JsonObject, types: readonly string[]): JsonObject {
  return Object.fromEntries(types.map((type) => [type, { schema }]));
}

function bodyOf(schema: JsonObject, types: readonly string[]): JsonObject {
  return { content: contentOf(schema, types), required: true };
}

const statusTexts: Readonly<Record<string, string>> = { 200: "OK", 201: "Created", 202: "Accepted" };

function responsesOf(schemas: Readonly<Record<number, JsonObject>>): JsonObject {
  const answers = Object.entries(schemas).map(([code, schema]) => [
    code,
    { description: statusTexts[code] ?? code, content: contentOf(schema, bodyTypes) },
  ]);
  return { ...Object.fromEntries(answers), 401: { description: "Unauthorized" } };
}
