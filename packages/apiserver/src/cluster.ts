import {
  Budget,
  type GroupVersionKind,
  type JsonObject,
  type KubeClient,
  type KubernetesObject,
  type UserInfo,
} from "@slipway/objects";
import { abortScope } from "@slipway/objects/cluster";
import type { AdmissionStep } from "./generic/admission/chain.ts";
import { refuseWhilePoliciesAreDamaged } from "./generic/admission/damaged-policies.ts";
import { namespaceLifecycle, namespaceStillExists } from "./generic/admission/namespace-lifecycle.ts";
import { declaredAdmission } from "./generic/admission/policies/declared-admission.ts";
import type { PolicySurroundings } from "./generic/admission/policies/invocations.ts";
import { createWebhooks } from "./generic/admission/webhooks/call-webhook.ts";
import { type HttpsClient, HttpsError } from "./generic/admission/webhooks/https-client.ts";
import {
  type Authenticator,
  firstOf,
  orAnonymous,
  serviceAccountAuthenticator,
} from "./generic/auth/authentication.ts";
import type { Authorizer } from "./generic/auth/authorization.ts";
import { type FindBound, ServiceAccountTokens } from "./generic/auth/service-account-tokens.ts";
import type { SigningKey } from "./generic/auth/signing-key.ts";
import type { ServerHost } from "./generic/host.ts";
import type { ServedKind } from "./generic/kinds/kind.ts";
import type { Caller } from "./generic/kinds/objects.ts";
import { createLocalClient } from "./generic/local-client.ts";
import { writeObject } from "./generic/registry/write-object.ts";
import type { HealthCheck } from "./generic/request/health.ts";
import type { OperationOptions } from "./generic/request/scope.ts";
import { jsonResponse } from "./generic/serializer/answer.ts";
import { type ApiServer, type ApiServerOptions, createApiServer } from "./generic/server.ts";
import { internalPrefix } from "./generic/storage/keys.ts";
import { createLock } from "./generic/storage/lock.ts";
import type { ObjectStorage } from "./generic/storage/storage.ts";
import { certificateApproval } from "./kubernetes/admission/certificate-approval.ts";
import { certificateSigning } from "./kubernetes/admission/certificate-signing.ts";
import { certificateSubjectRestriction } from "./kubernetes/admission/certificate-subject-restriction.ts";
import { defaultIngressClass } from "./kubernetes/admission/default-ingress-class.ts";
import { defaultStorageClass } from "./kubernetes/admission/default-storage-class.ts";
import { defaultTolerationSeconds } from "./kubernetes/admission/default-toleration-seconds.ts";
import { deviceAdminAccess } from "./kubernetes/admission/device-admin-access.ts";
import { limitRanger } from "./kubernetes/admission/limit-ranger.ts";
import { persistentVolumeClaimResize } from "./kubernetes/admission/persistent-volume-claim-resize.ts";
import { podSecurity } from "./kubernetes/admission/pod-security.ts";
import { podPriority } from "./kubernetes/admission/priority.ts";
import { resourceQuotas } from "./kubernetes/admission/resource-quota.ts";
import { runtimeClass } from "./kubernetes/admission/runtime-class.ts";
import { serviceAccountAdmission } from "./kubernetes/admission/service-account.ts";
import { serviceAllocator } from "./kubernetes/admission/service-allocator.ts";
import { withUniqueAddresses } from "./kubernetes/admission/service-allocator-lock.ts";
import { storageObjectInUseProtection } from "./kubernetes/admission/storage-object-in-use-protection.ts";
import {
  type ClusterRoleControllerOptions,
  runClusterRoleController,
} from "./kubernetes/bootstrap/cluster-role-aggregation.ts";
import { runDefinitionController } from "./kubernetes/bootstrap/crd-controller.ts";
import { reconcileDefaultRoles } from "./kubernetes/bootstrap/default-roles.ts";
import { runNamespaceController } from "./kubernetes/bootstrap/namespace-controller.ts";
import { definitionStillExists, keepGivenKinds } from "./kubernetes/crd/crd-admission.ts";
import { customKinds } from "./kubernetes/crd/custom-kinds.ts";
import { noEscalation } from "./kubernetes/rbac/escalation.ts";
import { storedRoles } from "./kubernetes/rbac/stored-roles.ts";
import { builtInKinds } from "./kubernetes/registry/built-in-kinds.ts";
import { reviewKinds } from "./kubernetes/registry/reviews.ts";
import { type TokenRequestOptions, tokenSubresource } from "./kubernetes/registry/token-requests.ts";
import { withoutNamespaceFinalizer } from "./kubernetes/validation/core/namespace.ts";

export interface ClusterOptions {
  readonly storage: ObjectStorage;
  readonly host: ServerHost;
  /**
   * CustomResourceDefinitions to serve from startup without storing them. A stored definition with the same name takes
   * precedence while it exists, and must serve the same versions. @default only stored definitions are served
   */
  readonly definitions?: readonly KubernetesObject[] | undefined;
  /** Admission steps to run on every write, in addition to the namespace rules. @default none */
  readonly admission?: readonly AdmissionStep[] | undefined;
  /**
   * Client for calling webhooks, such as `createHttpsClient` from `@slipway/apiserver/node`. @default requests that
   * need a webhook fail
   */
  readonly https?: HttpsClient | undefined;
  /** Authenticates users other than the cluster's ServiceAccounts. */
  readonly authenticate: Authenticator;
  /**
   * @default RBAC using the roles stored in the cluster, including the default roles; requests without credentials run
   * as `system:anonymous`
   */
  readonly authorize?: Authorizer | undefined;
  /** Returns the key that signs ServiceAccount tokens. Called on first use. @default no tokens are issued */
  readonly tokenKey?: (() => Promise<SigningKey>) | undefined;
  /**
   * Whether to add finalizers for propagation policies and for storage that is in use. The server never removes them,
   * so enable this only when controllers are running. @default false
   */
  readonly garbageCollection?: boolean | undefined;
  /**
   * Whether to start the namespace controller. A cluster needs exactly one, so disable it when servers share the storage or
   * a kube-controller-manager runs. @default true
   */
  readonly namespaceController?: boolean | undefined;
  /** The response to `/version`. */
  readonly version: JsonObject;
  /** See `ApiServerOptions.operation`. */
  readonly operation?: OperationOptions | undefined;
}

/** A cluster without nodes: an API server with namespaces, configuration and custom kinds over one storage. */
export interface Cluster extends AsyncDisposable {
  readonly server: ApiServer;
  /** Acts as the cluster itself. Bypasses authorization, but not admission. */
  readonly client: KubeClient;
  /**
   * Resolves once all stored CustomResourceDefinitions are served and the default roles exist. Rejects if the storage
   * cannot be read.
   */
  readonly ready: Promise<void>;
  /** Issues the token for a token Secret. Absent without `ClusterOptions.tokenKey`. */
  readonly issueSecretToken?: ServiceAccountTokens["issueForSecret"] | undefined;
  /** Runs the controller that empties deleted namespaces, until it is disposed. See `ClusterOptions.namespaceController`. */
  startNamespaceController(): AsyncDisposable;
}

const clusterUser: UserInfo = { name: "system:apiserver", groups: ["system:masters", "system:authenticated"] };

const noHttps: HttpsClient = {
  async post({ url }) {
    throw new HttpsError(`${url} is not called: this server was started without a client for webhooks`);
  },
};

const definitionKind = { group: "apiextensions.k8s.io", version: "v1", kind: "CustomResourceDefinition" } as const;
const services: GroupVersionKind = { group: "", version: "v1", kind: "Service" };

/** Starts the cluster and its controllers. Disposing stops the controllers; the caller must close the storage. */
export function startCluster(options: ClusterOptions): Cluster {
  const { storage, host, garbageCollection = false, definitions: given = [] } = options;
  const roles = storedRoles(() =>
    ["clusterroles", "clusterrolebindings", "roles", "rolebindings"].flatMap(
      (plural) => server.catalog.find("rbac.authorization.k8s.io", "v1", plural)?.kind.reader ?? [],
    ),
  );
  const { authorize = roles.authorize } = options;
  const hasRoles = options.authorize === undefined;
  const find: FindBound = (kind, namespace, name) => client.get({ group: "", version: "v1", kind, namespace, name });
  const tokens =
    options.tokenKey === undefined
      ? undefined
      : new ServiceAccountTokens({
          key: options.tokenKey,
          issuer: "https://kubernetes.default.svc",
          host,
          find,
        });
  const authenticate = firstOf([
    options.authenticate,
    ...(tokens === undefined ? [] : [serviceAccountAuthenticator(tokens)]),
  ]);
  /** A late-bound client for admission steps, which are created before the server. */
  const own: Pick<KubeClient, "create" | "follow" | "get" | "kinds" | "list" | "patch" | "watch"> = {
    kinds: (...asked) => client.kinds(...asked),
    create: (...asked) => client.create(...asked),
    get: (...asked) => client.get(...asked),
    list: (...asked) => client.list(...asked),
    patch: (...asked) => client.patch(...asked),
    watch: (...asked) => client.watch(...asked),
    follow: (...asked) => client.follow(...asked),
  };
  const listServices = async (): Promise<readonly KubernetesObject[]> => (await client.list(services)).items;
  const stop = new AbortController();
  const surroundings: PolicySurroundings = {
    client: own,
    findNamespace: (name) => findNamespace(name),
    kinds: () => server.catalog.kinds,
  };
  const callWebhook = createWebhooks({
    https: options.https ?? noHttps,
    client: own,
    random: host.random,
  });
  const kindsOf = (definition: KubernetesObject) =>
    customKinds(definition, { storage, host, garbageCollection, callWebhook });
  const server: ApiServer = createApiServer({
    host,
    authenticate: hasRoles ? orAnonymous(authenticate) : authenticate,
    authorize,
    catchUp: storage.catchUp?.bind(storage),
    documents: tokens === undefined ? undefined : tokenDocuments(tokens),
    version: options.version,
    info: { title: "Slipway", version: "v0.1.0" },
    healthChecks: [storageCheck(storage), diskCheck(storage)],
    operation: options.operation,
    admission: [
      namespaceLifecycle((_caller, name) => findNamespace(name)),
      limitRanger(own),
      podSecurity({ client: own, findNamespace: (_caller, name) => findNamespace(name) }),
      serviceAccountAdmission({ get: own.get, nameSuffix: host.nameSuffix }),
      ...(garbageCollection ? [storageObjectInUseProtection] : []),
      podPriority(own),
      defaultTolerationSeconds,
      runtimeClass(own),
      defaultStorageClass(own),
      defaultIngressClass(own),
      persistentVolumeClaimResize(own),
      deviceAdminAccess((name) => findNamespace(name)),
      certificateSubjectRestriction,
      certificateApproval(authorize),
      certificateSigning(authorize),
      keepGivenKinds(given, kindsOf),
      ...(options.admission ?? []),
      ...declaredAdmission({ client: own, signal: stop.signal, host, surroundings, authorize, callWebhook }),
      refuseWhilePoliciesAreDamaged(surroundings.kinds),
      serviceAllocator(listServices, host.random),
      resourceQuotas({ client: own, now: host.now }),
      // These run last, so that they see what happened during all other steps.
      ...(hasRoles ? [noEscalation({ authorize, roles: roles.index })] : []),
      namespaceStillExists((_caller, name) => findNamespace(name)),
      definitionStillExists(
        () => server.catalog,
        (name) => client.get({ ...definitionKind, namespace: "", name }),
      ),
    ],
  });
  const client = createLocalClient(server, clusterUser);
  const findNamespace = (name: string): Promise<KubernetesObject | undefined> =>
    client.get({ group: "", version: "v1", kind: "Namespace", namespace: "", name });
  const guardAddresses = (kind: ServedKind): ServedKind =>
    kind.names.kind === "Service" && kind.store !== undefined
      ? {
          ...kind,
          store: withUniqueAddresses(kind.store, createLock(storage, `${internalPrefix}service-lock`), listServices),
        }
      : kind;
  server.catalog.offer("Kubernetes", [
    ...builtInKinds({ storage, host, garbageCollection })
      .map(guardAddresses)
      .map((kind) =>
        tokens === undefined || kind.names.kind !== "ServiceAccount" ? kind : withTokens(kind, { tokens, find, host }),
      ),
    ...reviewKinds({ host, authorize, roles: hasRoles ? roles.index : undefined, tokens }),
  ]);

  const caller: Caller = {
    user: clusterUser,
    signal: stop.signal,
    warn: () => {},
    budget: new Budget({ steps: Number.POSITIVE_INFINITY }),
    authorize: async () => {},
  };
  const ready = Promise.all([
    runDefinitionController({ server, caller, given, kindsOf, host }),
    ...(hasRoles ? [startRoles({ client, server, host, signal: stop.signal })] : []),
  ]).then(() => {});
  ready.catch(() => {}); // who waits for it is told
  const startNamespaceController = (): AsyncDisposable => {
    const scope = abortScope(stop.signal);
    const finalize = (name: string): Promise<void> => finalizeNamespace(server, caller, name);
    const running = runNamespaceController({
      client,
      server,
      caller: { ...caller, signal: scope.signal },
      finalize,
      host,
    });
    return {
      async [Symbol.asyncDispose]() {
        scope.end();
        await running;
      },
    };
  };
  const controller = options.namespaceController === false ? undefined : startNamespaceController();
  return {
    server,
    client,
    ready,
    issueSecretToken: tokens?.issueForSecret.bind(tokens),
    startNamespaceController,
    async [Symbol.asyncDispose]() {
      stop.abort();
      await controller?.[Symbol.asyncDispose]();
    },
  };
}

function withTokens(accounts: ServedKind, options: TokenRequestOptions): ServedKind {
  return { ...accounts, subresources: [...(accounts.subresources ?? []), tokenSubresource(options)] };
}

async function startRoles(options: ClusterRoleControllerOptions): Promise<void> {
  await reconcileDefaultRoles(options.client, options.host);
  void runClusterRoleController(options).catch((error: unknown) => options.host.logError("cluster roles", error));
}

/** The documents that third parties need to verify ServiceAccount tokens. */
function tokenDocuments(tokens: ServiceAccountTokens): NonNullable<ApiServerOptions["documents"]> {
  const headers = { "cache-control": "public, max-age=3600" };
  return {
    "/.well-known/openid-configuration": async () => jsonResponse(200, tokens.configuration(), { headers }),
    "/openid/v1/jwks": async () =>
      jsonResponse(200, await tokens.keySet(), { headers: { ...headers, "content-type": "application/jwk-set+json" } }),
  };
}

function storageCheck(storage: ObjectStorage): HealthCheck {
  return {
    name: "storage",
    check: async () => {
      await storage.revision();
    },
  };
}

/** Removes the namespace controller's finalizer through the `/finalize` subresource. */
async function finalizeNamespace({ catalog, admission }: ApiServer, caller: Caller, name: string): Promise<void> {
  const kind = catalog.find("", "v1", "namespaces")?.kind;
  if (kind === undefined) throw new TypeError("namespaces are not served");
  const subresource = kind.subresources?.find((below) => below.name === "finalize");
  await writeObject(
    caller,
    { kind, subresource, admission },
    {
      key: { namespace: "", name },
      creates: "never",
      wanted: (namespace) => withoutNamespaceFinalizer(namespace as KubernetesObject),
      how: { dryRun: false, fieldManager: "namespace-controller", patch: true },
    },
  );
}

/** Affects readiness only: a failed `/livez` causes a restart, which would not free disk space. */
function diskCheck(storage: ObjectStorage): HealthCheck {
  return {
    name: "disk",
    endpoints: ["readyz"],
    reason: "the disk is full",
    isQuiet: true, // each refused write is logged
    check: async () => storage.assertRoom?.(),
  };
}
