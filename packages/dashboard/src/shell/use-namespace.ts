import { useEffect, useMemo } from "preact/hooks";
import { idOf, type Kind } from "../catalog/kind.ts";
import type { Account } from "./account.ts";
import { allowsWork, findNamespaces, type Namespaces, recallNamespaces, rememberNamespace } from "./namespaces.ts";
import { review, rightsOf } from "./rights.ts";
import { useLoaded } from "./use-loaded.ts";

/**
 * Returns the namespace to show, the user's rights in it, and the others to offer. One that proves usable is remembered.
 *
 * @param named the namespace in the address
 */
export function useNamespace(
  named: string | undefined,
  account: Account | undefined,
  kinds: readonly Kind[] | undefined,
) {
  // A search takes many requests, so it is repeated only when its inputs change, and its last result stays meanwhile.
  const last = useMemo((): { inputs?: string; found?: Namespaces; home?: string | undefined } => ({}), [account?.user]);
  const inputs = JSON.stringify([account, kinds?.map(idOf)]);
  const search = useLoaded(inputs, async (signal) => {
    if (account && kinds && last.inputs !== inputs)
      Object.assign(last, { found: await findNamespaces(account, kinds, signal), inputs });
    return last.found;
  });
  const { found } = last;
  const namespace = named ?? last.home ?? found?.home;
  const rules = useLoaded(namespace ?? "", async (signal) =>
    namespace === undefined ? undefined : review("authorization", "SelfSubjectRulesReview", { namespace }, signal),
  );
  const can = rules.value && rightsOf(rules.value);
  const isUsable = can !== undefined && kinds !== undefined && kinds.length > 0 && allowsWork(can, kinds);
  useEffect(() => {
    if (!isUsable || account === undefined || namespace === undefined) return;
    last.home = namespace;
    rememberNamespace(account, namespace);
  }, [namespace, isUsable, last]);
  const offered = [...(found?.usable ?? []), ...(found?.untried ?? []), ...(account ? recallNamespaces(account) : [])];
  return {
    namespace,
    can,
    usable: found?.usable,
    offered,
    error: rules.error ?? search.error,
    refreshRights: rules.refresh,
  };
}
