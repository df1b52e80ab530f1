import { byCodeUnit } from "@slipway/objects";
import type { IConstruct } from "constructs";
import type { ApiObject } from "./api-object.ts";
import { Lazy } from "./lazy.ts";
import { isDictionary, setOwn } from "./sanitize.ts";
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

function isUnion(value: object): value is { readonly value: number | string } {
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

interface ResolverHolder extends IConstruct {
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

const builtIn = [LazyResolver, ImplicitTokenResolver, NumberStringUnionResolver].map(
  (resolver) => resolver.prototype.resolve,
);

/**
 * Whether these are exactly the three built-in resolvers in order, so that {@link Renderer} gives the same result. A
 * root that is not an App has no resolvers, which {@link resolve} reports.
 */
export function areBuiltIn(resolvers: readonly IResolver[] | undefined): boolean {
  return resolvers?.length === builtIn.length && builtIn.every((method, index) => resolvers[index]?.resolve === method);
}

/** Whether the built-in resolvers and sanitizing leave this container itself unchanged, regardless of its contents. */
export function isPlain(container: object): boolean {
  if (typeof (container as { readonly resolve?: unknown }).resolve === "function") return false;
  return Array.isArray(container) || isDictionary(container);
}

interface RenderOptions {
  readonly sortKeys: boolean;
  /**
   * Leave out maps and lists without members.
   * @default false
   */
  readonly dropEmpty?: boolean;
}

/** Combines the built-in resolvers and sanitizing in a single pass. */
export class Renderer {
  readonly #sortKeys: boolean;
  readonly #dropEmpty: boolean;
  /** An instance of a class was left as it is; sanitizing will refuse it. */
  hasForeign: boolean = false;

  constructor({ sortKeys, dropEmpty = false }: RenderOptions) {
    this.#sortKeys = sortKeys;
    this.#dropEmpty = dropEmpty;
  }

  render(value: any): unknown {
    if (typeof value !== "object") return typeof value === "function" ? this.#renderFunction(value) : value;
    if (value === null) return undefined;
    if (typeof value.resolve === "function") return this.render(value.resolve());
    if (Array.isArray(value)) return this.#renderList(value);
    if (isDictionary(value)) return this.#renderMap(value);
    if (Lazy.isLazy(value)) return this.render(value.produce());
    if (isUnion(value)) return { value: value.value };
    this.hasForeign = true;
    return value;
  }

  #renderFunction(value: { readonly resolve?: unknown }): unknown {
    return typeof value.resolve === "function" ? this.render(value.resolve()) : value;
  }

  #renderList(list: readonly unknown[]): unknown {
    if (this.#dropEmpty && list.length === 0) return undefined;
    return list.map((element) => this.render(element));
  }

  #renderMap(map: Readonly<Record<string, unknown>>): unknown {
    const result: Record<string, unknown> = {};
    for (const [name, member] of Object.entries(map)) setPresent(result, name, this.render(member));
    const names = Object.keys(result);
    if (names.length === 0) return this.#dropEmpty ? undefined : result;
    return this.#sortKeys && !areInOrder(names) ? sorted(result, names) : result;
  }
}

/** `map` with its members in the order of their names. */
export function sortMembers(map: Record<string, unknown>): Record<string, unknown> {
  const names = Object.keys(map);
  return areInOrder(names) ? map : sorted(map, names);
}

function setPresent(map: Record<string, unknown>, name: string, member: unknown): void {
  if (member !== undefined && member !== null) setOwn(map, name, member);
}

/** Whether the names are sorted by UTF-16 code unit. Most are, so sorting can be skipped. */
export function areInOrder(names: readonly string[]): boolean {
  for (let index = 1; index < names.length; index += 1) {
    if ((names[index] as string) < (names[index - 1] as string)) return false;
  }
  return true;
}

function sorted(map: Readonly<Record<string, unknown>>, names: string[]): Record<string, unknown> {
  const result: Record<string, unknown> = {};
  for (const name of names.sort(byCodeUnit)) setOwn(result, name, map[name]);
  return result;
}
