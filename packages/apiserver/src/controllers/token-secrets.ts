import { type Controller, keyOf } from "@slipway/controller";
import { secrets, serviceAccounts } from "@slipway/controller/kinds";
import { jsonEquals, type KubernetesObject, objectAt } from "@slipway/objects";

/** Issues a token that is valid as long as the named Secret holds it. */
export type IssueSecretToken = (account: KubernetesObject, secret: string) => Promise<string>;

const uidAnnotation = "kubernetes.io/service-account.uid";

function accountOf({ type, metadata }: KubernetesObject): string | undefined {
  return type === "kubernetes.io/service-account-token"
    ? metadata.annotations?.["kubernetes.io/service-account.name"]
    : undefined;
}

/** Fills token Secrets, and deletes those whose ServiceAccount is gone. @see Kubernetes, pkg/controller/serviceaccount */
export function tokenSecretController(issue: IssueSecretToken, certificate: string): Controller {
  return {
    name: "serviceaccount-token-controller",
    watches: [
      { kind: secrets },
      {
        kind: serviceAccounts,
        mapToKeys: ({ metadata: { namespace = "", name } }, cluster) =>
          cluster
            .objects(secrets)
            .in(namespace)
            .filter((secret) => accountOf(secret) === name)
            .map(keyOf),
      },
    ],
    async reconcile({ namespace, name }, cluster) {
      const secret = cluster.objects(secrets).get(namespace, name);
      const owner = secret && accountOf(secret);
      if (secret === undefined || owner === undefined || secret.metadata.deletionTimestamp !== undefined)
        return undefined;
      const account = await cluster.client.get({ ...serviceAccounts, namespace, name: owner });
      const annotations = { [uidAnnotation]: account?.metadata.uid ?? "", ...secret.metadata.annotations };
      if (account === undefined || annotations[uidAnnotation] !== account.metadata.uid) {
        await cluster.delete(secret);
        return undefined;
      }
      const present = objectAt(secret, "data");
      const token = present.token || btoa(await issue(account, name));
      const data = { ...present, "ca.crt": btoa(certificate), namespace: btoa(namespace), token };
      if (jsonEquals(data, present)) return undefined;
      await cluster.patch(secret, [
        { op: "add", path: "/metadata/annotations", value: annotations },
        { op: "add", path: "/data", value: data },
      ]);
      return undefined;
    },
  };
}
