import { readRules } from "@slipway/cel";
import {
  type Budget,
  dns1123Subdomain,
  type FieldError,
  goQuote,
  type KubernetesObject,
  type MutableJsonObject,
} from "@slipway/objects";
import {
  applyDefaults,
  type StructuralSchema,
  validateEmbedded,
  validateKeywords,
  validateListTypes,
} from "@slipway/objects/schema";
import { embeddedMetadataErrors } from "../../generic/registry/metadata.ts";
import type { ObjectRules } from "../../generic/registry/own-lifecycle.ts";
import { type ScalePaths, scaleErrors } from "./scale.ts";

export interface CustomRulesOptions {
  /** Objects of any other kind are rejected. @default any kind is accepted */
  readonly kind?: string | undefined;
  readonly schema?: StructuralSchema | undefined;
  /** Whether there is a `/status`, so that the main endpoint does not write it. */
  readonly statusSubresource: boolean;
  /** The field paths for the `/scale` subresource. @default no scale subresource */
  readonly scale?: ScalePaths | undefined;
}

function withoutMember(object: KubernetesObject, name: string): KubernetesObject {
  if (!Object.hasOwn(object, name)) return object;
  const { [name]: _, ...rest } = object;
  return rest as KubernetesObject;
}

/** Returns `object` with the field `name` copied from `from`, or removed if `from` lacks it. */
function withMemberOf(object: KubernetesObject, name: string, from: KubernetesObject): KubernetesObject {
  const value = from[name];
  return value === undefined ? withoutMember(object, name) : { ...object, [name]: value };
}

/** kube-apiserver's rules for custom resources (apiextensions' customResourceStrategy). */
export function customRules({ kind, schema, statusSubresource, scale }: CustomRulesOptions): ObjectRules {
  // If the kind is wrong, only embedded resources and lists are still validated.
  const kindErrors = (object: KubernetesObject): FieldError[] =>
    kind === undefined || object.kind === kind
      ? []
      : [{ type: "FieldValueInvalid", field: "kind", value: object.kind, detail: `must be ${kind}` }];
  const ownErrors = (object: KubernetesObject, old?: KubernetesObject, budget?: Budget): FieldError[] => [
    ...(schema === undefined ? [] : validateKeywords(object, schema, "", { old, budget })),
    ...(scale === undefined ? [] : scaleErrors(object, scale, ["spec", "status"])),
  ];
  const orKind = (object: KubernetesObject, errors: () => FieldError[]): FieldError[] => {
    const foreign = kindErrors(object);
    return foreign.length > 0 ? foreign : errors();
  };
  const check = (object: KubernetesObject, old?: KubernetesObject, budget?: Budget): FieldError[] => [
    ...orKind(object, () => ownErrors(object, old, budget)),
    ...(schema === undefined ? [] : validateEmbedded(object, schema, "", embeddedMetadataErrors)),
  ];
  const status = schema?.properties.get("status");
  return {
    name: dns1123Subdomain,
    unconditionalUpdate: false,
    generation: "counted",
    defaultsBeforePreparing: true,
    prepareForCreate: (object) => (statusSubresource ? withoutMember(object, "status") : object),
    prepareForUpdate: (object, old) => (statusSubresource ? withMemberOf(object, "status", old) : object),
    isHeld: () => false,
    prepareForDeletion: (object) => object,
    applyDefaults: (object, budget) =>
      schema === undefined || kindErrors(object).length > 0
        ? object
        : (applyDefaults(object, schema, budget) as KubernetesObject),
    expressions: schema && readRules(schema),
    warnings: finalizerWarnings,
    validate: (object, budget) => [...check(object, undefined, budget), ...listTypeErrors(object, schema)],
    validateUpdate: (object, old, budget) => [...check(object, old, budget), ...newListTypeErrors(object, old, schema)],
    validateStatusUpdate: (object, old, budget) => [
      ...orKind(object, () => [
        // As in Kubernetes, the status is validated alone: other errors are ignored, and messages use relative paths.
        ...(status === undefined || object.status === undefined
          ? []
          : validateKeywords(object.status, status, "", { under: "status", old: old.status, budget })),
        ...(scale === undefined ? [] : scaleErrors(object, scale, ["status"])),
      ]),
      ...newListTypeErrors(object, old, schema),
    ],
  };
}

function listTypeErrors(object: KubernetesObject, schema: StructuralSchema | undefined): FieldError[] {
  return schema === undefined ? [] : validateListTypes(object, schema, "");
}

/** List type errors are not reported if the old object already had any. */
function newListTypeErrors(
  object: KubernetesObject,
  old: KubernetesObject,
  schema: StructuralSchema | undefined,
): FieldError[] {
  const errors = listTypeErrors(object, schema);
  return errors.length === 0 || listTypeErrors(old, schema).length > 0 ? [] : errors;
}

/** Warns about newly added finalizers without a domain, which could collide with others. */
function finalizerWarnings({ metadata }: KubernetesObject, old: KubernetesObject | undefined): readonly string[] {
  const known = new Set(["orphan", "foregroundDeletion", "kubernetes", ...(old?.metadata.finalizers ?? [])]);
  return (metadata.finalizers ?? [])
    .filter((finalizer) => !finalizer.includes("/") && !known.has(finalizer))
    .map((finalizer) => {
      const path = finalizer.includes(".") ? " including a path (/)" : "";
      return (
        `metadata.finalizers: ${goQuote(finalizer)}: prefer a domain-qualified finalizer name${path} to avoid accidental ` +
        "conflicts with other finalizer writers"
      );
    });
}

/** Derives the `/status` rules from `main`. Only the status is taken from the request. */
export function statusRules(main: ObjectRules): ObjectRules {
  return {
    ...main,
    validateUpdate: main.validateStatusUpdate,
    generation: main.generation === "none" ? "none" : "kept",
    prepareForUpdate: (object, old) => {
      const next: MutableJsonObject = { ...withMemberOf(old, "status", object) };
      // Only resourceVersion and managedFields come from the request; all other metadata stays as stored.
      const { resourceVersion, managedFields } = object.metadata;
      next.metadata = { ...old.metadata, resourceVersion, managedFields };
      return next as KubernetesObject;
    },
  };
}
