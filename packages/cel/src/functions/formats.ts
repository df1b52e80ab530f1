import { dns1035Label, dns1123Label, dns1123Subdomain, labelValue, qualifiedName } from "@slipway/objects";
import { stringFormat } from "@slipway/objects/schema";
import { type Cost, noOperand, PER_CHARACTER, patternCost, scale } from "../cost.ts";
import { defineFunction, type FunctionDefinition } from "../function.ts";
import { parseRequestUrl } from "../request-url.ts";
import { structType, type Type } from "../type.ts";
import { ItemList, Opaque, Optional, sizeOf } from "../value.ts";

const formatType = structType("kubernetes.NamedFormat");

interface TextFormat {
  readonly problems: (text: string) => readonly string[];
  /** The length of Kubernetes' regular expression for this format. Used only for costs. */
  readonly patternSize: number;
}

/** A named string format, such as `dns1123Label`. */
class NamedFormat extends Opaque {
  readonly type: Type = formatType;
  readonly name: string;
  readonly format: TextFormat;

  constructor(name: string, format: TextFormat) {
    super();
    this.name = name;
    this.format = format;
  }

  equals({ name }: NamedFormat): boolean {
    return name === this.name;
  }
}

/** Allows a trailing dash, as in `generateName`. */
function asPrefix(check: (text: string) => readonly string[]): (text: string) => readonly string[] {
  return (text) => check(text.length > 1 && text.endsWith("-") ? `${text.slice(0, -2)}a` : text);
}

function bySchema(format: string, problem: string): (text: string) => readonly string[] {
  return (text) => (stringFormat(format)?.(text) === true ? [] : [problem]);
}

function uriProblems(text: string): readonly string[] {
  const url = parseRequestUrl(text);
  return typeof url === "string" ? [url] : [];
}

const formats: Readonly<Record<string, TextFormat>> = {
  dns1123Label: { problems: dns1123Label, patternSize: 30 },
  dns1123Subdomain: { problems: dns1123Subdomain, patternSize: 60 },
  dns1035Label: { problems: dns1035Label, patternSize: 30 },
  qualifiedName: { problems: qualifiedName, patternSize: 60 },
  dns1123LabelPrefix: { problems: asPrefix(dns1123Label), patternSize: 30 },
  dns1123SubdomainPrefix: { problems: asPrefix(dns1123Subdomain), patternSize: 60 },
  dns1035LabelPrefix: { problems: asPrefix(dns1035Label), patternSize: 30 },
  labelValue: { problems: labelValue, patternSize: 40 },
  uri: { problems: uriProblems, patternSize: 1103 },
  uuid: { problems: bySchema("uuid", "does not match the UUID format"), patternSize: 70 },
  byte: { problems: bySchema("byte", "invalid base64"), patternSize: 84 },
  date: { problems: bySchema("date", "invalid date"), patternSize: 71 },
  datetime: { problems: bySchema("datetime", "invalid datetime"), patternSize: 71 },
};

const named = new Map(Object.entries(formats).map(([name, format]) => [name, new NamedFormat(name, format)]));

/** The fixed pattern cost that Kubernetes estimates for every format. */
const ESTIMATED_PATTERN_COST = 128 * 0.25;

const validateCost: Cost = {
  actual: ([format, text = null]) =>
    format instanceof NamedFormat ? patternCost(sizeOf(text), format.format.patternSize) : 1,
  estimate: ([, { size } = noOperand]) => ({ cost: scale(scale(size, PER_CHARACTER), ESTIMATED_PATTERN_COST) }),
};

export const namedFormats: readonly FunctionDefinition[] = [
  defineFunction("format.named", {
    "(string) optional(kubernetes.NamedFormat)": (name: string) => new Optional(named.get(name)),
  }),
  ...Array.from(named, ([name, format]) =>
    defineFunction(`format.${name}`, { "() kubernetes.NamedFormat": () => format }),
  ),
  defineFunction(
    "validate",
    {
      "kubernetes.NamedFormat.(string) optional(list(string))": ({ format }: NamedFormat, text: string) => {
        const problems = format.problems(text);
        return problems.length === 0 ? Optional.none : new Optional(new ItemList(problems));
      },
    },
    validateCost,
  ),
];
