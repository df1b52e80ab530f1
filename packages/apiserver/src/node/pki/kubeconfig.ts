import { writeFileAtomically } from "../files/write-file.ts";

export interface KubeconfigOptions {
  /** `https://127.0.0.1:6443`. */
  readonly server: string;
  /** PEM: what the server's certificate is checked against. */
  readonly ca: string;
  /** PEM. */
  readonly clientCertificate: string;
  /** PEM. */
  readonly clientKey: string;
  /** The name of the user entry. The actual identity comes from the certificate. @default "slipway" */
  readonly user?: string | undefined;
  /** The context's default namespace. @default "default" */
  readonly namespace?: string | undefined;
}

/** Replaces the kubeconfig at `path`; its mode is 0600 from the first byte, since it holds the client's key. */
export async function writeKubeconfig(path: string, options: KubeconfigOptions): Promise<void> {
  await writeFileAtomically(path, formatKubeconfig(options), 0o600);
}

/** One cluster called `slipway`, one user and the context that joins them; keys and certificates are inside. */
export function formatKubeconfig(options: KubeconfigOptions): string {
  const { server, ca, clientCertificate, clientKey } = options;
  const user = yamlText(options.user ?? "slipway");
  const namespace = yamlText(options.namespace ?? "default");
  return `apiVersion: v1
kind: Config
clusters:
- name: slipway
  cluster:
    certificate-authority-data: ${base64(ca)}
    server: ${server}
contexts:
- name: ${user}
  context:
    cluster: slipway
    namespace: ${namespace}
    user: ${user}
current-context: ${user}
preferences: {}
users:
- name: ${user}
  user:
    client-certificate-data: ${base64(clientCertificate)}
    client-key-data: ${base64(clientKey)}
`;
}

/** Quotes the text unless it is unambiguously a string. JSON quoting is valid YAML. */
function yamlText(text: string): string {
  const isPlain = /^[a-z][a-z0-9-]*$/i.test(text) && !/^(?:true|false|null|yes|no|on|off|y|n)$/i.test(text);
  return isPlain ? text : JSON.stringify(text);
}

function base64(text: string): string {
  return Buffer.from(text, "utf8").toString("base64");
}
