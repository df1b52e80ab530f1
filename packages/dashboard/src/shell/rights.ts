import { type Json, request } from "../api.ts";

export type Can = (
  verb: string,
  resource: { readonly group: string; readonly plural: string },
  name?: string,
) => boolean;

/** Asks the server about the user: `resource` is a review of the group `authorization` or `authentication`. */
export async function review(
  group: string,
  kind: string,
  spec: object | undefined,
  signal: AbortSignal,
): Promise<Json> {
  const apiVersion = `${group}.k8s.io/v1`;
  const path = `/apis/${apiVersion}/${kind.toLowerCase()}s`;
  return (await request("POST", path, { body: { apiVersion, kind, spec }, signal })).body.status;
}

/** @param status of a SelfSubjectRulesReview. If the server cannot list all rules, it is left to refuse what it must. */
export function rightsOf(status: Json): Can {
  const has = (list: string[] | undefined, item: string): boolean =>
    list?.some((each) => each === "*" || each === item) === true;
  return (verb, { group, plural }, name) =>
    status.incomplete === true ||
    (status.resourceRules ?? []).some(
      ({ verbs, apiGroups, resources, resourceNames }: Json) =>
        has(verbs, verb) &&
        has(apiGroups, group) &&
        has(resources, plural) &&
        (!resourceNames?.length || resourceNames.includes(name)),
    );
}
