/** How the lists of changes edit a copy of the starter. */

/** Replaces the first `from` in a file of the project, which must have it. */
export type Edit = readonly [file: string, from: string, to: string];

export const [webApp, database, site] = ["kinds/web-app.ts", "kinds/database.ts", "kinds/site.ts"];
export const [postgres, config] = ["kinds/postgres/pods.ts", "environments/production.yaml"];

export const inWebContainer = (field: string): Edit => [webApp, "lifecycle: {", `${field}, lifecycle: {`];
export const serverSetting = (setting: string): Edit => [
  postgres,
  "const settings = [",
  `const settings = ["${setting}",`,
];
