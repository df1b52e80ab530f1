import { ApiObject } from "./api-object.ts";

/** The name of this class is the `transformer` by which a plan knows the objects that helm has rendered. */
export class HelmObject extends ApiObject {}
