/** What a program, or its app command, does with its files after `app.synth()`. */
import { readFile, stat, symlink } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, test } from "vitest";
import { createProgramFolder, type Files, type ProgramFolder, type Project } from "../support/program-folder.ts";

let folder: ProgramFolder;
beforeAll(async () => {
  folder = await createProgramFolder({ also: ["deploy"] }); // for --format compiled
});
afterAll(() => folder[Symbol.asyncDispose]());

interface Parts {
  readonly library?: string;
  readonly props?: string;
  readonly before?: string;
}

/** Three charts with a ConfigMap each, of which c depends on b and b on a. */
const program = (after: string, { library = "@slipway/core", props = "", before = "" }: Parts = {}): string => `
import * as fs from "node:fs";
import { join } from "node:path";
import { ApiObject, App, Chart } from "${library}";
const app = new App(${props});
const make = (app, name) => new ApiObject(new Chart(app, name), "x", { apiVersion: "v1", kind: "ConfigMap", metadata: { name }, data: { tag: "TAG" } });
const [a, b, c] = ["a", "b", "c"].map((name) => make(app, name));
c.addDependency(b);
b.addDependency(a);
const at = (name) => join(app.outdir, name);
const edit = (name, from, to) => fs.writeFileSync(at(name), fs.readFileSync(at(name), "utf8").replace(from, to));
${before}
app.synth();
${after}
`;

const names = ["0000-a.k8s.yaml", "0001-b.k8s.yaml", "0002-c.k8s.yaml"] as const;
const index = 'fs.writeFileSync(at("kustomization.yaml"), JSON.stringify({ resources: fs.readdirSync(app.outdir) }));';
const configMap = (name: string): string => `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n`;

const projectWith = (after: string, parts: Parts = {}, more: Files = {}): Promise<Project> =>
  folder.project({ "main.mjs": program(after, parts), "cdk8s.yaml": "app: node main.mjs\n", ...more });

/** Each object as plan and apply get it: `name=tag by component after dependencies`. */
async function compiled(project: Project, source: string): Promise<string[]> {
  const { code, stdout, stderr } = await project.synth([source, "--stdout", "--format", "compiled"]);
  if (code !== 0 || stderr !== "") throw new Error(stderr);
  const lines = stdout
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  return lines.map(({ object, transformer, dependsOn = [] }) => {
    const needs = dependsOn.map((at: number) => ` after ${lines[at].object.metadata.name}`).join("");
    return `${object.metadata.name}=${object.data?.tag} by ${transformer}${needs}`;
  });
}

describe.for(["main.mjs", "cdk8s.yaml"])("started as %s,", (source) => {
  test.concurrent.for(["@slipway/core", "cdk8s"])(
    "a program on %s lists its own outdir",
    async (library, { expect }) => {
      const after = `${index}\nfs.accessSync(join(process.cwd(), app.outdir));\nif (process.env.FAIL) process.exit(3);`;
      const project = await projectWith(after, { library, props: '{ outdir: "rendered" }' });
      expect((await project.synth([source], { FAIL: "1" })).code).toBe(1);
      expect((await project.synth([source, "--check"])).stdout).toContain("+++ rendered/kustomization.yaml");
      expect((await project.synth([source, "--stdout"])).stdout).toMatch(/^apiVersion(?!.*resources)/s);
      expect(await project.files(".")).toEqual(["cdk8s.yaml", "main.mjs"]);
      expect((await project.synth([source])).stderr).toBe("rendered: 4 files, 4 new\n");
      expect(JSON.parse(await project.read("rendered/kustomization.yaml"))).toEqual({ resources: names });
    },
  );

  test.concurrent("edited, renamed, moved and added objects are applied, with their dependencies", async ({
    expect,
  }) => {
    const project = await projectWith(`
      edit("${names[0]}", "TAG", "v2");
      edit("${names[1]}", "name: b", "name: b2\\n  namespace: other");
      fs.mkdirSync(at("sub"));
      fs.renameSync(at("${names[2]}"), at("sub/moved.yaml"));
      fs.writeFileSync(at("sub/added.yaml"), ${JSON.stringify(configMap("added"))});
      ${index}`);
    expect(await compiled(project, source)).toEqual([
      "a=v2 by ApiObject",
      "b2=TAG by ApiObject after a",
      "added=undefined by the program",
      "c=TAG by ApiObject after b2",
    ]);
  });

  test.concurrent("an object that waited for a deleted one waits for what that did", async ({ expect }) => {
    const project = await projectWith(`fs.rmSync(at("${names[1]}"));`);
    expect(await compiled(project, source)).toEqual(["a=TAG by ApiObject", "c=TAG by ApiObject after a"]);
  });

  test.concurrent("an edit is validated, and can also mend an object", async ({ expect }) => {
    const project = await projectWith(`edit("${names[0]}", /^data:/m, "dta:");`);
    const { code, stderr } = await project.synth([source]);
    expect(code).toBe(1);
    expect(stderr).toMatch(/UNKNOWN_FIELD {2}a\/x\n.*edited in 0000-a\.k8s\.yaml\): dta: /);
    const parts = { props: "{ yamlOutputType: 0 }", before: 'make(app, "__NAME__");' };
    await project.write({ "main.mjs": program('edit("app.k8s.yaml", "__NAME__", "d");', parts) });
    expect((await project.synth([source])).stderr).toBe("dist: 1 file, 1 new\n");
  });

  test.concurrent.for(["SIGINT", "SIGTERM"])("%s removes the private folder", async (signal, { expect }) => {
    const pid = source === "main.mjs" ? "process.pid" : "process.ppid";
    const more = { "cdk8s.yaml": "app: exec node main.mjs\n", "tmp/keep": "" };
    const project = await projectWith(`process.kill(${pid}, "${signal}");`, {}, more);
    expect((await project.synth([source], { TMPDIR: join(project.path, "tmp") })).code).toBeUndefined();
    expect(await project.files(".")).toEqual(["cdk8s.yaml", "main.mjs", "tmp/keep"]);
  });

  test.concurrent("a scratch App of the original cdk8s is no output", async ({ expect }) => {
    const before = `
      const outdir = fs.mkdtempSync(join((await import("node:os")).tmpdir(), "scratch-"));
      const scratch = new App({ outdir });
      make(scratch, "scratch");
      scratch.synth();
      fs.rmSync(join(outdir, "scratch.k8s.yaml"));
      fs.rmdirSync(outdir);`;
    const project = await projectWith("", { library: "cdk8s", before });
    expect((await project.synth([source])).stderr).toBe("dist: 3 files, 3 new\n");
  });

  test.concurrent("a change to the real folder gets a warning", async ({ expect }) => {
    const after =
      'fs.writeFileSync("out/index.txt", ""); fs.rmSync("out/old.yaml"); fs.writeFileSync("out/built.js", "");';
    const project = await projectWith(
      after,
      { props: '{ outdir: "out" }' },
      { "out/old.yaml": "", "out/own.yaml": "" },
    );
    const { code, stderr } = await project.synth([source]);
    expect(code).toBe(0);
    expect(stderr).toMatch(
      /^warning: the program changed the real output folder \(out\/old\.yaml\W.*out\/index\.txt\)\..* app\.outdir /,
    );
    await project.write({
      "main.mjs": program("", { props: '{ outdir: "out" }', before: 'fs.rmSync("out", { recursive: true });' }),
    });
    expect((await project.synth([source, "--stdout"])).stderr).toContain("changed the real output folder (out).");
  });
});

test.concurrent("an app command edits the files in CDK8S_OUTDIR, whatever the project's path", async ({ expect }) => {
  const project = await folder.project({
    "my app/main.mjs": program("", { props: '{ outdir: "dist" }' }),
    "my app/cdk8s.yaml": `app: node main.mjs && cd $CDK8S_OUTDIR && sed s/TAG/v3/ ${names[2]} > new && mv new ${names[2]}\n`,
  });
  expect(await compiled(project, "my app")).toEqual([
    "a=TAG by ApiObject",
    "b=TAG by ApiObject after a",
    "c=v3 by ApiObject after b",
  ]);
});

test.concurrent("a failure to find the files in the real folder names app.outdir", async ({ expect }) => {
  const project = await projectWith(
    "",
    {},
    { "cdk8s.yaml": "app: node main.mjs && cat dist/*.yaml\n", "reads.mjs": program('fs.readdirSync("dist");') },
  );
  for (const source of ["cdk8s.yaml", "reads.mjs"]) {
    const { code, stderr } = await project.synth([source]);
    expect(code).toBe(1);
    expect(stderr).toContain("reach dist only when the program has ended. Build the path from app.outdir");
  }
});

test.concurrent("files without objects are copied as they are, and removed when they are no longer made", async ({
  expect,
}) => {
  const copies = {
    "kustomization.yaml":
      "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\npatches:\n  - path: patch.yaml\n",
    "patch.yaml": configMap("a"),
    "Chart.yaml": "apiVersion: v2\nname: shop\n",
    "values.yaml": "kind: DaemonSet\n",
    "index.json": '["a"]',
    "broken.yaml": "a: [",
  };
  const project = await projectWith(`
    for (const [name, text] of Object.entries(${JSON.stringify(copies)})) fs.writeFileSync(at(name), text);
    fs.writeFileSync(at("run"), Buffer.from([0, 255, Number(process.env.BYTE ?? 254)]), { mode: 0o700 });`);
  expect(await compiled(project, "main.mjs")).toHaveLength(3);
  expect((await project.synth(["main.mjs"])).stderr).toBe("dist: 10 files, 10 new\n");
  for (const [name, text] of Object.entries(copies)) expect(await project.read(`dist/${name}`)).toBe(text);
  expect([...(await readFile(join(project.path, "dist/run")))]).toEqual([0, 255, 254]);
  expect((await stat(join(project.path, "dist/run"))).mode & 0o777).toBe(0o700);
  expect((await project.synth(["main.mjs", "--check"], { BYTE: "253" })).stdout).toBe(
    "--- dist/run\n+++ dist/run\n# It is a binary file.\n",
  );
  await project.write({ "main.mjs": program("") });
  await project.synth(["main.mjs"]);
  expect(await project.files("dist")).toEqual([".slipway-synth", ...names]);
});

test.concurrent.for([
  {
    what: "an added duplicate",
    after: `fs.copyFileSync(at("${names[0]}"), at("copy.yaml"));`,
    says: "DUPLICATE_OBJECT",
  },
  {
    what: "an added object without a version",
    after: 'fs.writeFileSync(at("x.yaml"), "kind: Pod\\nmetadata: {}");',
    says: "x.yaml:1:1: apiVersion is missing",
  },
  { what: "an edit that breaks the YAML", after: `edit("${names[0]}", "TAG", "[");`, says: `${names[0]}:` },
  {
    what: "the private path in an added file",
    after: 'fs.writeFileSync(at("index.txt"), "\\n" + app.outdir);',
    says: "dist/index.txt:2: has the path of the private folder",
  },
  {
    what: "the private path in an object",
    after:
      'const root = new App({ outdir: "root" }); make(root, "r").metadata.addAnnotation("path", app.outdir); root.synth();',
    says: "read app.outdir before app.synth()",
  },
  { what: "a file beside the outdir", after: 'fs.writeFileSync(at("../x"), "");', says: "x: the path leads out of" },
  {
    what: "a read beside the outdir",
    after: 'fs.readFileSync(at("../main.mjs"));',
    says: "only the files of this run",
  },
  {
    what: "moving the output away",
    after: "fs.rmSync(app.outdir, { recursive: true });",
    says: "removed all files from app.outdir",
  },
])("$what is refused", async ({ after, says }, { expect }) => {
  const project = await projectWith(after);
  const { code, stderr } = await project.synth(["main.mjs"]);
  expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining(says) });
  expect(await project.files(".")).toEqual(["cdk8s.yaml", "main.mjs"]);
});

test.concurrent("Apps see each other's files, and each folder gets its own", async ({ expect }) => {
  const project = await projectWith(`
    for (const name of ["test", "live"]) {
      const inner = new App({ outdir: "dist/inner" });
      make(inner, "d");
      inner.synth();
      fs.renameSync(join(inner.outdir, "d.k8s.yaml"), join(inner.outdir, name + ".yaml"));
    }
    fs.writeFileSync(at("list"), fs.readdirSync(at("inner")).join());
    fs.symlinkSync("inner", at("latest"));`);
  const { code, stderr } = await project.synth(["main.mjs"]);
  expect(code).toBe(0);
  expect(stderr).toMatch(/^warning: dist\/latest: not kept, because it is a link to a folder/);
  expect(await project.read("dist/list")).toBe("live.yaml,test.yaml");
  expect(await project.files("dist/inner")).toEqual([".slipway-synth", "live.yaml", "test.yaml"]);
});

test.concurrent("a stream has the objects of two Apps that write the same file", async ({ expect }) => {
  const second = `const other = new App({ yamlOutputType: 0 }); make(other, "d"); other.synth(); edit("app.k8s.yaml", "TAG", "v2");`;
  const project = await projectWith(second, { props: "{ yamlOutputType: 0 }" });
  expect((await compiled(project, "main.mjs")).map((line) => line.split(" ")[0])).toEqual([
    "a=TAG",
    "b=TAG",
    "c=TAG",
    "d=v2",
  ]);
});

test.concurrent("a second synth() replaces the files of the first, and the App's checks outlast an edit", async ({
  expect,
}) => {
  const project = await projectWith(
    `app.node.tryRemoveChild("c"); app.synth(); edit("${names[1]}", "name: b", "name: a");`,
    { props: '{ checks: { DUPLICATE_OBJECT: "ignore" } }' },
  );
  expect((await project.synth(["main.mjs"])).stderr).toBe("dist: 2 files, 2 new\n");
});

test.concurrent("an edit outlasts an App that writes the same file", async ({ expect }) => {
  const second = `edit("app.k8s.yaml", "TAG", "v2"); const other = new App({ yamlOutputType: 0 }); make(other, "d"); other.synth();`;
  const lines = await compiled(await projectWith(second, { props: "{ yamlOutputType: 0 }" }), "main.mjs");
  expect(lines.map((line) => line.split(" ")[0])).toEqual(["a=v2", "b=TAG", "c=TAG", "d=TAG"]);
});

test.concurrent("two Apps whose files are merged keep their dependencies", async ({ expect }) => {
  const project = await projectWith(`
    const other = new App();
    make(other, "e").addDependency(make(other, "d"));
    other.synth();
    const texts = fs.readdirSync(app.outdir).map((name) => fs.readFileSync(at(name), "utf8"));
    for (const name of fs.readdirSync(app.outdir)) fs.rmSync(at(name));
    fs.writeFileSync(at("all.yaml"), texts.join("---\\n"));`);
  expect(await compiled(project, "main.mjs")).toEqual(
    expect.arrayContaining(["b=TAG by ApiObject after a", "e=TAG by ApiObject after d"]),
  );
});

test.concurrent("hand-written files are neither left out of an index nor overwritten in silence", async ({
  expect,
}) => {
  const own = { "dist/sealed.yaml": configMap("s"), "dist/values.yaml": "a: 1", "dist/kustomization.yaml": "{}" };
  const project = await projectWith(index, {}, own);
  expect((await project.synth(["main.mjs"])).stderr).toMatch(
    /^warning: dist\/sealed\.yaml: not in the kustomization.*\nwarning: dist\/kustomization\.yaml: overwritten/,
  );
  await project.write({ "main.mjs": program(`${index} edit("kustomization.yaml", "[", '["./sealed.yaml",');`) });
  expect((await project.synth(["main.mjs"])).stderr).toBe("dist: 4 files, 1 changed\n");
});

test.concurrent("the first run in a folder of cdk8s names what the program no longer makes", async ({ expect }) => {
  const project = await projectWith("", {}, { "dist/old.k8s.yaml": configMap("old") });
  expect((await project.synth(["main.mjs"])).stderr).toMatch(
    /^warning: dist\/old\.k8s\.yaml: not made by this program/,
  );
  expect((await project.synth(["main.mjs"])).stderr).not.toContain("warning");
});

test.concurrent("what only kustomize reads is not applied", async ({ expect }) => {
  const local = `${configMap("local")}  annotations:\n    config.kubernetes.io/local-config: "true"\n`;
  const added = {
    "kustomization.yaml": JSON.stringify({
      patches: [{ patch: "[]" }],
      transformers: ["t.yaml"],
      generators: ["./g.yaml"],
      configMapGenerator: [{ files: ["key=c.yaml"] }],
      secretGenerator: [{ files: ["s.yaml"] }],
    }),
    ...Object.fromEntries(["t", "g", "c", "s"].map((name) => [`${name}.yaml`, configMap(name)])),
    "local.yaml": local,
    "mixed.yaml": `${local}---\n${configMap("d")}`,
  };
  const project = await projectWith(
    `for (const [name, text] of Object.entries(${JSON.stringify(added)})) fs.writeFileSync(at(name), text);`,
  );
  const applied = (await compiled(project, "main.mjs")).map((line) => line.split("=")[0]);
  expect(applied).toEqual(["a", "b", "c", "d"]);
});

test.concurrent("a stream separates a file without a final newline from the next", async ({ expect }) => {
  const project = await projectWith(`edit("${names[0]}", /\\n$/, "");`);
  expect((await project.synth(["main.mjs", "--stdout"])).stdout.match(/^---$/gm)).toHaveLength(2);
});

test.concurrent("CDK8S_OUTDIR has the files through a link to the project, or a warning says why not", async ({
  expect,
}) => {
  const command = `app: node main.mjs && rm $CDK8S_OUTDIR/${names[2]}\n`;
  const project = await folder.project({
    "real/main.mjs": program("", { props: '{ outdir: "rendered" }' }),
    "real/cdk8s.yaml": command,
  });
  await symlink("real", join(project.path, "link"));
  expect((await project.synth(["link"])).stderr).toContain('sets another outdir. Set "output: rendered"');
  await project.write({ "real/cdk8s.yaml": `${command}output: rendered\n` });
  expect((await project.synth(["link"])).stderr).toBe("link/rendered: 2 files, 2 new\n");
});

test.concurrent("an app command runs on a Node that cannot require an ES module", async ({ expect }) => {
  const more = { "cdk8s.yaml": "app: node --no-experimental-require-module main.mjs\n" };
  const project = await projectWith("", { library: "cdk8s" }, more);
  expect((await project.synth([])).stderr).toBe("dist: 3 files, 3 new\n");
});

test.concurrent.for([
  `process.once("beforeExit", () => setTimeout(change));`,
  `process.on("exit", change);`,
  `process.on("exit", change); process.exit();`,
])("the work of a handler counts once: %s", async (after, { expect }) => {
  const project = await projectWith(`const change = () => edit("${names[0]}", "TAG", "TAG2"); ${after}`);
  expect((await compiled(project, "main.mjs"))[0]).toBe("a=TAG2 by ApiObject");
});

test.concurrent("an import() of an alias does not run the program twice", async ({ expect }) => {
  const files = {
    "tsconfig.json": '{ "compilerOptions": { "paths": { "@lib/*": ["./lib/*"] } } }',
    "lib/post.mjs": 'console.log("post");',
    "computed.mjs": program('console.log("ran"); await import(["@lib", "post.mjs"].join("/"));'),
    "static.mjs": program('import "@lib/post.mjs";'),
  };
  const project = await projectWith('console.log("ran"); await import("@lib/post.mjs");', {}, files);
  expect((await project.synth(["main.mjs"])).stderr).toBe("ran\npost\ndist: 3 files, 3 new\n");
  expect((await project.synth(["computed.mjs"])).stderr).toMatch(/^ran\nerror: .*the extension \.mts/s);
  expect(await project.synth(["static.mjs", "--stdout"])).toMatchObject({ code: 0, stderr: "post\n" });
});

test.concurrent("a kustomization that is empty, because it lists the real folder, is not delivered", async ({
  expect,
}) => {
  const before = "const real = app.outdir; fs.mkdirSync(real, { recursive: true });";
  const after = index.replace("readdirSync(app.outdir)", "readdirSync(real)");
  const project = await projectWith(after, { props: '{ outdir: "out" }', before });
  const { code, stderr } = await project.synth(["main.mjs"]);
  expect([code, stderr]).toEqual([1, expect.stringContaining("error: out/kustomization.yaml names no resources")]);
  await expect(stat(join(project.path, "out/kustomization.yaml"))).rejects.toThrow("ENOENT");
});

test.concurrent("a kustomization whose files another format renames gets a warning", async ({ expect }) => {
  const { code, stderr } = await (await projectWith(index)).synth(["main.mjs", "--format", "json"]);
  expect([code, stderr]).toEqual([0, expect.stringContaining(`dist/kustomization.yaml names ${names.join(", ")}`)]);
});
