import type {
  Form,
  KindNames,
  Subresource as KindSubresource,
  PublishedSchema,
  ServedKind,
} from "../generic/kinds/kind.ts";
import type { RestStorage } from "./rest.ts";

/** @deprecated Use `KindNames`. */
export type ResourceNames = KindNames;

/** @deprecated Use `Form`, whose `dialect` replaces the members declared here. */
export interface ObjectForm
  extends Pick<Form, "group" | "version" | "names" | "namespaced" | "schema" | "versions" | "table"> {
  readonly message?: string | undefined;
  readonly missingKind: "fill" | "refuse";
  readonly bodyRefusal?: string | undefined;
  readonly order: "sorted" | "typed";
}

/** @deprecated Give the subresource a `lifecycle` instead of a `storage`. */
interface StorageSubresource
  extends Partial<Record<Exclude<keyof KindSubresource, "name" | "form" | "verbs">, undefined>> {
  readonly name: string;
  readonly form?: ObjectForm | undefined;
  readonly storage: RestStorage;
  readonly verbs: readonly ("get" | "patch" | "update")[];
}

/** An endpoint under an object's URL, such as `/status`. A `ServedKind` takes the first form, a `Resource` the second. */
export type Subresource = (KindSubresource & { readonly storage?: undefined }) | StorageSubresource;

type Published =
  | "returnsDeleted"
  | "createOnUpdate"
  | "storageVersion"
  | "selectableFields"
  | "explicitGroupVersion"
  | "deprecationWarning";

/** @deprecated Use `ServedKind`. */
export interface Resource extends ObjectForm, Pick<ServedKind, Published> {
  readonly storage: RestStorage;
  readonly statusStorage?: RestStorage | undefined;
  readonly scaleStorage?: RestStorage | undefined;
  readonly subresources?: readonly StorageSubresource[] | undefined;
  readonly openApi: PublishedSchema;
}

/** Both directions of every conversion, so that converting back returns the original. */
export const kindsByResource: WeakMap<Resource, ServedKind> = new WeakMap();
export const resourcesByKind: WeakMap<ServedKind, Resource> = new WeakMap();
