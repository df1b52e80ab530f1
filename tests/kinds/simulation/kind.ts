/** The definitions of the simulated kind App, and of the Vault that it nests. */
import { kindDefinitionKind } from "@slipway/kinds/controller";
import type { JsonObject } from "@slipway/objects";
import { kinds as builtIn, type Live } from "../support/live.ts";
import { defaultPort } from "./children.ts";

export const kinds = {
  ...builtIn,
  app: { group: "acme.example", version: "v1", kind: "App" },
  vault: { group: "acme.example", version: "v1", kind: "Vault" },
  account: { group: "", version: "v1", kind: "ServiceAccount" },
  definition: kindDefinitionKind,
  quota: { group: "", version: "v1", kind: "ResourceQuota" },
};

/** The objects that `modules/` build to, each definition last. `load.ts` fills them in. */
declare const BUILT_MODULES: Record<"first" | "renamed" | "vault", readonly Live[]>;

const { first, renamed, vault } = BUILT_MODULES;
const builtDefinition = (isRenamed: unknown) => (isRenamed ? renamed : first).at(-1) as Live;
export const roles = [first, vault].flatMap((objects) => objects.slice(0, -1));
const builtVault = vault.at(-1) as Live;

/** What the platform team has published. */
export interface Publication {
  readonly config: object;
  readonly hold: readonly string[];
  readonly minReadySeconds: number;
  /** Both kinds have them. */
  readonly stages?: readonly JsonObject[];
  /** Whether the kind is at v2, where `replicas` is called `size`. */
  readonly isRenamed: boolean;
  /** Whether the field `port` has been added, which takes no new version. */
  readonly hasPort: boolean;
  /** Whether the Vault has the field `tier`, and the App sets it. */
  readonly hasTier?: true;
  readonly hasHooks?: true;
  readonly hasAction?: true;
  /** The only field of the status of an App. @default it has none */
  readonly statusField?: string;
  /** Whether App may not create a Vault, so that the two kinds are not linked. */
  readonly isAlone?: true;
}

export const progressDeadlineSeconds = 30;
export const maxWave = 2;

export function definitionOf({
  config: given,
  isRenamed,
  hasPort,
  hasTier,
  hasHooks,
  hasAction,
  isAlone,
  statusField,
  ...settings
}: Publication): Live {
  const built = builtDefinition(isRenamed);
  const config = {
    ...given,
    isRenamed,
    hasPort,
    ...(hasTier && { hasTier }),
    ...(hasHooks && { hasHooks }),
    ...(hasAction && { hasAction }),
    ...(statusField && { statusField }),
  };
  const status = statusField && { type: "object", properties: { [statusField]: { type: "string" } } };
  const schema = { ...built.spec.schema, spec: specSchemaOf(config), ...(status && { status }) };
  const rollout = { ...settings, maxWave, progressDeadlineSeconds };
  return {
    ...built,
    spec: {
      ...built.spec,
      config,
      schema,
      rollout,
      ...(isAlone && { creates: built.spec.creates.filter((name: string) => name !== builtVault.metadata.name) }),
      ...(hasHooks && { format: 3 }),
      ...(hasAction && { format: 4 }),
      ...(settings.stages && { format: 4 }),
    },
  } as Live;
}

export function vaultDefinitionOf({ hasTier, stages }: Publication): Live {
  const config = { isVault: true, ...(hasTier && { hasTier }) };
  const schema = { ...builtVault.spec.schema, spec: specSchemaOf(config) };
  return {
    ...builtVault,
    spec: { ...builtVault.spec, config, schema, ...(stages && { format: 4, rollout: { stages } }) },
  };
}

export function specSchemaOf({ isVault, isRenamed, hasPort, hasTier, isRouted }: JsonObject): JsonObject {
  if (isRouted) return { type: "object", properties: { host: { type: "string" } } };
  const { spec } = (isVault ? builtVault : builtDefinition(isRenamed)).spec.schema;
  if (isVault && hasTier) return { ...spec, properties: { ...spec.properties, tier: { type: "string" } } };
  const port = { type: "integer", default: defaultPort };
  return hasPort ? { ...spec, properties: { ...spec.properties, port } } : spec;
}

/** The roles and the definition of a kind whose only child has a unique host name. */
export function objectsOfRouted(kind: string): Live[] {
  const text = JSON.stringify(vault).replaceAll("Vault", kind).replaceAll("vault", kind.toLowerCase());
  const objects: Live[] = JSON.parse(text.replace(/statefulsets(\.apps)?/g, "services").replace('["apps"]', '[""]'));
  const config = { isRouted: true };
  Object.assign(objects.at(-1)?.spec ?? {}, {
    format: 4,
    hasUniqueValues: true,
    config,
    schema: { spec: specSchemaOf(config) },
  });
  return objects;
}
