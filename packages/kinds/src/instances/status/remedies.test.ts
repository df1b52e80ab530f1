import { findUnmounted, type Mount, mountsOf } from "@slipway/deploy/engine";
import type { KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { annotate, keepClaim } from "../../author/upgrade.ts";
import { amendChildren } from "../../guest/amend-children.ts";
import { beginRender } from "../../guest/render-state.ts";
import { successorVolumesOf } from "./claim-successors.ts";
import { annotateSnippet, keepClaimSnippet, keptClaimOf } from "./remedies.ts";

const claim = (name: string) => ({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name } });
const set = (name: string, volume: string, claimName?: string): KubernetesObject => ({
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata: { name },
  spec: {
    volumeClaimTemplates: claimName ? [] : [{ metadata: { name: volume } }],
    template: {
      spec: {
        containers: [{ volumeMounts: [{ name: volume, mountPath: "/data" }] }],
        volumes: claimName ? [{ name: volume, persistentVolumeClaim: { claimName } }] : [],
      },
    },
  },
});
const fullName = (name: string) => (name.includes("redis") ? name : `${name}-redis`);

function paste(line: string | undefined, name: string, children: readonly KubernetesObject[]) {
  const state = beginRender(name);
  new Function("annotate", "keepClaim", line ?? "")(annotate, keepClaim);
  return amendChildren(children, state) as readonly KubernetesObject[];
}

test.each<[string, (name: string, v: number) => KubernetesObject[]]>([
  ["a claim", (name, v) => [set(fullName(name), "data", `${fullName(name)}-v${v}`), claim(`${fullName(name)}-v${v}`)]],
  ["a template named after the Helm release", (name, v) => [set(fullName(name), v === 1 ? fullName(name) : "data")]],
  [
    "a claim that has the name twice",
    (name, v) => [set(name, "disk", `${name}-v${v}-${name}`), claim(`${name}-v${v}-${name}`)],
  ],
  ["one of two sets", (name, v) => [set(name, v === 1 ? "disk" : "data"), set(`${name}-cache`, "data")]],
  ["a set with the Helm release at the end", (name, v) => [set(`v${v}-${name}`, "data")]],
])("the line that keeps %s for one instance does so for others", (_, render) => {
  const wanted = render("shop", 2);
  const gained = wanted.slice(0, 1).flatMap((each) => mountsOf(each));
  const [kept] = findUnmounted(render("shop", 1), wanted, "").map((lost) =>
    keptClaimOf(lost, successorVolumesOf(lost, [lost], gained)[0] ?? lost, { wanted, instance: "shop" }),
  );
  for (const name of ["shop", "redis1", "data"])
    expect(paste(kept && keepClaimSnippet(kept), name, render(name, 2))).toEqual(render(name, 1));
});

test.each<[(name: string) => string[]]>([
  [(name) => [`${fullName(name)}-master`, `${fullName(name)}-replica`]],
  [(name) => [name, `${name}-worker`]],
  [(name) => [`${name}-app-web-c8${name.length}abcde`, `${name}-app-db-c8123456`]],
])("a line annotates the same one child of each instance: %#", (names) => {
  const line = annotateSnippet("AllowPrune", claim(names("shop")[0] ?? ""), {
    wanted: names("shop").map(claim),
    instance: "shop",
  });
  expect(paste(line, "redis1", names("redis1").map(claim)).map(({ metadata }) => metadata.annotations)).toEqual([
    { "slipway/prune": "true" },
    undefined,
  ]);
});

test("no line gives a StatefulSet the name of another that is still rendered", () => {
  const wanted = [set("shop-db", "data"), { ...set("shop", "data"), spec: {} }];
  const gained = wanted.flatMap((each) => mountsOf(each));
  const lines = mountsOf(set("shop", "data")).map((lost) =>
    keptClaimOf(lost, gained[0] ?? lost, { wanted, instance: "shop" }),
  );
  expect(lines).toEqual([undefined]);
});

test("each lost volume gets the new one that is most like it, or else the one that is left", () => {
  const mount = (name: string, volume: string, mountPath: string, image: string) => {
    const containers = [{ name: image, image: `acme/${image}:${name}`, volumeMounts: [{ name: volume, mountPath }] }];
    return mountsOf({
      ...set(name, volume),
      spec: { volumeClaimTemplates: [{ metadata: { name: volume } }], template: { spec: { containers } } },
    });
  };
  const lost = [mount("a", "a", "/a", "alerts"), mount("b", "b", "/b", "db")].flat();
  const namesFor = (gained: readonly Mount[]) =>
    lost.map((each) =>
      successorVolumesOf(each, lost, gained)
        .map(({ volume }) => volume)
        .join(),
    );
  const [db, other, third] = [mount("x", "x", "/x", "db"), mount("y", "y", "/y", "y"), mount("z", "z", "/z", "z")];
  expect(namesFor([...db, ...other])).toEqual(["y", "x"]);
  expect(namesFor(db)).toEqual(["", "x"]);
  expect(namesFor([...db, ...other, ...third])).toEqual(["y,z", "x"]);
});
