import type { KindRules } from "../kind-rules.ts";
import { definitionErrors, definitionUpdateErrors, storedVersionErrors } from "./crd-spec.ts";
import { markedForCleanup, withStoredVersions } from "./crd-status.ts";

/** Rules for CustomResourceDefinitions. A controller writes the rest of their status and serves their kinds. */
export const definitionRules: Readonly<Record<string, KindRules>> = {
  "apiextensions.v1.CustomResourceDefinition": {
    prepareForCreate: withStoredVersions,
    prepareForUpdate: withStoredVersions,
    validate: definitionErrors,
    validateUpdate: definitionUpdateErrors,
    validateStatusUpdate: storedVersionErrors,
    isHeld: ({ metadata }) => metadata.deletionTimestamp === undefined,
    prepareForDeletion: markedForCleanup,
  },
};
