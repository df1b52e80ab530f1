/** Finds the namespaces that a user can work in. Kubernetes has no such list, so likely names are tried. */
import type { Kind } from "../catalog/kind.ts";
import { recall, remember } from "../session.ts";
import type { Account } from "./account.ts";
import { type Can, may, review, rightsOf } from "./rights.ts";

export interface Namespaces {
  /** Where to start; `undefined` if the user has to be asked. */
  readonly home: string | undefined;
  readonly usable: readonly string[];
  /** The listed namespaces beyond the limit of the search. */
  readonly untried: readonly string[];
}

export const namespacePattern = "[a-z0-9]([a-z0-9\\-]{0,61}[a-z0-9])?";

const maxTried = 100;
const triedAtOnce = 10;
const maxRemembered = 20;
/** How many kinds are asked about singly where the cluster cannot list a user's rights. */
const maxReviewedKinds = 5;

const storageKey = ({ server, user }: Account): string => `slipway.namespace ${server} ${user}`;
const rulesIn = (namespace: string, signal?: AbortSignal) =>
  review("authorization", "SelfSubjectRulesReview", { namespace }, signal);

/** The namespaces that the user has worked in with this browser, the latest first. */
export function recallNamespaces(account: Account): string[] {
  const names = recall(storageKey(account))?.split(" ") ?? [];
  return names.filter(
    (name) => account.namespaces.length === 0 || [...account.namespaces, ...account.tenants].includes(name),
  );
}

export function rememberNamespace(account: Account, namespace: string): void {
  remember(
    storageKey(account),
    [...new Set([namespace, ...recallNamespaces(account)])].slice(0, maxRemembered).join(" "),
  );
}

/** Whether the rights reach a namespaced kind. If the platform has none, one namespace is as good as another. */
export function allowsWork(can: Can, kinds: readonly Kind[]): boolean {
  const namespaced = kinds.filter((kind) => !kind.isClusterScoped);
  return namespaced.length === 0 || namespaced.some((kind) => can("list", kind) || can("create", kind));
}

export async function isUsable(namespace: string, kinds: readonly Kind[], signal?: AbortSignal): Promise<boolean> {
  const rules = await rulesIn(namespace, signal);
  if (allowsWork(rightsOf({ ...rules, incomplete: false }), kinds)) return true;
  const reviewed = rules.incomplete ? kinds.filter((kind) => !kind.isClusterScoped).slice(0, maxReviewedKinds) : [];
  const answers = reviewed.map(({ group, plural }) =>
    may({ verb: "list", group, resource: plural, namespace }, signal),
  );
  return (await Promise.all(answers)).includes(true);
}

export async function findNamespaces(
  account: Account,
  kinds: readonly Kind[],
  signal: AbortSignal,
): Promise<Namespaces> {
  const { namespaces, tenants, contextNamespace } = account;
  const remembered = recallNamespaces(account);
  // Whoever may work in kube-system has rights in the whole cluster, where any guessed name would seem usable.
  if (await isUsable("kube-system", kinds, signal))
    return { home: remembered[0] ?? contextNamespace, usable: [], untried: namespaces };
  const guessed = (await guessNames(account, signal)).filter(
    (name) => namespaces.length === 0 || namespaces.includes(name),
  );
  const preferred = [...remembered, contextNamespace, ...tenants];
  const tried = [...new Set([...preferred, ...guessed, ...namespaces])].slice(0, maxTried);
  const usable: string[] = [];
  for (let start = 0; start < tried.length; start += triedAtOnce) {
    const batch = tried.slice(start, start + triedAtOnce);
    const answers = await Promise.all(batch.map((name) => isUsable(name, kinds, signal)));
    usable.push(...batch.filter((_, index) => answers[index]));
  }
  return {
    home: usable.find((name) => usable.length === 1 || preferred.includes(name)),
    usable: usable.toSorted((a, b) => a.localeCompare(b)),
    untried: namespaces.filter((name) => !tried.includes(name)),
  };
}

/** Returns the namespaces that the user's roles name, and the names in the user's own: `oidc:shop-admins` suggests `shop`. */
async function guessNames({ user, groups }: Account, signal: AbortSignal): Promise<string[]> {
  const { resourceRules = [] } = await rulesIn("default", signal);
  const named = resourceRules.flatMap((rule) => (rule.resources?.includes("namespaces") && rule.resourceNames) || []);
  const words = [user, ...groups]
    .filter((name) => !name.startsWith("system:") || name.startsWith("system:serviceaccounts:"))
    .filter((name) => !/[\da-f-]{32}/i.test(name)) // a directory may add hundreds of opaque IDs
    .map((name) =>
      name
        .toLowerCase()
        .replace(/^.*[:/#]|@.*$/g, "")
        .replace(/[\s._]/g, "-"),
    );
  const variants = words.flatMap((word) => [word, word.replace(/-[^-]*$/, ""), word.replace(/^[^-]*-/, "")]);
  return [...named, ...variants].filter((name) => new RegExp(`^${namespacePattern}$`).test(name));
}
