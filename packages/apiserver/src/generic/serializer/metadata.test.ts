import type { ObjectMeta } from "@slipway/objects";
import { findType } from "@slipway/objects/kubernetes";
import { expect, test } from "vitest";

/** The members that an interface names, without its index signature. */
type NamedMember<T> = keyof { [Name in keyof T as string extends Name ? never : Name]: T[Name] };

const members: Readonly<Record<NamedMember<ObjectMeta>, true>> = {
  name: true,
  generateName: true,
  namespace: true,
  uid: true,
  resourceVersion: true,
  generation: true,
  creationTimestamp: true,
  deletionTimestamp: true,
  deletionGracePeriodSeconds: true,
  labels: true,
  annotations: true,
  ownerReferences: true,
  finalizers: true,
  managedFields: true,
};

test("ObjectMeta names the fields that Kubernetes has, but for selfLink, which is never set", () => {
  const fields = [...(findType("meta.v1.ObjectMeta")?.fields.keys() ?? [])];
  expect(Object.keys(members)).toEqual(fields.filter((name) => name !== "selfLink"));
});
