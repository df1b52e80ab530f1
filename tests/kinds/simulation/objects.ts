/** What the checks and the steps ask about an object. */
import type { Live } from "../support/live.ts";

export type Place = { readonly namespace?: string | undefined; readonly name?: string | undefined };

export const keyOf = ({ namespace = "", name }: Place) => `${namespace}/${name}`;
export const nameOf = ({ kind, metadata }: Live) => `${kind} ${keyOf(metadata)}`;

export const isGoing = (object: Live | undefined) =>
  object === undefined || object.metadata.deletionTimestamp !== undefined;
export const isPaused = ({ metadata }: Live) => metadata.annotations?.["slipway/paused"] === "true";
export const isDisposable = ({ metadata }: Live) => metadata.annotations?.["slipway/prune"] === "true";

export const controllerOf = ({ metadata }: Live) => metadata.ownerReferences?.find(({ controller }) => controller)?.uid;
/** Whether it has the second owner, by which it waits for delete hooks. */
export const isHeld = ({ metadata }: Live) =>
  metadata.ownerReferences?.some(({ kind }) => kind === "CustomResourceDefinition") === true;

export const consentMark = "slipway/adopt-into";
export const hasConsent = (object: Live | undefined) => object?.metadata.annotations?.[consentMark] !== undefined;
/** Made by hand, and not taken over yet. */
export const isLegacy = (object: Live | undefined) =>
  object?.metadata.labels?.legacy !== undefined && object.metadata.labels["slipway/instance"] === undefined;
export const isForeign = (object: Live | undefined) =>
  object?.data?.theirs !== undefined || (isLegacy(object) && !hasConsent(object));
