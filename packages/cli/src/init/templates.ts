/** The projects that `slipway init` can write. */
import type { JsonObject } from "@slipway/objects";
import { kindFiles } from "./kind-files.ts";
import { platformFiles } from "./platform-files.ts";
import { programFiles } from "./program-files.ts";
import { kindReadme, programReadme } from "./readmes.ts";

export interface Template {
  /** `core` and `command` are the project's names for the core library and for the command's package. */
  files(core: string, command: string): [string, string][];
  /** The folder of the TypeScript sources. */
  readonly sources: string;
  readonly hasKinds: boolean;
  readonly scripts: Readonly<Record<string, string>>;
  /** The script that the user should run first. */
  readonly firstScript: string;
  /** A line on what to do after that. @default none */
  readonly hint?: string;
  /** @default none */
  readonly environments?: JsonObject;
}

function checkScripts(input: string): Readonly<Record<string, string>> {
  return { check: `tsc && slipway check --strict ${input}`, typecheck: "tsc", test: "node --test" };
}

export const templates: Readonly<Record<"program" | "kind" | "platform", Template>> = {
  program: {
    files: (core, command) => [...programFiles(core, command), ["README.md", programReadme]],
    sources: ".",
    hasKinds: false,
    scripts: { synth: "slipway synth main.ts", ...checkScripts("main.ts") },
    firstScript: "synth",
  },
  kind: {
    files: (core, command) => [...kindFiles(core, command), ["README.md", kindReadme]],
    sources: ".",
    hasKinds: true,
    scripts: {
      synth: "slipway synth web-app.ts",
      ...checkScripts("--all-kinds"),
      render: "slipway kinds render web-app.ts shop.yaml",
    },
    firstScript: "render",
    hint: "To run the kind without a cluster: node_modules/.bin/slipway dev",
  },
  platform: {
    files: platformFiles,
    sources: "kinds",
    hasKinds: true,
    scripts: {
      start: "slipway dev kinds --config environments/dev.yaml",
      import: "slipway import kinds --output kinds/imports",
      "import:chart": "slipway import charts/memcached --output kinds/imports",
      "import:operator": "slipway import operators --output kinds/imports",
      ...checkScripts("--all-kinds --config environments/dev.yaml"),
    },
    firstScript: "start",
    hint: "README.md leads from there to a Site in your cluster.",
    environments: platformEnvironments("staging"),
  },
};

export function platformEnvironments(stagingContext: string): JsonObject {
  // Without a namespace, the set would be looked for in whichever namespace the context has at the moment.
  const set = { set: "platform", namespace: "default" };
  return {
    staging: { context: stagingContext, ...set, config: "environments/staging.yaml" },
    production: { context: "production", ...set, config: "environments/production.yaml" },
  };
}

const compilerOptions = {
  target: "ES2023",
  module: "nodenext",
  types: ["node"],
  strict: true,
  noEmit: true,
  allowImportingTsExtensions: true,
  skipLibCheck: true,
};

/** `.slipway/` holds the keys of `slipway dev`, and a program's `dist/` may hold Secrets. That of kinds is committed for GitOps. */
function ignoredBy({ hasKinds }: Template): string {
  return `node_modules/\n${hasKinds ? "" : "dist/\n"}.slipway/\n`;
}

/** The files of a new project, by name, except package.json and the types of the built-in kinds. */
export function projectFiles(core: string, command: string, template: Template): ReadonlyMap<string, string> {
  // The generated classes are many, so the compiler reads only those that the code imports.
  const sources = { include: ["**/*.ts", "**/*.mts"], exclude: ["**/node_modules", "**/imports", "dist"] };
  return new Map([
    ...template.files(core, command),
    ["tsconfig.json", `${JSON.stringify({ compilerOptions, ...sources }, undefined, 2)}\n`],
    [".gitignore", ignoredBy(template)],
    [
      ".gitattributes",
      "# Generated files are compared byte for byte, so a checkout keeps LF on Windows too.\n* text=auto eol=lf\n",
    ],
  ]);
}
