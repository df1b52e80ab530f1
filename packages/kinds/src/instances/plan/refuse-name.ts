/** No edit can change a name, so a new instance whose name a child cannot take gets no children, and leaves no claim behind. */

import type { Target } from "@slipway/deploy";
import { describeProblem } from "@slipway/deploy/engine";
import { ApiStatusError, builtInScope, dns1035Label, groupOf, type KubernetesObject } from "@slipway/objects";
import type { Finding } from "../../record/findings.ts";
import { transientFaultOf } from "../cluster/faults.ts";
import type { PassContext } from "../context.ts";
import { describeRequestError } from "../status/refusals.ts";
import { preparePassIfValid } from "../targets.ts";

/**
 * The longest name that suits every kind. A StatefulSet's pods have its name and a hash in one label, and a CronJob's
 * Jobs have its name and a time.
 */
const safeLength = 52;

const suitsAll = (name: string): boolean => name.length <= safeLength && dns1035Label(name).length === 0;

/**
 * Finds out by dry runs whether a child cannot take a new instance's name. A name that suits every built-in kind needs
 * them only for custom children.
 */
export async function refuseInstanceName(context: PassContext): Promise<Finding | undefined> {
  const { parent, cached, recorded, rendered } = context;
  if (cached.length > 0 || recorded.size > 0) return undefined;
  const { name = "" } = parent.object.metadata;
  const isDoubtful = ({ apiVersion, kind, metadata: { name: own = "" } }: KubernetesObject): boolean =>
    !suitsAll(name) ||
    (own.includes(name) && (!suitsAll(own) || builtInScope({ group: groupOf(apiVersion), kind }) === undefined));
  // The render has checked that these are objects.
  if (!rendered.children.some(({ value }) => isDoubtful(value.toJSON() as KubernetesObject))) return undefined;
  const { targets, hooks } = preparePassIfValid(context);
  for (const target of [...targets, ...hooks].filter(({ body }) => isDoubtful(body))) {
    const message = await findNameProblem(target, name, context);
    if (message !== undefined) return { reason: "NameUnusable", message };
  }
  return undefined;
}

async function findNameProblem(target: Target, name: string, context: PassContext): Promise<string | undefined> {
  const { ref, body } = target;
  const { client, parent, signal } = context;
  const error = await client.create(body, { fieldManager: parent.fieldManager, dryRun: true, signal }).then(
    () => undefined,
    (thrown: unknown) => thrown,
  );
  if (error === undefined) {
    const isLong = ref.group === "apps" && ref.kind === "StatefulSet" && ref.name.length > safeLength;
    const fact = `its pods can be created only if its name has at most ${safeLength} characters`;
    return isLong && ref.name.includes(name) ? describeProblem(target, ref, fact) : undefined;
  }
  if (transientFaultOf(error) === "outage" && !suitsAll(name)) throw error;
  const causes = ApiStatusError.isApiStatusError(error) ? (error.status.details?.causes ?? []) : [];
  // A name also goes into labels, and into the names of containers and ports.
  const unsafe = [name, ref.name].filter((each) => each.includes(name) && !suitsAll(each));
  const isAboutName = causes.some(({ field, message = "" }) =>
    field === "metadata.name" ? ref.name.includes(name) : unsafe.some((each) => message.includes(`"${each}`)),
  );
  return isAboutName ? describeRequestError(target, error) : undefined;
}
