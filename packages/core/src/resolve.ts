import type { IConstruct } from "constructs";
import type { ApiObject } from "./api-object.ts";
import { Lazy } from "./lazy.ts";
import { isDictionary, setOwn } from "./sanitize.ts";
import { checkDepth } from "./self-reference.ts";
import { rootOf } from "./tree.ts";

/** The value being resolved and its context, as passed to a resolver. */
export class ResolutionContext {
  /** The object that is rendered. */
  readonly obj: ApiObject;
  /** Members and indexes that lead to the value. */
  readonly key: string[];
  readonly value: any;
  /** What a resolver put in place of the value. */
  replacedValue: any;
  /** Whether one has. */
  replaced: boolean = false;

  constructor(obj: ApiObject, key: string[], value: any) {
    this.obj = obj;
    this.key = key;
    this.value = value;
  }

  /** Replaces the value with `newValue`, which is then resolved too. The last call wins. */
  replaceValue(newValue: any): void {
    this.replacedValue = newValue;
    this.replaced = true;
  }
}

export interface IResolver {
  /** Inspects a value and optionally replaces it. The first resolver to replace a value wins. */
  resolve(context: ResolutionContext): void;
}

/** Replaces a {@link Lazy} with its producer's result. */
export class LazyResolver implements IResolver {
  resolve(context: ResolutionContext): void {
    const { value } = context;
    if (typeof value === "object" && Lazy.isLazy(value)) context.replaceValue(value.produce());
  }
}

/** Replaces any value that has a `resolve` method with that method's result. */
export class ImplicitTokenResolver implements IResolver {
  resolve(context: ResolutionContext): void {
    if (typeof context.value.resolve === "function") context.replaceValue(context.value.resolve());
  }
}

/**
 * Replaces an instance of a class that holds a number or a string as its `value` (the unions of generated classes) by
 * the map `{ value }`: generated code reads `value` once more after resolution.
 */
export class NumberStringUnionResolver implements IResolver {
  resolve(context: ResolutionContext): void {
    const { value } = context;
    if (typeof value === "object" && isUnion(value)) context.replaceValue({ value: value.value });
  }
}

export function isUnion(value: object): value is { readonly value: number | string } {
  if (Array.isArray(value) || isDictionary(value)) return false;
  const { value: inner } = value as { readonly value?: unknown };
  return typeof inner === "number" || typeof inner === "string";
}

/**
 * Recursively applies the App's resolvers to `value`. Lists and maps are copied; unresolved class instances are kept.
 *
 * @param key The path to `value`.
 * @throws {TypeError} if the root of `apiObject` is not an App.
 */
export function resolve(key: string[], value: any, apiObject: ApiObject): any {
  return resolveWithin(rootOf(apiObject) as ResolverHolder, key, value, apiObject);
}

export interface ResolverHolder extends IConstruct {
  readonly resolvers: readonly IResolver[];
}

function resolveWithin(app: ResolverHolder, key: string[], value: any, apiObject: ApiObject): any {
  const { resolvers } = app;
  if (value === null || value === undefined) return value;
  const context = new ResolutionContext(apiObject, key, value);
  for (const resolver of resolvers) {
    resolver.resolve(context);
    if (context.replaced) return resolveWithin(app, key, context.replacedValue, apiObject);
  }
  if (typeof value === "object") checkDepth(key.length);
  if (Array.isArray(value)) {
    return value.map((element, index) => resolveWithin(app, [...key, `${index}`], element, apiObject));
  }
  if (typeof value !== "object" || !isDictionary(value)) return value;
  const result: Record<string, unknown> = {};
  for (const [name, member] of Object.entries(value)) {
    setOwn(result, name, resolveWithin(app, [...key, name], member, apiObject));
  }
  return result;
}
