import { formatApiVersion, type KubeClient, SlipwayError, type UserInfo } from "@slipway/objects";
import { Catalog } from "../generic/catalog.ts";
import type { ServedKind } from "../generic/kinds/kind.ts";
import * as local from "../generic/local-client.ts";
import * as generic from "../generic/server.ts";
import { type AdmissionStep, type CallableStep, callable } from "./admission.ts";
import { type Deciders, givingRequests } from "./authorizer.ts";
import { kindOf } from "./kind-of.ts";
import type { Resource } from "./resource.ts";
import { resourceOf } from "./resource-of.ts";

export interface ApiServerOptions extends Omit<generic.ApiServerOptions, "admission" | "authorize"> {
  /** Called for every request, and for each attribute of an impersonated user. */
  readonly authorize: Deciders["request"];
  /** Admission steps to run on every write, in order. @default none */
  readonly admission?: readonly AdmissionStep[] | undefined;
}

export interface ApiServer extends generic.ApiServer {
  readonly admission: readonly CallableStep[];
  /** @deprecated Use `catalog.offer`. */
  serve(group: string, version: string, resources: readonly Resource[]): void;
  /** @deprecated Use `catalog.find`. */
  find(group: string, version: string, plural: string): Resource | undefined;
  /** @deprecated Use `catalog.kinds`. */
  resources(): readonly Resource[];
}

/** Creates a server that handles requests for the kinds in its catalog as kube-apiserver does. Opens no sockets. */
export function createApiServer(options: ApiServerOptions): ApiServer {
  const admission = options.admission?.map(callable);
  return withResources(
    generic.createApiServer({ ...options, admission, authorize: givingRequests(options.authorize) }),
  );
}

export function withResources(server: generic.ApiServer): ApiServer {
  const { catalog } = server;
  return {
    handle: server.handle,
    authorize: server.authorize,
    catalog,
    admission: server.admission.map(callable),
    openRequests: () => server.openRequests(),
    startShutdown: () => server.startShutdown(),
    serve: (group, version, resources) => serveExactly(catalog, group, version, resources.map(kindOf)),
    find(group, version, plural) {
      const offer = catalog.find(group, version, plural);
      return offer && resourceOf(offer.kind);
    },
    resources: () => catalog.kinds.map(resourceOf),
  };
}

/** Replaces the kinds of a group version, whoever offered them. */
function serveExactly(catalog: Catalog, group: string, version: string, kinds: readonly ServedKind[]): void {
  const holderOf = (kind: ServedKind): string =>
    catalog.clashesOf("", [kind])[0]?.holder ?? formatApiVersion(group, version);
  for (const kind of catalog.kinds) {
    if (kind.group !== group || kind.version !== version || kinds.includes(kind)) continue;
    const holder = holderOf(kind);
    catalog.offer(
      holder,
      catalog.kindsOf(holder).filter((other) => other !== kind),
    );
  }
  for (const kind of kinds) {
    if (catalog.kinds.includes(kind)) continue;
    // All versions of a kind have the same names, and so need the same owner.
    const holder = holderOf(kind);
    const [clash] = catalog.offer(holder, [...catalog.kindsOf(holder), kind]);
    if (clash === undefined) continue;
    const message = `${kind.names.kind}: ${clash.holder} already uses the name "${clash.name}". Choose another one.`;
    throw new SlipwayError(message, { code: "INVALID_OBJECT" });
  }
}

type LocalServer = { readonly admission: readonly AdmissionStep[] } & (
  | Pick<ApiServer, "authorize" | "catalog">
  | Pick<ApiServer, "resources">
);

/**
 * An in-process client. Requests go through the same decoding, admission and storage as over HTTP. It
 * acts as `user` and bypasses authorization, so give it only to trusted code. Clients returned by {@link KubeClient.as}
 * are authorized normally.
 */
export function createLocalClient(server: LocalServer, user: UserInfo): Required<KubeClient> {
  const own = new Catalog();
  const adapted = {
    admission: server.admission.map(callable),
    authorize: "catalog" in server ? server.authorize : () => false,
    get catalog(): Catalog {
      if ("catalog" in server) return server.catalog;
      own.offer("resources", server.resources().map(kindOf));
      return own;
    },
  };
  return local.createLocalClient(adapted, user);
}
