import {
  builtInScope,
  dns1035Label,
  dns1123Label,
  dns1123Subdomain,
  findJsonProblem,
  formatReference,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  labelValue,
  maskSecretKey,
  parseApiVersion,
  qualifiedName,
} from "@slipway/objects/compose";
import { hooksOf } from "./helm-hooks.ts";
import { describeMaker, type Maker } from "./maker.ts";
import { type CheckCode, type Checks, type SynthProblem, severityOf } from "./problem.ts";
import type { SynthDocument } from "./render.ts";

interface Identity {
  readonly apiVersion: JsonValue | undefined;
  readonly kind: string;
  readonly name: JsonValue | undefined;
  readonly namespace: JsonValue | undefined;
}

/** The data kept per object to detect duplicates. */
interface Claim extends Maker, Identity {
  /** The file that it goes into, in lower case. */
  readonly output: string;
}

/** The claims for one group and kind, by namespace and name. An array means that there are duplicates. */
type Claims = Map<string, Map<string, Claim | Claim[]>>;

interface ObjectParts extends Maker, Identity {
  readonly object: JsonObject;
  readonly metadata: JsonObject;
  readonly facts: KindFacts;
}

/** Finds anything in a program's output that would be lost, or rejected by a cluster. */
export class ProblemSearch {
  readonly #checks: Checks | undefined;
  readonly #problems: SynthProblem[] = [];
  readonly #outputs = new Map<string, string[]>();
  readonly #kinds = new Map<string, Map<string, KindFacts>>();
  /** By group and kind. */
  readonly #claims = new Map<string, Claims>();
  readonly #duplicates: Claim[][] = [];
  #output = "";
  /** Label and annotation keys already found valid. The same few appear on many objects. */
  readonly #goodKeys = new Set<string>();

  constructor(checks: Checks | undefined) {
    this.#checks = checks;
  }

  /** A file that is to be written: the documents that follow go into it. */
  addOutput(name: string): void {
    const key = name.toLowerCase();
    this.#output = key;
    const names = this.#outputs.get(key);
    if (names === undefined) this.#outputs.set(key, [name]);
    else names.push(name);
  }

  /** @param isInDoubt Whether the document may contain non-JSON values. If omitted, it is scanned for them. */
  addDocument(document: SynthDocument, isInDoubt?: boolean): void {
    const parts = this.#partsOf(document);
    if (parts === undefined) return;
    // Hooks for different events may share a name, with each other and with an ordinary object.
    const hooks = parts.metadata.annotations === undefined ? [] : hooksOf(parts.object);
    if (hooks.length === 0) this.#claim(parts);
    this.#checkName(parts);
    this.#checkMap(parts, "labels", "INVALID_LABEL");
    this.#checkMap(parts, "annotations", "INVALID_ANNOTATION");
    if (parts.facts.holdsData) this.#checkData(parts);
    if (isInDoubt ?? !isClean(parts.object)) this.#checkValues(parts);
    if (hooks.length > 0) this.#addHook(parts, hooks);
  }

  #partsOf({ value, path, construct }: SynthDocument): ObjectParts | undefined {
    const object = value as JsonValue | undefined;
    if (object === undefined || !isJsonObject(object)) return undefined;
    const { apiVersion, kind } = object;
    const metadata = object.metadata !== undefined && isJsonObject(object.metadata) ? object.metadata : {};
    const { name, namespace } = metadata;
    const facts = this.#factsOf(textOf(apiVersion), textOf(kind));
    return { object, metadata, facts, apiVersion, kind: textOf(kind), name, namespace, path, construct };
  }

  #factsOf(apiVersion: string, kind: string): KindFacts {
    return getOrAdd(
      getOrAdd(this.#kinds, apiVersion, () => new Map<string, KindFacts>()),
      kind,
      () => {
        const group = parseApiVersion(apiVersion).group;
        const claims: Claims = getOrAdd(this.#claims, `${group}/${kind}`, () => new Map());
        return factsOf(group, kind, claims);
      },
    );
  }

  /** Returns the problems of individual objects in order, followed by those involving several objects. */
  finish(): SynthProblem[] {
    for (const claims of this.#duplicates) this.#addDuplicate(claims);
    for (const names of this.#outputs.values()) if (names.length > 1) this.#addCollision(names);
    return this.#problems;
  }

  #add(code: CheckCode, problem: Pick<SynthProblem, "path" | "object" | "field" | "message">): void {
    const severity = severityOf(code, this.#checks);
    if (severity !== "ignore") this.#problems.push({ code, severity, ...problem });
  }

  #addAt(code: CheckCode, parts: ObjectParts, field: string, fact: string): void {
    const object = describe(parts);
    const where = field === "" ? "" : ` ${field}:`;
    const { path } = parts;
    this.#add(code, { path, object, field, message: `${object} (${describeMaker(parts)}):${where} ${fact}` });
  }

  #claim({ facts, apiVersion, kind, name, namespace, path, construct }: ObjectParts): void {
    if (typeof name !== "string" || kind === "") return;
    // Without a namespace an object usually goes to "default".
    const scope = typeof namespace !== "string" || facts.isClusterWide ? "default" : namespace;
    const claims = getOrAdd(facts.claims, scope, () => new Map<string, Claim | Claim[]>());
    const claim = { apiVersion, kind, name, namespace, path, construct, output: this.#output };
    const earlier = claims.get(name);
    if (earlier === undefined) claims.set(name, claim);
    else if (Array.isArray(earlier)) earlier.push(claim);
    else {
      const all = [earlier, claim];
      claims.set(name, all);
      this.#duplicates.push(all);
    }
  }

  #addDuplicate(claims: readonly Claim[]): void {
    const [first] = claims as readonly [Claim];
    const hasVersions = claims.some(({ apiVersion }) => apiVersion !== first.apiVersion);
    const makers = claims.map((claim) => {
      const maker = describeMaker(claim);
      return hasVersions ? `${maker} as ${String(claim.apiVersion)}` : maker;
    });
    const object = describe(first);
    const rendered = `${object} is rendered by ${joinWords(makers)}`;
    const severity = severityOf("DUPLICATE_OBJECT", this.#checks);
    if (!areCertainlyOne(claims)) {
      const fact =
        'one without a namespace and one in "default", so they collide unless you apply them with another default namespace.';
      const message = `${rendered}, ${fact} Set the namespace on both.`;
      if (severity === "ignore") return;
      this.#problems.push({
        code: "DUPLICATE_OBJECT",
        severity: "warning",
        path: first.path,
        object,
        field: "",
        message,
      });
      return;
    }
    const message = `${rendered}: the last apply would silently overwrite the first. Give one of them another name.`;
    this.#add("DUPLICATE_OBJECT", { path: first.path, object, field: "", message });
    // A file name collision caused by the same duplicate is not reported separately.
    if (severity === "error" && claims.length === this.#outputs.get(first.output)?.length) {
      if (claims.every(({ output }) => output === first.output)) this.#outputs.delete(first.output);
    }
  }

  #addCollision(names: readonly string[]): void {
    const different = [...new Set(names)];
    const fact =
      different.length === 1
        ? `${names.length} outputs have this name and would overwrite each other.`
        : `${joinWords(different)} would overwrite each other on a case-insensitive file system.`;
    const remedy = "Rename the charts or objects, or choose another YamlOutputType.";
    this.#add("OUTPUT_COLLISION", { path: "", object: "", field: "", message: `${names[0]}: ${fact} ${remedy}` });
  }

  #checkName(parts: ObjectParts): void {
    const { name } = parts;
    if (name === undefined || name === null) {
      if (typeof parts.metadata.generateName === "string" || isList(parts)) return;
      this.#addAt("MISSING_NAME", parts, "metadata.name", "it is required.");
    } else if (typeof name !== "string") {
      this.#addAt("INVALID_NAME", parts, "metadata.name", `it is a ${typeof name}. Use a string.`);
    } else {
      const [problem] = parts.facts.nameRule(name);
      if (problem !== undefined) this.#addAt("INVALID_NAME", parts, "metadata.name", `"${name}": ${problem}.`);
    }
  }

  #checkMap(parts: ObjectParts, member: "labels" | "annotations", code: CheckCode): void {
    const map = parts.metadata[member];
    if (!isJsonObject(map)) return;
    for (const key of Object.keys(map)) {
      const value = map[key];
      const keyProblem = this.#keyProblem(key);
      if (keyProblem !== undefined) this.#addAt(code, parts, memberField(member, key), `${keyProblem}.`);
      if (typeof value !== "string") {
        this.#addAt(code, parts, memberField(member, key), `it is a ${typeName(value)}. Use a string.`);
      } else if (member === "labels") {
        const [problem] = labelValue(value);
        if (problem !== undefined) this.#addAt(code, parts, memberField(member, key), `"${value}": ${problem}.`);
      }
    }
  }

  #keyProblem(key: string): string | undefined {
    if (this.#goodKeys.has(key)) return undefined;
    const [problem] = qualifiedName(key);
    if (problem === undefined) this.#goodKeys.add(key);
    return problem;
  }

  /** Checks the data of a ConfigMap or Secret. Values are never printed, because they may be secret. */
  #checkData(parts: ObjectParts): void {
    for (const member of ["data", "stringData", "binaryData"] as const) {
      const map = parts.object[member];
      if (!isJsonObject(map)) continue;
      for (const [key, value] of Object.entries(map)) {
        if (value === undefined || value === null) continue; // an object may come as the program gave it
        const field = dataField(parts, member, key);
        const problem = dataKeyProblem(key);
        if (problem !== undefined) this.#addAt("INVALID_DATA_KEY", parts, field, problem);
        if (typeof value !== "string") {
          this.#addAt("INVALID_VALUE", parts, field, `it is a ${typeName(value)}. Use a string.`);
        } else if (isBase64Member(parts.kind, member) && !isBase64(value)) {
          this.#addAt("INVALID_VALUE", parts, field, "it is not valid base64. Encode it, or use stringData.");
        }
      }
    }
  }

  #checkValues(parts: ObjectParts): void {
    const problem = findJsonProblem(parts.object) ?? findUnsafeInteger(parts.object, "");
    if (problem === undefined) return;
    this.#addAt("INVALID_VALUE", parts, problem.path, `${problem.fact}.`);
  }

  #addHook(parts: ObjectParts, hooks: readonly string[]): void {
    const fact = `it is a Helm hook (${hooks.join(", ")}) and is written like any other object. slipway apply treats it as a hook, but kubectl apply creates it at once.`;
    this.#addAt("CHART_HOOK", parts, 'metadata.annotations["helm.sh/hook"]', fact);
  }
}

/** kubectl applies a List's items; the List itself has no name. */
function isList({ kind, object }: ObjectParts): boolean {
  return kind.endsWith("List") && Array.isArray(object.items);
}

function memberField(member: string, key: string): string {
  return `metadata.${member}[${JSON.stringify(key)}]`;
}

function dataField({ kind }: Identity, member: string, key: string): string {
  return `${member}[${JSON.stringify(kind === "Secret" ? maskSecretKey(key) : key)}]`;
}

function textOf(value: unknown): string {
  return typeof value === "string" ? value : "";
}

function describe({ kind, name, namespace }: Identity): string {
  const reference = { kind, namespace: textOf(namespace), name: textOf(name) };
  return reference.name === "" ? kind : formatReference(reference);
}

/** Whether the objects are duplicates regardless of kubectl's default namespace. */
function areCertainlyOne(claims: readonly Claim[]): boolean {
  const isNamed = ({ namespace }: Claim): boolean => typeof namespace === "string";
  const [first] = claims as readonly [Claim];
  const { group } = parseApiVersion(textOf(first.apiVersion));
  const isClusterWide = builtInScope({ group, kind: first.kind }) === "Cluster";
  return isClusterWide || claims.every(isNamed) || !claims.some(isNamed);
}

function getOrAdd<Value>(map: Map<string, Value>, key: string, make: () => Value): Value {
  const known = map.get(key);
  if (known !== undefined) return known;
  const value = make();
  map.set(key, value);
  return value;
}

function joinWords(words: readonly string[]): string {
  return `${words.slice(0, -1).join(", ")} and ${words.at(-1)}`;
}

function typeName(value: unknown): string {
  if (value === null) return "null";
  return Array.isArray(value) ? "list" : typeof value === "object" ? "map" : typeof value;
}

type NameRule = (name: string) => readonly string[];

/** The kinds whose names are not DNS subdomains, by group and kind. */
const nameRules: Readonly<Record<string, NameRule>> = {
  "/Namespace": dns1123Label,
  "/Service": dns1035Label,
  "certificates.k8s.io/ClusterTrustBundle": pathSegment,
  "rbac.authorization.k8s.io/ClusterRole": pathSegment,
  "rbac.authorization.k8s.io/ClusterRoleBinding": pathSegment,
  "rbac.authorization.k8s.io/Role": pathSegment,
  "rbac.authorization.k8s.io/RoleBinding": pathSegment,
};

/** What is the same for all objects of a kind. */
interface KindFacts {
  readonly claims: Claims;
  readonly isClusterWide: boolean;
  /** It is a ConfigMap or a Secret. */
  readonly holdsData: boolean;
  readonly nameRule: NameRule;
}

function factsOf(group: string, kind: string, claims: Claims): KindFacts {
  const groupKind = `${group}/${kind}`;
  return {
    claims,
    isClusterWide: builtInScope({ group, kind }) === "Cluster",
    holdsData: groupKind === "/ConfigMap" || groupKind === "/Secret",
    nameRule: nameRules[groupKind] ?? dns1123Subdomain,
  };
}

/** @see k8s.io/apimachinery/pkg/api/validation/path: what may be one step of a URL */
function pathSegment(name: string): readonly string[] {
  if (name === "." || name === "..") return [`may not be '${name}'`];
  const found = ["/", "%"].find((character) => name.includes(character));
  return found === undefined ? [] : [`may not contain '${found}'`];
}

/** @see k8s.io/apimachinery/pkg/util/validation: IsConfigMapKey */
function dataKeyProblem(key: string): string | undefined {
  if (key.length > 253) return `the key has ${key.length} characters, 253 are allowed.`;
  if (!/^[-._a-zA-Z0-9]+$/.test(key)) return "a key may have letters, digits, '-', '_' and '.' only.";
  if (key === ".") return "a key may not be '.'.";
  return key.startsWith("..") ? "a key may not begin with '..'." : undefined;
}

function isBase64Member(kind: string, member: string): boolean {
  return kind === "Secret" ? member === "data" : member === "binaryData";
}

/** Go's decoder skips ends of lines. */
function isBase64(text: string): boolean {
  const kept = text.replace(/[\r\n]/g, "");
  return kept.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(kept);
}

/** A fast check that nothing in `value` needs closer inspection. Most objects need no further work. */
function isClean(value: unknown): boolean {
  switch (typeof value) {
    case "string":
      return value.isWellFormed();
    case "number":
      return Number.isSafeInteger(value) || (Number.isFinite(value) && !Number.isInteger(value));
    case "boolean":
    case "bigint":
      return true;
    case "object":
      if (value === null) return true;
      if (Array.isArray(value)) return areClean(value);
      for (const name in value) if (!isClean((value as Readonly<Record<string, unknown>>)[name])) return false;
      return true;
    default:
      return false;
  }
}

/** By index: a hole is `undefined`, which is not clean. */
function areClean(list: readonly unknown[]): boolean {
  for (let index = 0; index < list.length; index += 1) if (!isClean(list[index])) return false;
  return true;
}

function findUnsafeInteger(value: unknown, path: string): { readonly path: string; readonly fact: string } | undefined {
  if (typeof value === "number") {
    if (!Number.isInteger(value) || Number.isSafeInteger(value)) return undefined;
    return { path, fact: `${value} is beyond 2^53, so it may not be the number that was meant. Use a bigint` };
  }
  if (typeof value !== "object" || value === null) return undefined;
  for (const [name, member] of Object.entries(value)) {
    const step = Array.isArray(value) ? `[${name}]` : path === "" ? name : `.${name}`;
    const problem = findUnsafeInteger(member, `${path}${step}`);
    if (problem !== undefined) return problem;
  }
  return undefined;
}
