import { ApiObject, type Chart } from "@slipway/core";
import { markAction } from "./mark-action.ts";

/**
 * Makes an object, usually a Job, a hook that runs when a tenant asks for it: `slipway kinds run site/shop backup`.
 * An instance of another kind stays an ordinary child, and gets the requests for its own action of this name.
 *
 * @example
 * action(dump, "backup"); // a Job
 * action(database, "backup"); // a nested instance
 */
export function action(object: Chart["node"]["root"], name: string): void {
  if (object?.node === undefined || typeof name !== "string") {
    throw new Error('action takes a construct and a name, such as action(job, "backup").');
  }
  if (!/^[a-z](?:[a-z0-9-]{0,38}[a-z0-9])?$/.test(name)) {
    const rule = "Use up to 40 lower-case letters, digits and inner hyphens, beginning with a letter.";
    throw new Error(`action cannot take the name ${JSON.stringify(name)}. ${rule}`);
  }
  markAction(ApiObject.of(object), name);
}
