/**
 * Short compiler errors for a wrong result of `render`. Left to itself, the compiler prints both function types, each with the whole spec,
 * before it comes to the cause. Its only short error at a method is that for an unknown property, so a kind with such a mistake is
 * compared with a type that has no `render`, and whose argument says why.
 */
import type { KindSettings } from "./kind-settings.ts";

type OtherMember = keyof KindSettings | "spec" | "name" | "renamed" | "status" | "config";

interface RenderMistake<Cause> extends Partial<Record<OtherMember, unknown>> {
  readonly mistake: Cause;
}

/**
 * `Accepted`, unless `render` has a mistake that can be named.
 *
 * @typeParam Result what `render` returns
 * @typeParam Fitting the same if that fits the status, and otherwise the status. So the compiler can compare them even in a generic function.
 * @typeParam Use `"call"` in a call. A wrapper of the type `typeof defineKind` knows it only as a string, and so gets a plain kind.
 */
export type UnlessMistaken<Accepted, Result, Fitting, Use> = Use extends string
  ? string extends Use
    ? Accepted
    : { of: Result } extends { of: Fitting }
      ? Accepted
      : [CauseOf<Result, Fitting>] extends [never]
        ? Accepted
        : RenderMistake<CauseOf<Result, Fitting>> | InferredFromRender<Result, Fitting>
  : never;

/** This is always `never`, but the compiler infers both types from its first branch. */
type InferredFromRender<Result, Fitting> = [Result] extends [never]
  ? { readonly render: Returning<Result> | Returning<Fitting> }
  : never;

type Returning<Result> = () => Result;

// biome-ignore lint/suspicious/noConfusingVoidType: the result of a function without `return`
type Nothing = void;

type CauseOf<Result, Status> =
  Result extends Promise<unknown>
    ? "render must not be async"
    : Nothing extends Status
      ? never
      : Result extends Nothing
        ? "render must return the status"
        : Result extends Status
          ? never
          : MismatchAt<"status", Result, Status>;

type MismatchAt<Path extends string, Given, Wanted> = [Given] extends [Wanted]
  ? never
  : [Given, NonNullable<Wanted>] extends [Record<string, unknown>, Record<string, unknown>]
    ? FieldMismatches<Path, Given, NonNullable<Wanted>>
    : [`${Path} must be`, Exclude<Wanted, undefined>, "but is", Given];

type FieldMismatches<Path extends string, Given, Wanted, Field = keyof Given | keyof Wanted> = Field extends string
  ? Field extends keyof Wanted
    ? Field extends keyof Given
      ? MismatchAt<`${Path}.${Field}`, Given[Field], Wanted[Field]>
      : undefined extends Wanted[Field]
        ? never
        : `${Path}.${Field} is missing`
    : `${Path} has no field ${Field}`
  : never;
