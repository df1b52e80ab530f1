import { selectConnection, type Transport } from "@slipway/deploy/client";
import { actingAs } from "@slipway/deploy/internal";
import { type ConnectOptions, createTransport, readKubeconfig, readKubeconfigFile } from "@slipway/deploy/node";

/** The cluster behind the dashboard. */
export interface Upstream extends AsyncDisposable {
  readonly transport: Transport;
  readonly server: string;
  /** The namespace of the kubeconfig's context. */
  readonly namespace: string;
}

/** @param isAnonymous takes only the server and its CA from the kubeconfig, so that the dashboard has no rights of its own */
export async function openUpstream(options: ConnectOptions, isAnonymous: boolean): Promise<Upstream> {
  const kubeconfig = await readKubeconfig(options);
  const users = new Map(
    [...kubeconfig.users].map(([name, user]) => [name, isAnonymous ? { ...user, value: {} } : user]),
  );
  const selection = { context: options.context, readFile: readKubeconfigFile };
  const settings = await selectConnection({ ...kubeconfig, users }, selection);
  const transport = createTransport(settings, options);
  return {
    transport: settings.actAs === undefined ? transport : actingAs(transport, settings.actAs),
    server: settings.server,
    namespace: isAnonymous ? "default" : settings.namespace,
    [Symbol.asyncDispose]: () => transport[Symbol.asyncDispose](),
  };
}

export function withToken(transport: Transport, token: string): Transport {
  return {
    send: (request) =>
      transport.send({ ...request, headers: { ...request.headers, authorization: `Bearer ${token}` } }),
  };
}
