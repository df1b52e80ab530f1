import {
  badRequest,
  type FieldError,
  invalid,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  type PropagationPolicy,
} from "@slipway/objects";
import { readTypedObject, TypedObjectError } from "../go/typed-object.ts";
import type { ServedKind } from "../kinds/kind.ts";
import type { DeleteHow } from "../kinds/objects.ts";
import { deleteObject, deleteObjects } from "../registry/write-object.ts";
import type { ApiResponse } from "../request/request.ts";
import { booleanParameter } from "../request/request-info.ts";
import { jsonResponse, listResponse, representObject } from "../serializer/answer.ts";
import { mediaType, readBody } from "../serializer/body.ts";
import { negotiate } from "../serializer/negotiate.ts";
import { decodeDeleteOptions } from "../serializer/read-body.ts";
import type { Call } from "./call.ts";
import { dryRunErrors, integerParameter, listRequest, managerOfAgent } from "./options.ts";

export async function deleteOne(call: Call): Promise<ApiResponse> {
  const { request, info, target, caller, host } = call;
  const representation = negotiate(request.headers, info.query);
  const { how, orphanDependents } = await readDeletion(call);
  const { done, object } = await deleteObject(caller, target, info, how);
  const isShown = !done || target.kind.returnsDeleted === true;
  if (!isShown) return jsonResponse(200, deletedStatus(object, target.kind), representation);
  const status = orphanDependents === false ? 202 : 200;
  return jsonResponse(status, representObject(object, target.kind, representation, host.now()), representation);
}

export async function deleteMany(call: Call): Promise<ApiResponse> {
  const { request, info, target, caller, host, offer } = call;
  const representation = negotiate(request.headers, info.query);
  const list = listRequest(info);
  const { how } = await readDeletion(call);
  const result = await deleteObjects(caller, target, list, how);
  return listResponse(result, target.kind, representation, host.now(), offer.texts);
}

/** Includes the uid, which kubectl uses to wait for the deletion. */
function deletedStatus({ metadata: { name, uid } }: KubernetesObject, { group, names }: ServedKind): JsonObject {
  return {
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Success",
    details: {
      ...(name === undefined ? {} : { name }),
      ...(group === "" ? {} : { group }),
      kind: names.plural,
      ...(uid === undefined ? {} : { uid }),
    },
  };
}

interface Deletion {
  readonly how: DeleteHow;
  readonly orphanDependents: boolean | undefined;
}

/** Options of a deletion: the body when there is one, else the query (Kubernetes looks at one of them only). */
async function readDeletion({ request, info }: Call): Promise<Deletion> {
  const body = await readBody(request);
  const options =
    body.length === 0 ? queryOptions(info.query) : bodyOptions(decodeDeleteOptions(body, mediaType(request)));
  const errors = optionErrors(options);
  if (errors.length > 0) throw invalid({ group: "meta.k8s.io", kind: "DeleteOptions" }, "", errors);
  const { orphanDependents, gracePeriodSeconds, preconditions, propagationPolicy, dryRun } = options;
  const policy =
    propagationPolicy ?? (orphanDependents === undefined ? undefined : orphanDependents ? "Orphan" : "Background");
  return {
    orphanDependents,
    how: {
      dryRun: dryRun.includes("All"),
      fieldManager: managerOfAgent(request.headers["user-agent"]),
      propagationPolicy: policy as PropagationPolicy | undefined,
      gracePeriodSeconds,
      preconditions,
      options: {
        ...(gracePeriodSeconds === undefined ? {} : { gracePeriodSeconds }),
        ...(Object.values(preconditions).every((value) => value === undefined) ? {} : { preconditions }),
        ...(orphanDependents === undefined ? {} : { orphanDependents }),
        ...(propagationPolicy === undefined ? {} : { propagationPolicy }),
        ...(dryRun.length === 0 ? {} : { dryRun }),
      },
    },
  };
}

interface RawOptions {
  readonly dryRun: readonly string[];
  readonly propagationPolicy?: string | undefined;
  readonly orphanDependents?: boolean | undefined;
  readonly gracePeriodSeconds?: number | undefined;
  readonly preconditions: { readonly uid?: string | undefined; readonly resourceVersion?: string | undefined };
}

function optionErrors({ dryRun, propagationPolicy, orphanDependents }: RawOptions): FieldError[] {
  const errors: FieldError[] = [];
  const field = "propagationPolicy";
  if (propagationPolicy !== undefined && orphanDependents !== undefined) {
    errors.push({
      type: "FieldValueInvalid",
      field,
      value: propagationPolicy,
      detail: "orphanDependents and deletionPropagation cannot be both set",
    });
  }
  if (propagationPolicy !== undefined && !["Foreground", "Background", "Orphan"].includes(propagationPolicy)) {
    errors.push({
      type: "FieldValueNotSupported",
      field,
      value: propagationPolicy,
      detail: 'supported values: "Foreground", "Background", "Orphan", "nil"',
    });
  }
  return [...errors, ...dryRunErrors(dryRun)];
}

function queryOptions(query: URLSearchParams): RawOptions {
  return {
    dryRun: query.getAll("dryRun"),
    propagationPolicy: query.get("propagationPolicy") ?? undefined,
    orphanDependents: query.has("orphanDependents") ? booleanParameter(query, "orphanDependents") : undefined,
    gracePeriodSeconds: integerParameter(query, "gracePeriodSeconds"),
    preconditions: {
      uid: query.get("uid") || undefined,
      resourceVersion: query.get("resourceVersion") || undefined,
    },
  };
}

function bodyOptions(value: JsonObject): RawOptions {
  refuseOtherKind(value);
  const { dryRun = [], preconditions = {}, ...options } = readOptions(value) as Partial<RawOptions>;
  return { ...options, dryRun, preconditions };
}

/** @throws {ApiStatusError} `BadRequest`, so that malformed options are never silently ignored. */
function readOptions(value: JsonObject): JsonObject {
  try {
    return readTypedObject(value, "meta.v1.DeleteOptions", "body").object;
  } catch (error) {
    throw error instanceof TypedObjectError ? badRequest(error.message) : error;
  }
}

/** Unversioned kinds, which Go registers in `v1` alongside the options. */
const unversionedKinds: readonly JsonValue[] = ["Status", "APIVersions", "APIGroupList", "APIGroup", "APIResourceList"];

function refuseOtherKind({ kind = null, apiVersion = null }: JsonObject): void {
  if (kind === null || kind === "" || kind === "DeleteOptions") return;
  throw badRequest(
    apiVersion === "v1" && unversionedKinds.includes(kind)
      ? `converting (v1.${kind}) to (v1.DeleteOptions): unknown conversion`
      : `no kind "${kind}" is registered for version "${apiVersion ?? "v1"}" in scheme "pkg/runtime/scheme.go:111"`,
  );
}
