import { existsSync } from "node:fs";
import { chmod, cp, mkdir, readdir, rename, symlink, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { ensureNodeJs, nodeVersions } from "../downloads.ts";
import type { DebianTools } from "../node/tools.ts";
import { runProgram } from "../run-program.ts";
import { quietNpm } from "../tarball.ts";

/** Each function here fills the folder `layer` with files of an image, and resolves to that folder. */

const users = Object.entries({ root: 0, postgres: 999, node: 1000 });

/** A shell, busybox's other commands, users and `/tmp`. */
export async function busyboxLayer(layer: string, { root }: DebianTools): Promise<string> {
  const busybox = join(root, existsSync(join(root, "bin/busybox")) ? "bin" : "usr/bin", "busybox");
  await cp(busybox, join(layer, "bin/busybox"));
  for (const name of (await runProgram(busybox, ["--list"])).trim().split("\n")) {
    if (name !== "busybox") await symlink("busybox", join(layer, "bin", name));
  }
  for (const folder of ["etc", "usr/bin"]) await mkdir(join(layer, folder), { recursive: true });
  await symlink("/bin/busybox", join(layer, "usr/bin/env"));
  await writeFile(
    join(layer, "etc/passwd"),
    users.map(([name, id]) => `${name}:x:${id}:${id}::/tmp:/bin/sh\n`),
  );
  await writeFile(
    join(layer, "etc/group"),
    users.map(([name, id]) => `${name}:x:${id}:\n`),
  );
  await makeSharedFolder(join(layer, "tmp"));
  return layer;
}

/** Understands the arguments and the most common variables of the public image. Like that image, it takes back what `fsGroup` grants on the data. */
const startPostgres = `#!/bin/sh -e
case $1 in postgres) shift ;; -* | "") ;; *) exec "$@" ;; esac
: "\${POSTGRES_PASSWORD:?}" "\${POSTGRES_USER:=postgres}" "\${POSTGRES_DB:=$POSTGRES_USER}"
mkdir -p "$PGDATA"
chmod 00700 "$PGDATA" || true
if [ "$(id -u)" = 0 ]; then
  chown postgres "$PGDATA"
  exec start-stop-daemon --start --chuid postgres --pidfile /none --exec "$0" -- "$@"
fi
if [ ! -e "$PGDATA/PG_VERSION" ]; then
  printf '%s\\n' "$POSTGRES_PASSWORD" >/tmp/password
  initdb --no-sync --username "$POSTGRES_USER" --pwfile /tmp/password
  echo "host all all all scram-sha-256" >>"$PGDATA/pg_hba.conf"
  [ "$POSTGRES_DB" = postgres ] || printf 'create database "%s"\\n' "$POSTGRES_DB" | postgres --single postgres
  echo "$PG_MAJOR" >"$PGDATA/image-version"
fi
# The images of all versions have the same server, so this stands in for its refusal of another version's data.
if grep -sqvx "$PG_MAJOR" "$PGDATA/image-version"; then
  echo "FATAL: these data are not those of PostgreSQL $PG_MAJOR" >&2
  exit 1
fi
exec postgres -h '*' "$@"
`;

/** Debian's PostgreSQL with its clients, and the command `start-postgres`. */
export async function postgresLayer(layer: string, debian: DebianTools): Promise<string> {
  const filter = (path: string): boolean => !/^(?:bitcode|llvm|man$)/.test(basename(path));
  const options = { recursive: true, verbatimSymlinks: true, filter };
  for (const folder of ["usr/lib/postgresql", "usr/share/postgresql", "usr/share/zoneinfo"]) {
    const source = existsSync(join(debian.root, folder)) ? debian.root : "/";
    await cp(join(source, folder), join(layer, folder), options);
  }
  const [major = ""] = await readdir(join(layer, "usr/lib/postgresql"));
  const bin = join("/usr/lib/postgresql", major, "bin");
  const programs = await readdir(join(layer, bin));
  await mkdir(join(layer, "usr/local/bin"), { recursive: true });
  for (const name of programs) await symlink(join(bin, name), join(layer, "usr/local/bin", name));
  await writeFile(join(layer, "usr/local/bin/start-postgres"), startPostgres, { mode: 0o755 });
  await makeSharedFolder(join(layer, "var/run/postgresql"));
  await copyLibraries(
    layer,
    programs.map((name) => join(layer, bin, name)),
    debian,
  );
  return layer;
}

/** One of Debian's programs. */
export async function programLayer(layer: string, name: string, debian: DebianTools): Promise<string> {
  const program = join(layer, "usr/local/bin", name);
  await cp(join(debian.root, "usr/bin", name), program);
  await copyLibraries(layer, [program], debian);
  return layer;
}

/** Answers only once the row is committed. */
const writeRow = `#!/bin/sh
echo "insert into rows values (:'row')" | PGCONNECT_TIMEOUT=5 psql -q -v ON_ERROR_STOP=1 -v row="$QUERY_STRING" "$DATABASE_URL" ||
  exec printf 'Status: 503\\r\\n\\r\\n'
printf 'Content-Type: text/plain\\r\\n\\r\\n%s\\n' "$VERSION"
`;

const countRows = `#!/bin/sh
count=$(PGCONNECT_TIMEOUT=5 psql -Atc "select count(*) from rows" "$DATABASE_URL") || exec printf 'Status: 503\\r\\n\\r\\n'
printf 'Content-Type: text/plain\\r\\n\\r\\n%s\\n' "$count"
`;

/** The pages of a web server that writes rows. */
export async function ledgerLayer(layer: string): Promise<string> {
  await mkdir(join(layer, "www/cgi-bin"), { recursive: true });
  await writeFile(join(layer, "www/index.html"), "ledger\n");
  await writeFile(join(layer, "www/cgi-bin/write"), writeRow, { mode: 0o755 });
  await writeFile(join(layer, "www/cgi-bin/count"), countRows, { mode: 0o755 });
  return layer;
}

/** The Node that runs the testbed, and a module at `/main.mjs`. */
export async function scriptLayer(layer: string, script: string, debian: DebianTools): Promise<string> {
  await cp(process.execPath, join(layer, "usr/local/bin/node"));
  await writeFile(join(layer, "main.mjs"), script);
  await copyLibraries(layer, [process.execPath], debian);
  return layer;
}

/** A static helm. */
export async function helmLayer(layer: string, helm: string): Promise<string> {
  await cp(helm, join(layer, "usr/local/bin/helm"), { dereference: true });
  return layer;
}

/** The Dockerfile's major version of Node, and the package, installed by the steps of the Dockerfile. */
export async function slipwayLayer(
  layer: string,
  tarball: string,
  debian: DebianTools,
  signal: AbortSignal | undefined,
): Promise<string> {
  const cwd = join(layer, "slipway");
  await mkdir(cwd, { recursive: true });
  await runProgram("tar", ["-xzf", tarball], { cwd, signal });
  await cp(join(cwd, "package/packages/cli/dist/image"), cwd, { recursive: true });
  await runProgram("npm", ["ci", "--ignore-scripts", "--no-audit"], { cwd, env: quietNpm, signal });
  await rename(join(cwd, "package"), join(cwd, "node_modules/slipway"));
  const node = join(await ensureNodeJs(nodeVersions.image, signal), "node");
  await cp(node, join(layer, "usr/local/bin/node"));
  const addons = (await readdir(cwd, { recursive: true })).filter((file) => /-gnu\b.*\.node$/.test(file));
  // Node comes last, so that its newer libraries replace the machine's.
  await copyLibraries(layer, [...addons.map((file) => join(cwd, file)), node], debian);
  return layer;
}

/** Copies the shared libraries of programs to `/lib`, and their loader to the path that the programs name. */
export async function copyLibraries(layer: string, programs: readonly string[], { env }: DebianTools): Promise<void> {
  const listed = await runProgram("ldd", programs, { env });
  const lines = [...listed.matchAll(/^\t(?:(\S+) => )?(\/.*) \(0x/gm)];
  const sources = new Map(lines.map(([, name, path = ""]) => [name === undefined ? path : join("lib", name), path]));
  for (const [target, source] of sources) await cp(source, join(layer, target), { dereference: true });
}

async function makeSharedFolder(folder: string): Promise<void> {
  await mkdir(folder, { recursive: true });
  await chmod(folder, 0o1777);
}
