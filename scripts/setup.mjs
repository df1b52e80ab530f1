/** What a clone needs before anything of it runs: a fitting Node, installed packages, and a build. */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, statSync } from "node:fs";
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { basename, dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { run } from "./run.mjs";

export const root = dirname(dirname(fileURLToPath(import.meta.url)));

const modules = join(root, "node_modules");
const buildStamp = join(modules, ".slipway", "build");
const dropInScript = join(root, "scripts", "build-drop-in.mjs");
const dropInDeclarations = join(root, "scripts", "drop-in-declarations.mjs");
const commandScript = join(root, "scripts", "bundle-command.mjs");
const dashboard = join(root, "packages", "dashboard");
const page = join(dashboard, "dist", "page", "index.html");

/** A failure that a person can do something about: its message is all there is to say. */
export class SetupError extends Error {
  name = "SetupError";
  /**
   * @param {string} message
   * @param {ErrorOptions & { readonly exitCode?: number }} [options]
   */
  constructor(message, { exitCode = 1, ...options } = {}) {
    super(message, options);
    this.exitCode = exitCode;
  }
}

/** @throws {SetupError} on a Node that cannot `require` ES modules. */
export function checkNode(version = process.versions.node) {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  if (major > 22 || (major === 22 && minor >= 12) || (major === 20 && minor >= 19)) return;
  throw new SetupError(
    `Slipway needs Node 20.19+ or 22.12+, and this is ${version}. Install a newer one from nodejs.org.`,
  );
}

/**
 * Installs the packages of package-lock.json when there are none, or others. Progress goes to stderr.
 *
 * @param {string} [folder] Where package.json and package-lock.json are.
 * @throws {SetupError} when npm does not succeed.
 */
export async function ensureInstalled(folder = root) {
  const lockFile = join(folder, "package-lock.json");
  /** What npm itself notes about a finished install. */
  const installedFile = join(folder, "node_modules", ".package-lock.json");
  const stamp = join(folder, "node_modules", ".slipway", "install");
  const hasLock = existsSync(lockFile);
  const wanted = hasLock ? hashOf(await readFile(lockFile)) : "no lock file";
  if (existsSync(installedFile) && (await readStamp(stamp)) === wanted) return;
  if (hasLock && (await isInstalled(lockFile, installedFile))) return writeStamp(stamp, wanted);

  tell(folder === root ? "Installing packages" : `Installing packages of ${relative(root, folder)}`);
  // Development packages are the compiler and the test runner: needed wherever this runs, whatever NODE_ENV says.
  const args = [hasLock ? "ci" : "install", "--include=dev", "--no-audit", "--no-fund", "--loglevel=error"];
  // The flags of an npm that runs this script, as in `npm install --global` or `npm pack --dry-run`, are not meant for this.
  args.push("--ignore-scripts", "--global=false", "--location=project", "--dry-run=false", `--prefix=${folder}`);
  assertSuccess(
    await npm(args, folder),
    "The packages could not be installed; npm says why above. Check the network and the registry, then try again.",
  );
  await writeStamp(stamp, wanted);
}

/**
 * Compiles the packages, and bundles the drop-in, the command and the dashboard, when a source, a package.json or a compiler setting is
 * not the one of the last build. Progress goes to stderr.
 *
 * @throws {SetupError} when the compiler or the bundler does not succeed.
 */
export async function ensureBuilt() {
  // The page is made from sources alone, so it need not wait for the compiler.
  const results = await Promise.allSettled([ensureCompiled(), ensurePage()]);
  for (const result of results) if (result.status === "rejected") throw result.reason;
}

async function ensurePage() {
  const stamp = join(modules, ".slipway", "page");
  const inputs = ["src", "index.html", "package.json", "vite.config.ts"].map((name) => join(dashboard, name));
  const files = [inputs[0], join(root, "packages", "objects", "src")].flatMap((folder) =>
    readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => join(parentPath, name)),
  );
  const wanted = hashOf(describeFiles([...inputs.slice(1), ...files]).join(""));
  if (existsSync(page) && (await readStamp(stamp)) === wanted) return;
  const args = [join(modules, "vite", "bin", "vite.js"), "build", dashboard];
  const env = { ...process.env, NODE_ENV: "production" };
  const code = await run(process.execPath, args, { cwd: root, env, stdio: ["ignore", 2, 2] });
  assertSuccess(code, "The dashboard cannot be bundled; the reason is above.");
  await writeStamp(stamp, wanted);
}

async function ensureCompiled() {
  const packages = await builtFolders();
  const wanted = hashOf(await describeSources(packages));
  const isComplete = (await Promise.all(packages.map(entryFiles))).flat().every((file) => existsSync(file));
  if (isComplete && (await readStamp(buildStamp)) === wanted + describeOutput(packages)) return;

  tell("Building");
  // The compiler's own notes lie outside dist: without --force it would not see that dist is gone.
  const args = [join(modules, "typescript", "bin", "tsc"), "-b", ...(isComplete ? [] : ["--force"])];
  const code = await run(process.execPath, args, { cwd: root, stdio: ["ignore", 2, 2] });
  assertSuccess(code, "The sources do not compile; the errors are above.");
  const bundled = await run(process.execPath, [dropInScript], { cwd: root, stdio: ["ignore", 2, 2] });
  assertSuccess(bundled, "The drop-in cannot be bundled; the reason is above.");
  await bundleCommand();
  await writeStamp(buildStamp, wanted + describeOutput(packages));
}

/**
 * Changes when the command's bundle is gone, or when a run of the compiler alone has made the command ignore it.
 *
 * @param {readonly string[]} packages
 */
function describeOutput(packages) {
  const notes = packages.map((folder) => join(folder, ".tsbuildinfo"));
  const hasBundle = existsSync(join(root, "packages/cli/dist/bundle/bundle.json"));
  return ` ${hasBundle} ${notes.map((file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs).join()}`;
}

/** @throws {SetupError} when the bundler does not succeed. */
export async function bundleCommand() {
  const code = await run(process.execPath, [commandScript], { cwd: root, stdio: ["ignore", 2, 2] });
  assertSuccess(code, "The command cannot be bundled; the reason is above.");
}

/** Makes the next build a full one, for when something other than the compiler changes its output. */
export async function forgetBuild() {
  const notes = (await builtFolders()).map((folder) => join(folder, ".tsbuildinfo"));
  for (const file of [buildStamp, ...notes]) await rm(file, { force: true });
}

/** The packages that a build makes: those that `tsc -b` compiles, and the drop-in that is bundled from them. */
export async function builtFolders() {
  const { references } = await readJson(join(root, "tsconfig.json"));
  return [...references.map(({ path }) => join(root, path)), join(root, "packages", "cdk8s")];
}

/**
 * The built files that a package offers.
 *
 * @param {string} folder
 */
async function entryFiles(folder) {
  const { exports } = await readJson(join(folder, "package.json"));
  const targets = Object.values(exports).flatMap(targetsOf);
  return targets.filter((target) => /^\.\/(?:dist|lib)\/[^*]+$/.test(target)).map((target) => join(folder, target));
}

/**
 * What a value of `exports` leads to, under any conditions.
 *
 * @returns {string[]}
 */
function targetsOf(value) {
  return typeof value === "string" ? [value] : Object.values(value).flatMap(targetsOf);
}

/** @param {string} path */
async function readJson(path) {
  return JSON.parse(await readFile(path, "utf8"));
}

/**
 * Runs npm, its output on stderr.
 *
 * @param {readonly string[]} args
 * @param {string} folder
 * @returns {Promise<number>}
 */
export async function npm(args, folder) {
  // The npm that runs this script, if one does: it need not be on the PATH.
  const path = process.env.npm_execpath ?? "";
  const [command, ...first] = basename(path) === "npm-cli.js" ? [process.execPath, path] : ["npm"];
  try {
    return await run(command, [...first, ...args], { cwd: folder, stdio: ["ignore", 2, 2] });
  } catch (cause) {
    throw new SetupError(`npm cannot be started (${cause.message}). It comes with Node; check the PATH.`, { cause });
  }
}

/**
 * Whether the packages are those of package-lock.json, whoever installed them.
 *
 * @param {string} lockFile @param {string} installedFile
 */
async function isInstalled(lockFile, installedFile) {
  const wanted = await readPackages(lockFile);
  const present = await readPackages(installedFile);
  if (wanted === undefined || present === undefined) return false;
  return Object.entries(wanted).every(
    ([path, { version, link, optional }]) =>
      !path.includes("node_modules/") ||
      (present[path] === undefined
        ? optional === true // for another platform
        : present[path].version === version && present[path].link === link),
  );
}

/** @param {string} path */
async function readPackages(path) {
  try {
    return (await readJson(path)).packages;
  } catch {
    return undefined; // missing or broken: npm makes it anew
  }
}

/**
 * Everything the build depends on, one file a line. Tests are left out: they are not built.
 *
 * @param {readonly string[]} packages
 */
async function describeSources(packages) {
  const files = [join(root, "tsconfig.json"), join(root, "tsconfig.base.json"), dropInScript, dropInDeclarations];
  files.push(commandScript);
  for (const folder of packages) {
    files.push(...["package.json", "tsconfig.json"].map((name) => join(folder, name)).filter(existsSync));
    const entries = readdirSync(join(folder, "src"), { recursive: true, withFileTypes: true });
    const sources = entries.filter(({ name }) => /(?<!\.test)\.m?ts$/.test(name));
    files.push(...sources.map(({ parentPath, name }) => join(parentPath, name)));
  }
  const lines = describeFiles(files);
  const tools = await Promise.all(
    ["rolldown", "typescript", "yaml"].map(async (name) => {
      const { version } = await readJson(join(modules, name, "package.json"));
      return `${name} ${version}\n`;
    }),
  );
  return [...tools, ...lines].join("");
}

/** @param {string[]} files */
function describeFiles(files) {
  return files.sort(byCodeUnit).map((file) => {
    const { mtimeMs, size } = statSync(file);
    return `${file.slice(root.length)} ${size} ${mtimeMs}\n`;
  });
}

/** @param {string} path */
async function readStamp(path) {
  try {
    return await readFile(path, "utf8");
  } catch {
    return undefined;
  }
}

/** @param {string} path @param {string} content */
async function writeStamp(path, content) {
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, content);
}

/** @param {string} a @param {string} b */
export function byCodeUnit(a, b) {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** @param {string | Buffer} content */
function hashOf(content) {
  return createHash("sha256").update(content).digest("hex");
}

/** @param {number} code @param {string} message */
function assertSuccess(code, message) {
  if (code === 0) return;
  throw new SetupError(code === 130 || code === 143 ? "Interrupted." : message, { exitCode: code });
}

/** @param {string} text */
function tell(text) {
  process.stderr.write(`  ${text} …\n`);
}

/**
 * Runs `work`; of a failure that a person can do something about, the message is shown and nothing else.
 *
 * @param {() => Promise<number>} work Resolves to the exit code.
 */
export async function runScript(work) {
  try {
    process.exitCode = await work();
  } catch (error) {
    if (!(error instanceof SetupError)) throw error;
    process.stderr.write(`${error.message}\n`);
    process.exitCode = error.exitCode;
  }
}
