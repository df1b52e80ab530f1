import { access, readFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { formatKubeconfig, openCertificates, writeKubeconfig } from "@slipway/apiserver/node";
import { SlipwayError } from "@slipway/objects";
import type { CliCommand } from "../command.ts";
import { exitCodes } from "../exit-codes.ts";
import type { CliHost } from "../host.ts";
import { collect } from "../usage.ts";

interface KubeconfigFlags {
  readonly user: string;
  readonly group: readonly string[];
  readonly namespace: string;
  readonly data: string;
  readonly out?: string;
}

export const kubeconfigCommand: CliCommand = {
  register(program, host, run) {
    program
      .command("kubeconfig")
      .description("Print a kubeconfig for another user of the control plane that slipway dev runs.")
      .requiredOption("--user <name>", "the user name")
      .option("--group <name>", "a group that the user belongs to; may be repeated", collect, [])
      .option("-n, --namespace <name>", "the default namespace", "default")
      .option("--data <folder>", "the data folder of the control plane", ".slipway")
      .option("--out <file>", "write to this file (mode 0600) instead of stdout")
      .addHelpText(
        "after",
        "\nA new user can only use API discovery. Grant permissions with kubectl create rolebinding.\n" +
          "\nExamples:\n  slipway kubeconfig --user jane --group shop --namespace tenant-shop --out jane.kubeconfig\n",
      )
      .action((flags: KubeconfigFlags) => run(() => kubeconfig(flags, host)));
  },
};

async function kubeconfig({ user, group, namespace, data, out }: KubeconfigFlags, host: CliHost): Promise<0> {
  const folder = resolve(host.cwd, data);
  const server = await readServer(folder, data);
  const certificates = await openCertificates(join(folder, "certificates"), { now: () => new Date() });
  const issued = await certificates.issueClientCertificate({ commonName: user, organizations: group });
  const options = {
    server,
    ca: certificates.ca,
    clientCertificate: issued.certificate,
    clientKey: issued.key,
    user,
    namespace,
  };
  if (out === undefined) host.stdout.write(formatKubeconfig(options));
  else await writeKubeconfig(resolve(host.cwd, out), options);
  return exitCodes.success;
}

/** The address that the control plane has written into the kubeconfig of its administrator. */
async function readServer(folder: string, shown: string): Promise<string> {
  try {
    await access(join(folder, "certificates", "ca.key"));
    const server = /^ {4}server: (\S+)$/m.exec(await readFile(join(folder, "kubeconfig"), "utf8"))?.[1];
    if (server !== undefined) return server;
  } catch (cause) {
    if (!(cause instanceof Error && "code" in cause)) throw cause;
    throw noControlPlane(shown, cause);
  }
  throw noControlPlane(shown);
}

function noControlPlane(folder: string, cause?: unknown): SlipwayError {
  return new SlipwayError(
    `${folder}: no control plane has run there. Start one with slipway dev, or name its folder with --data.`,
    { code: "READ_FAILED", cause },
  );
}
