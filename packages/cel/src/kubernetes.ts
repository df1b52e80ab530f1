import type { Environment } from "./environment.ts";
import { mergeFunctions } from "./function.ts";
import { addresses } from "./functions/addresses.ts";
import { authorization } from "./functions/authorizer.ts";
import { conversions } from "./functions/conversions.ts";
import { namedFormats } from "./functions/formats.ts";
import { lists } from "./functions/lists.ts";
import { operators } from "./functions/operators.ts";
import { mapBuilders, optionals } from "./functions/optionals.ts";
import { quantities } from "./functions/quantities.ts";
import { strings } from "./functions/strings.ts";
import { times } from "./functions/times.ts";
import { urls } from "./functions/urls.ts";
import { versions } from "./functions/versions.ts";

/** The base environment of Kubernetes 1.36: all library functions and no variables. */
export const kubernetesEnvironment: Environment = {
  functions: mergeFunctions([
    ...[...operators, ...conversions, ...strings, ...times],
    ...[...urls, ...lists, ...authorization, ...optionals, ...quantities, ...addresses],
    ...[...namedFormats, ...mapBuilders, ...versions],
  ]),
  variables: new Map(),
  structs: { fieldsOf: () => undefined },
};
