import { PER_CHARACTER, traversalCost } from "../cost.ts";
import { defineFunction, type FunctionDefinition } from "../function.ts";
import { parseQuery, parseRequestUrl, type RequestUrl, splitHost } from "../request-url.ts";
import { structType, type Type } from "../type.ts";
import { EntryMap, EvaluationError, ItemList, Opaque, type Value } from "../value.ts";

const urlType = structType("kubernetes.URL");

export class UrlValue extends Opaque {
  readonly type: Type = urlType;
  readonly url: RequestUrl;

  constructor(url: RequestUrl) {
    super();
    this.url = url;
  }

  equals({ url }: UrlValue): boolean {
    return url.text === this.url.text;
  }
}

function read(text: string): UrlValue | EvaluationError {
  const url = parseRequestUrl(text);
  if (typeof url !== "string") return new UrlValue(url);
  return new EvaluationError(`URL parse error during conversion from string: ${url}`);
}

function queryOf({ url }: UrlValue): EntryMap {
  return new EntryMap(Array.from(parseQuery(url.query), ([name, values]) => [name, new ItemList(values)] as const));
}

function member(name: string, type: string, read: (url: UrlValue) => Value): FunctionDefinition {
  return defineFunction(name, { [`kubernetes.URL.() ${type}`]: read });
}

export const urls: readonly FunctionDefinition[] = [
  defineFunction("url", { "(string) kubernetes.URL": read }, traversalCost(PER_CHARACTER, true)),
  defineFunction("isURL", { "(string) bool": (text: string) => read(text) instanceof UrlValue }),
  member("getScheme", "string", ({ url }) => url.scheme),
  member("getHost", "string", ({ url }) => url.host),
  member("getHostname", "string", ({ url }) => splitHost(url.host).name),
  member("getPort", "string", ({ url }) => splitHost(url.host).port),
  member("getEscapedPath", "string", ({ url }) => url.escapedPath),
  member("getQuery", "map(string, list(string))", queryOf),
];
