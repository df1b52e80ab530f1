import type { GroupVersionKind, KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { applicationGroup, applicationLabels } from "../derived-names.ts";
import { optionItems } from "./option-sources.ts";

function itemsOf(source: string, ...objects: KubernetesObject[]) {
  const list = async (of: GroupVersionKind) => objects.filter(({ kind }) => kind === of.kind);
  return optionItems(source, { list, listHere: list });
}

test("gpu reads the first KubeVirt by name, and counts devices as quantities", async () => {
  const kubevirts = ["m", "a"].map((name) => ({
    apiVersion: "v1",
    kind: "KubeVirt",
    metadata: { name },
    spec: { configuration: { permittedHostDevices: { pciHostDevices: [{ resourceName: name }] } } },
  }));
  const node = { apiVersion: "v1", kind: "Node", metadata: { name: "n" }, status: { allocatable: { a: "1k" } } };
  expect(await itemsOf("gpu", node, ...kubevirts)).toEqual([{ value: "a", description: "1000 available on n" }]);
});

test("vmdisk keeps the disks of a deleted definition", async () => {
  const { group, kind, name } = applicationLabels;
  const metadata = { name: "vm-disk-d", labels: { [group]: applicationGroup, [kind]: "VMDisk", [name]: "d" } };
  expect(await itemsOf("vmdisk", { apiVersion: "v2", kind: "HelmRelease", metadata })).toEqual([{ value: "d" }]);
});

test("storagepool takes at most 100 pools from one release", async () => {
  const pools = Object.fromEntries(Array.from({ length: 500 }, (_, index) => [`p${index}`, {}]));
  const release = { apiVersion: "v2", kind: "HelmRelease", metadata: {}, spec: { values: { volume: { pools } } } };
  expect(await itemsOf("storagepool", release)).toHaveLength(100);
});
