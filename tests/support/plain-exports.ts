/**
 * Vitest reads an import through a getter at each use, and through one more for each index file on the way. That takes a
 * tenth of a simulation's time. No package assigns to an export, so this set-up file replaces their getters with the values.
 */
import { beforeAll, type WorkerGlobalState } from "vitest";

declare const __vitest_worker__: WorkerGlobalState;

const sourceOfPackage = /\/packages\/[^/]+\/src\/.*\.ts$/;

beforeAll(() => {
  for (const { id, evaluated, exports } of __vitest_worker__.evaluatedModules.idToModuleMap.values()) {
    if (evaluated && exports !== undefined && sourceOfPackage.test(id)) replaceGetters(exports);
  }
});

function replaceGetters(exports: object): void {
  for (const [name, { get, configurable }] of Object.entries(Object.getOwnPropertyDescriptors(exports))) {
    const value = get?.();
    if (configurable && value !== undefined) Object.defineProperty(exports, name, { value, writable: true });
  }
  // V8 keeps such an object as a hash table until it is enumerated as a prototype.
  for (const _ in Object.create(exports)) break;
}
