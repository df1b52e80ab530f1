/**
 * `node scripts/picture.mjs`: runs the program that `slipway init` writes, first with two mistakes in it and then against
 * `slipway dev`, and draws what the terminal shows as docs/first-minutes.svg. Needs a build.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { root, runScript } from "./setup.mjs";

const slipway = join(root, "packages/cli/dist/bin.js");

/** The mistakes that "Start a project" plants, each with the text that it replaces. */
const mistakes = [
  ["replicas: 2", 'replicas: "two"'],
  ["port: 80 }", "port: 80000 }"],
];

await runScript(async () => {
  const home = await mkdtemp(join(tmpdir(), "slipway-picture-"));
  const folder = join(home, "shop");
  await mkdir(folder);
  await symlink(join(root, "node_modules"), join(home, "node_modules"));
  const start = (...args) =>
    spawn(process.execPath, [slipway, ...args], {
      cwd: folder,
      env: { ...process.env, KUBECONFIG: join(folder, ".slipway/kubeconfig") },
      stdio: ["ignore", "pipe", "pipe"],
    });
  const run = async (...args) => {
    const child = start(...args);
    let output = "";
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding("utf8").on("data", (text) => {
        output += text;
      });
    await once(child, "close");
    return output;
  };
  try {
    await run("init");
    const program = join(folder, "main.ts");
    const right = await readFile(program, "utf8");
    await writeFile(
      program,
      mistakes.reduce((text, [from, to]) => text.replace(from, to), right),
    );
    const refused = await run("synth", "main.ts");
    await writeFile(program, right);
    const control = start("dev", "--port", "0");
    for await (const text of control.stdout) if (String(text).includes("kubectl get")) break;
    const applied = await run("apply", "main.ts", "--yes");
    control.kill("SIGINT");
    const shown = [
      ["slipway synth main.ts", refused],
      ["slipway apply main.ts   # to slipway dev: no Docker, no cluster", applied],
    ];
    await writeFile(join(root, "docs/first-minutes.svg"), draw(shown));
  } finally {
    await rm(home, { recursive: true, force: true });
  }
  return 0;
});

/** @param {readonly (readonly [command: string, output: string])[]} shown */
function draw(shown) {
  const lines = shown.flatMap(([command, output]) => [
    `<tspan class="prompt">$</tspan> <tspan class="command">${toXml(command)}</tspan>`,
    ...output.trimEnd().split("\n").map(paint),
    "",
  ]);
  const [lineHeight, margin] = [19, 20];
  const longest = Math.max(...shown.flatMap(([, output]) => output.split("\n").map(({ length }) => length)));
  const width = Math.ceil(longest * 7.85) + 2 * margin;
  const height = lines.length * lineHeight + 2 * margin;
  const texts = lines.map(
    (line, index) => `  <text x="${margin}" y="${margin + (index + 1) * lineHeight - 5}">${line}</text>`,
  );
  return `<svg xmlns="http://www.w3.org/2000/svg" xml:space="preserve" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img">
  <title>A terminal: slipway synth names two mistakes with their lines, and slipway apply brings the program to slipway dev</title>
  <style>
    text { font: 13px ui-monospace, SFMono-Regular, Menlo, Consolas, monospace; fill: #d6deeb; white-space: pre; }
    .prompt, .good { fill: #7fdb8a; } .command { fill: #ffffff; font-weight: bold; } .bad { fill: #ff8b8b; }
  </style>
  <rect width="${width}" height="${height}" rx="8" fill="#10151f"/>
${texts.join("\n")}
</svg>
`;
}

function paint(line) {
  const kind = /^error|^ {2}[A-Z_]+ /.test(line) ? "bad" : /^\+|created/.test(line) ? "good" : undefined;
  return kind === undefined ? toXml(line) : `<tspan class="${kind}">${toXml(line)}</tspan>`;
}

function toXml(text) {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
}
