import type * as objects from "@slipway/objects";
import * as cluster from "@slipway/objects/cluster";
import * as age from "../generic/go/age.ts";

/** @deprecated Import it from `objects`. */
export type UserInfo = objects.UserInfo;

/** @deprecated Import it from `objects/cluster`. */
export type AbortScope = cluster.AbortScope;

/** @deprecated Import it from `objects/cluster`. */
export const abortScope: typeof cluster.abortScope = cluster.abortScope;

/** @deprecated Import it from `objects/cluster`. */
export const pause: typeof cluster.pause = cluster.pause;

/** @deprecated Use `ageOf`. */
export const humanDuration: typeof age.humanDuration = age.humanDuration;
