import { LIST_FILE } from "./output-folder.ts";
import { allowable } from "./problems.ts";

const codes = Object.entries(allowable)
  .map(([code, meaning]) => `  ${code.padEnd(19)} ${meaning}`)
  .join("\n");

/** Additional help text, beyond the list of options. */
export const helpDetails: string = `
A program runs as it is: there is no build, and types are not checked. It calls app.synth(), or exports its App
(export default app). What it prints goes to stderr. Of a cdk8s.yaml, the "app" command is run. Without a program, the
cdk8s.yaml of the working directory counts.

Formats:
  yaml      as cdk8s writes it
  json      one List in each file
  compiled  with --stdout: one JSON object a line, with the construct that made it

Orders:
  cdk8s     the files and the order of cdk8s
  apply     one file, app.k8s.yaml, in the order in which a cluster can take the objects

Before anything is written, the objects are checked as a cluster would check them: kinds and versions that do not
exist, unknown and missing fields, wrong values, and the schemas of custom kinds. Definitions that the program makes,
and those in its folder and in crds/ beside it, are found without --schemas. All problems are reported at once, each
with the line of the program that made the object, and nothing is written then. --allow takes
${codes}

Files are replaced atomically. ${LIST_FILE} in the folder lists them; commit it with them. The next run removes listed files
that the program no longer makes, and never any others.

Exit codes:
  0  done; with --check: nothing would change
  1  there are problems, the program failed, or with --check: something would change
  2  the command line is wrong

Examples:
  slipway synth main.ts
  slipway synth main.ts -o deploy/production -- --environment production
  slipway synth main.ts --check
  slipway synth main.ts --stdout --order apply | kubectl apply --server-side -f -
  slipway synth main.ts --schemas crds/
  slipway synth --allow CHART_HOOK`;
