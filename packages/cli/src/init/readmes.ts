/** The READMEs of new projects. That of the platform is among the example's files. */

const closing = `\`imports/\` has generated classes for Kubernetes' own kinds. \`slipway import crds.yaml\` adds those of an operator's CRDs.

The manual is in \`node_modules/slipway/docs\`.
`;

export const programReadme: string = `# A Slipway program

\`main.ts\` composes Kubernetes objects in TypeScript. Run \`npm install\` once, and then:

| Command | What it does |
| --- | --- |
| \`npm run check\` | Checks the types, and validates the objects as a cluster would. Run it in CI too. |
| \`npm test\` | Runs \`main.test.mjs\`. |
| \`npm run synth\` | Writes the manifests to \`dist/\`. |
| \`node_modules/.bin/slipway apply main.ts\` | Shows a plan for your current cluster, and applies it if you agree. |

${closing}`;

export const kindReadme: string = `# A Slipway kind

\`web-app.ts\` defines the Kubernetes kind \`WebApp\`, and \`shop.yaml\` orders one. Run \`npm install\` once, and then:

| Command | What it does |
| --- | --- |
| \`npm run render\` | Prints the objects that \`shop.yaml\` would get. |
| \`npm run check\` | Checks the types, and tries the kinds of all folders with made-up specs. Run it in CI too. |
| \`npm test\` | Runs \`web-app.test.mjs\`. |
| \`node_modules/.bin/slipway dev\` | Serves the kind to kubectl without a cluster, and reloads it on save. |
| \`npm run synth\` | Writes the objects that publish the kind to \`dist/\`. |
| \`node_modules/.bin/slipway kinds schemas\` | Writes what tenants need for their editor and their CI to \`schemas/\`. |

Once a kind requires a config, add \`--config FILE\` to the scripts in \`package.json\`.

${closing}`;
