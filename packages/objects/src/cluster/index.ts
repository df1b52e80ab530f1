export type { AbortScope } from "./abort-scope.ts";
export { abortScope, noLongerNeeded, pause, untilAborted } from "./abort-scope.ts";
export type { FollowOptions, ObjectFollower } from "./follow-objects.ts";
export { followObjects } from "./follow-objects.ts";
export type { FollowedSelection, FollowedTogether, FollowTogetherOptions } from "./follow-together.ts";
export { followTogether } from "./follow-together.ts";
export type { PresentObjects } from "./present-objects.ts";
export { presentObjects } from "./present-objects.ts";
export { isKindAbsent } from "./watch-errors.ts";
