/** The fixtures in `data/`: what each release stored. `data-command.ts` records one. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import type { JsonObject } from "@slipway/objects";

export interface Fixture {
  /** Inputs, the data folder `data` and the output folder `out`: contents in base64, by path. */
  readonly files: Readonly<Record<string, string>>;
  /** The options of `slipway dev`, apart from its storage. */
  readonly flags: readonly string[];
  /** What the release served from the data folder, by path. */
  readonly served: Readonly<Record<string, JsonObject>>;
  /** The same cluster in etcd, if the release could use it. Keys and values are in base64. */
  readonly etcd?: Pick<Fixture, "served"> & { readonly pairs: readonly { key: string; value?: string }[] };
}

const folder = join(import.meta.dirname, "data");
const extension = ".json.gz";

export function readFixtures(): (Fixture & { readonly release: string })[] {
  return readdirSync(folder).map((name) => ({
    release: name.slice(0, -extension.length),
    ...JSON.parse(gunzipSync(readFileSync(join(folder, name))).toString()),
  }));
}

export function writeFixture(release: string, fixture: Fixture): void {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, release + extension), gzipSync(JSON.stringify(fixture), { level: 9 }));
}

export function unpack(files: Fixture["files"], target: string): void {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(target, path)), { recursive: true, mode: 0o700 });
    writeFileSync(join(target, path), content, { encoding: "base64", mode: 0o600 });
  }
}
