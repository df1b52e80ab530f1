/** The kind modules of `slipway dev`: publishes them at the start and on each save, and reports what becomes of them. */

import { existsSync, statSync } from "node:fs";
import { basename, dirname, extname } from "node:path";
import { findKindModules, isSourceFile, readConfigFile } from "@slipway/inputs";
import type { BuiltKind, KindError } from "@slipway/kinds/build";
import { kindDefinitionKind } from "@slipway/kinds/definitions";
import { stateOf } from "@slipway/kinds/operations";
import {
  buildModule,
  FileFacts,
  innermostFirst,
  publishKind,
  refuseUndeclared,
  whenServed,
} from "@slipway/kinds/publish";
import { type KubeClient, type KubernetesObject, SlipwayError, textAt } from "@slipway/objects";
import { abortScope, followObjects } from "@slipway/objects/cluster";
import { SourceWatcher } from "../source-watcher.ts";
import { findLoadedExamples, markExample, sharedSources } from "./examples.ts";
import { markSaved } from "./mark-saved.ts";
import { findSaveWarnings } from "./save-warnings.ts";

export type KindEvent =
  /** A saved module was published again. */
  | {
      readonly type: "reloaded";
      readonly module: string;
      readonly wasBroken: boolean;
      readonly warnings?: readonly string[];
    }
  /** A saved example was not published, because the user has changed its definition in the cluster. */
  | { readonly type: "skipped"; readonly module: string; readonly kind: string }
  /** A module cannot be built or published. Files in the message are relative to its folder. */
  | {
      readonly type: "failed";
      readonly module: string;
      readonly message: string;
      readonly isReload: boolean;
      readonly hasRunningCode: boolean;
      /** Whether the module is sound, and only lacks helm. @default false */
      readonly lacksHelm?: boolean;
    }
  | { readonly type: "ready"; readonly kind: string; readonly message: string }
  | { readonly type: "stalled"; readonly kind: string; readonly reason: string; readonly message: string };

interface KindReloaderOptions {
  /** Absolute: a module or a folder. @default only kinds that others publish are reported on */
  readonly path?: string | undefined;
  /** Set if the modules are the examples of this version of Slipway, which never replace a definition that the user has changed. */
  readonly exampleVersion?: string | undefined;
  /** Absolute. */
  readonly configFile?: string | undefined;
  readonly client: KubeClient;
  onEvent(event: KindEvent): void;
  onError(error: unknown): void;
  /** Is told once, at the start, which modules have yet to be built and served. */
  onLoading?(modules: readonly string[]): void;
}

interface ModuleState {
  /** What its last build has read. */
  readonly files: readonly string[];
  readonly isBroken: boolean;
  /** The definition of its last good build. */
  readonly name?: string | undefined;
  readonly configKeys?: BuiltKind["configKeys"];
}

/** The start does not wait longer than this for a kind to be served. */
const PATIENCE_MS = 30_000;

export class KindReloader implements AsyncDisposable {
  readonly #options: KindReloaderOptions;
  readonly #scope = abortScope();
  readonly #modules = new Map<string, ModuleState>();
  readonly #watcher: SourceWatcher;
  readonly #reporting: Promise<void>;
  /** The last outcome of each definition. */
  readonly #reported = new Map<string, string>();
  #work: Promise<void>;
  #hasStarted = false;
  /** The modules that are not published because the config has a key that no kind declares. */
  #held: readonly string[] = [];
  /** Resolves, once the modules are served or refused, to the kinds of the cluster. It never rejects. */
  readonly started: Promise<readonly KubernetesObject[]>;

  constructor(options: KindReloaderOptions) {
    const { client } = options;
    const { signal } = this.#scope;
    const onError = (error: unknown): undefined => void (signal.aborted || options.onError(error));
    this.#options = options;
    this.#watcher = new SourceWatcher((paths) => {
      this.#work = this.#work.then(() => this.#reload(paths)).catch(onError);
    }, onError);
    const follower = { changed: (definition: KubernetesObject) => this.#report(definition), deleted: () => {} };
    this.#reporting = followObjects(client, kindDefinitionKind, follower, { signal, onError: () => {} });
    this.started = this.#start().catch((error: unknown) => onError(error) ?? []);
    this.#work = this.started.then(() => {
      this.#hasStarted = true;
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#scope.end();
    this.#watcher[Symbol.dispose]();
    await Promise.all([this.#work, this.#reporting]);
  }

  async #start(): Promise<readonly KubernetesObject[]> {
    const { path, exampleVersion: version, configFile, client } = this.#options;
    const definitions = async (): Promise<readonly KubernetesObject[]> => (await client.list(kindDefinitionKind)).items;
    if (path === undefined) return definitions();
    this.#watcher.add(statSync(path).isDirectory() ? path : dirname(path));
    if (configFile !== undefined) this.#watcher.add(dirname(configFile));
    const [modules, present] = [findKindModules(path), await definitions()];
    const shared = version === undefined ? [] : sharedSources(path, modules);
    for (const module of modules) this.#remember(module, { files: [module, ...shared], isBroken: false });
    const loaded = version === undefined ? [] : findLoadedExamples({ modules, shared, version }, present);
    const missing = modules.filter((module) => !loaded.includes(module));
    this.#options.onLoading?.(missing);
    await this.#load(missing);
    return definitions();
  }

  async #reload(paths: ReadonlySet<string>): Promise<void> {
    const { path = "", configFile = "" } = this.#options;
    // A module that cannot be built may lack a file, and that may appear in a new folder.
    const sources = [...paths].filter((each) => isSourceFile(each) || [".json", ""].includes(extname(each)));
    const isImported = [...this.#modules.values()].some(({ files }) => files.some((file) => paths.has(file)));
    if (sources.length === 0 && !paths.has(configFile) && !isImported) return;
    for (const each of sources) if (mayHoldSources(each)) this.#watcher.add(each);
    const isStale = (module: string): boolean => {
      const state = this.#modules.get(module);
      if (this.#held.includes(module)) return true;
      if (state === undefined || [module, configFile, ...state.files].some((file) => paths.has(file))) return true;
      return state.isBroken && sources.some((each) => extname(each) !== "" || mayHoldSources(each));
    };
    for (const module of this.#modules.keys()) if (!existsSync(module)) this.#modules.delete(module);
    await this.#load([...new Set([...this.#modules.keys(), ...findKindModules(path)])].filter(isStale));
  }

  async #load(modules: readonly string[]): Promise<void> {
    const facts = new FileFacts();
    const built = await Promise.all(
      modules.map(async (module) => {
        try {
          const { config, locate } = await this.#readConfig();
          return [{ module, kind: withoutMinReady(await buildModule(module, config, facts, locate)) }];
        } catch (error) {
          this.#fail(module, error);
          return [];
        }
      }),
    );
    this.#held = this.#hasStarted && !(await this.#checkConfig(built.flat())) ? modules : [];
    if (this.#held.length > 0) return;
    const serving = new Map<string, Promise<void>>();
    for (const { module, kind } of innermostFirst(built.flat())) {
      const { name = "" } = kind.definition.metadata;
      // At the start, a kind waits only for those that it creates, and for a module that has taken its name.
      const before = this.#hasStarted ? [...serving.keys()] : [name, ...kind.definition.spec.creates];
      serving.set(
        name,
        Promise.all(before.map((each) => serving.get(each))).then(() => this.#serve(module, kind)),
      );
    }
    for (const result of await Promise.allSettled(serving.values()))
      if (result.status === "rejected") throw result.reason;
    if (!this.#hasStarted && !this.#scope.signal.aborted) await this.#checkConfig([]);
  }

  /** Errors name the config file without its folder, as they name the modules. */
  #readConfig(): ReturnType<typeof readConfigFile> {
    const { configFile } = this.#options;
    return readConfigFile(configFile && basename(configFile), { cwd: dirname(configFile ?? "") });
  }

  /** Publishes a kind, and at the start also waits until it is served. */
  async #serve(module: string, kind: BuiltKind): Promise<void> {
    if (this.#scope.signal.aborted) return;
    const name = await this.#publish(module, kind).catch((error: unknown) => this.#fail(module, error, kind.files));
    if (name === undefined || this.#hasStarted) return;
    const { signal, end } = abortScope(this.#scope.signal, PATIENCE_MS);
    await whenServed(name, this.#options.client, signal).then(end, end);
  }

  /** Reports the keys that no kind declares, and returns whether there are none. A module that cannot be built may declare any. */
  async #checkConfig(built: readonly { readonly module: string; readonly kind: BuiltKind }[]): Promise<boolean> {
    const { configFile } = this.#options;
    const [first] = [...built.map(({ module }) => module), ...this.#modules.keys()];
    const others = [...this.#modules].flatMap(([path, state]) =>
      built.some(({ module }) => module === path) ? [] : state,
    );
    if (configFile === undefined || first === undefined || others.some(({ name, isBroken }) => isBroken || !name))
      return true;
    try {
      const kinds = [...others, ...built.map(({ kind }) => kind)];
      const { config, locate } = await this.#readConfig();
      refuseUndeclared(config, kinds, locate);
      return true;
    } catch (error) {
      this.#fail(first, error);
      return false;
    }
  }

  /** Returns the name of the definition if it was written. */
  async #publish(module: string, built: BuiltKind): Promise<string | undefined> {
    const { exampleVersion: version, client, onEvent } = this.#options;
    const { metadata, spec } = built.definition;
    const [other] = [...this.#modules].find(([each, { name }]) => each !== module && name === metadata.name) ?? [];
    if (other !== undefined) {
      const fact = `${basename(other)} defines ${metadata.name} too. Rename one of the kinds.`;
      throw new SlipwayError(`${basename(module)}: ${fact}`, { code: "INVALID_KIND" });
    }
    const lack = spec.charts !== undefined ? await describeMissingHelm() : undefined;
    if (lack !== undefined) {
      const message = `${spec.kind} is left out, because it renders a Helm chart, and ${lack}`;
      onEvent({ type: "failed", module, message, isReload: this.#hasStarted, hasRunningCode: false, lacksHelm: true });
      return undefined;
    }
    const wasBroken = this.#modules.get(module)?.isBroken === true;
    this.#remember(module, { files: built.files, isBroken: false, name: metadata.name, configKeys: built.configKeys });
    const kind = version === undefined ? built : await markExample({ module, version }, built, client);
    const warnings: string[] = [];
    if (kind !== undefined) {
      await markSaved(kind.definition, client);
      if (this.#hasStarted) warnings.push(...(await findSaveWarnings(kind.definition, client)));
      await publishKind(kind, client);
    }
    if (this.#hasStarted)
      onEvent(
        kind
          ? { type: "reloaded", module, wasBroken, ...(warnings.length > 0 && { warnings }) }
          : { type: "skipped", module, kind: spec.kind },
      );
    return kind && metadata.name;
  }

  #fail(module: string, error: unknown, read: readonly string[] = []): undefined {
    if (!SlipwayError.isSlipwayError(error)) throw error;
    const { name, files = [] } = this.#modules.get(module) ?? {};
    this.#remember(module, {
      files: [...new Set([...files, ...((error as Partial<KindError>).files ?? read)])],
      isBroken: true,
      name,
    });
    const [isReload, hasRunningCode] = [this.#hasStarted, name !== undefined];
    this.#options.onEvent({ type: "failed", module, message: error.message, isReload, hasRunningCode });
    return undefined;
  }

  #remember(module: string, state: ModuleState): void {
    this.#modules.set(module, state);
    for (const folder of new Set(state.files.map(dirname))) this.#watcher.add(folder);
  }

  #report(definition: KubernetesObject): void {
    const { onEvent } = this.#options;
    const { name = "", uid, generation } = definition.metadata;
    const { state, reason, message } = stateOf(definition);
    const outcome = `${uid} ${generation} ${reason}`;
    if ((state !== "ready" && state !== "stalled") || this.#reported.get(name) === outcome) return;
    this.#reported.set(name, outcome);
    const kind = textAt(definition, "spec", "kind");
    if (state === "stalled") onEvent({ type: "stalled", kind, reason, message });
    else if (this.#hasStarted) onEvent({ type: "ready", kind, message });
  }
}

/** A kind with a chart is not served without helm, because each of its instances would fail. */
async function describeMissingHelm(): Promise<string | undefined> {
  const { findHelm } = await import("@slipway/kinds/helm");
  return findHelm(process.env.PATH ?? "").then(
    () => undefined,
    ({ message }: Error) => message,
  );
}

/** Leaves out `rollout.minReadySeconds`, so that a save reaches all instances without a pause after each wave. */
function withoutMinReady(built: BuiltKind): BuiltKind {
  const { minReadySeconds, ...rollout } = built.definition.spec.rollout ?? {};
  if (minReadySeconds === undefined) return built;
  const definition = { ...built.definition, spec: { ...built.definition.spec, rollout } };
  return {
    ...built,
    definition,
    objects: built.objects.map((each) => (each.kind === definition.kind ? definition : each)),
  };
}

function mayHoldSources(path: string): boolean {
  return (
    !/^\.|^node_modules$/.test(basename(path)) && statSync(path, { throwIfNoEntry: false })?.isDirectory() === true
  );
}
