import { byCodeUnit } from "@slipway/objects";
import { describe, expect, test } from "vitest";
import { kinds, messageOf, type Platform } from "../kinds/support/platform.ts";
import { kindFolder } from "../support/kind-folder.ts";
import { helm } from "./shop-chart.ts";
import { linesIn, upgradeScene } from "./upgrade-scene.ts";

const { claim: claims, statefulSet: statefulSets } = kinds;
const accounts = { ...claims, kind: "ServiceAccount" };
const marking = (kind: string) => `annotate("${kind}", { "slipway/replace-on-change": "true" });`;

/** Each test does what the refusal says. */
export function describeUpgrades(platform: () => Platform): void {
  const folder = kindFolder();
  const start = (habit: Parameters<typeof upgradeScene>[2], names?: string[]) =>
    upgradeScene(platform(), folder, habit, names);

  describe.skipIf(helm === undefined)("the next version of a chart (needs helm)", { timeout: 300_000 }, () => {
    test.each([
      ["renames its claim", "*-notes-disk1"],
      ["renames its StatefulSet and claim template", "disk1-*-notes-db1-0"],
      ["turns a Deployment into a StatefulSet", "*-notes-data"],
    ] as const)("%s: one line keeps the data of every instance", async (habit, claim) => {
      const { refusal, upgrade, undo, runs, uids } = await start(habit, ["blog", "shop"]);
      const at = (v: number) => ["blog", "shop"].map((name) => `notes:${v} ${claim.replace("*", name)}`);
      const before = await uids(claims);
      const lines = linesIn(await refusal(marking("StatefulSet"))).filter((line) => line.startsWith("keepClaim"));
      expect(lines).toHaveLength(1);
      await upgrade(...lines, marking("StatefulSet"));
      await runs(...at(2));
      expect(await undo()).toBeUndefined();
      await runs(...at(1));
      expect(await uids(claims)).toEqual(before);
    });

    test("a Deployment gets the claim of a StatefulSet, once that is adopted", async () => {
      const { kind, refusal, upgrade, undo, runs } = await start("turns a StatefulSet into a Deployment");
      const [line = ""] = linesIn(await refusal());
      const [, key = "", value = ""] =
        /kubectl annotate .* (slipway\/adopt-into)=([\w./-]*\w)/.exec(await refusal(line)) ?? [];
      const metadata = { name: "data-shop-notes-0", namespace: kind.namespace, annotations: { [key]: value } };
      await platform().admin.apply(
        { apiVersion: "v1", kind: claims.kind, metadata },
        { fieldManager: "kubectl-annotate" },
      );
      await upgrade(line, line); // other code, so that it is checked anew
      await runs("notes:2 data-shop-notes-0");
      expect(await undo()).toBeUndefined();
      await runs("notes:1 data-shop-notes-0");
    });

    const renames = [
      ["renames its claim", "shop-notes-disk*"],
      ["renames its StatefulSet and claim template", "disk*-shop-notes-db*-0"],
    ] as const;
    test.each(renames)("%s: consent deletes nothing, and an undo leaves the instance", async (habit, claim) => {
      const { kind, refusal, upgrade, undo, runs } = await start(habit);
      const [first, second] = [claim.replaceAll("*", "1"), claim.replaceAll("*", "2")];
      await upgrade(...linesIn(await refusal()).filter((line) => line.includes("slipway/unmount")));
      await runs(`notes:2 ${second}`);
      expect(await undo()).toContain(`kubectl annotate pvc ${second} -n ${kind.namespace} slipway/unmount=true`);
      const message = messageOf(await kind.ready({ replicas: 2 }));
      for (const text of ["stays on the withdrawn revision", first]) expect(message).toContain(text);
      await runs(`notes:2 ${second}`);
      const metadata = { name: second, namespace: kind.namespace, annotations: { "slipway/unmount": "true" } };
      await platform().admin.apply(
        { apiVersion: "v1", kind: claims.kind, metadata },
        { fieldManager: "kubectl-annotate" },
      );
      platform().clock.advance(60_000);
      await runs(`notes:1 ${first}`);
      expect(await kind.names(claims)).toEqual([first, second]);
    });

    test("all immutable fields are named at once, and their lines lead there and back", async () => {
      const { refusal, upgrade, undo, runs, uids, kind } = await start("changes many immutable fields");
      const before = await uids(claims);
      const message = await refusal();
      for (const text of ['serviceName cannot change from "peers1" to "peers2"', '"tools:1" → "tools:2"'])
        expect(message).toContain(text);
      expect(message).not.toMatch(/delete/i);
      expect(linesIn(message).sort(byCodeUnit)).toEqual(
        ["Job", "RoleBinding", "Secret", "Service", "StatefulSet"].map(marking),
      );
      await upgrade(...linesIn(message));
      await runs("notes:2 data-shop-notes-0");
      expect(await undo()).toBeUndefined();
      await runs("notes:1 data-shop-notes-0");
      expect((await kind.child(kinds.service, "shop-notes"))?.spec.clusterIP).toMatch(/^\d/);
      expect(await uids(claims)).toEqual(before);
    });

    test.each([[[]], [[marking("StatefulSet")]]])(
      "live values stay with %j, and a new instance can be undone",
      async (lines) => {
        const { kind, upgrade, undo, runs, uids } = await start("changes fields that can be kept");
        const [uid] = await uids(statefulSets);
        await upgrade(...lines);
        expect(messageOf(await kind.ready())).toMatch(/selector keeps.*podManagementPolicy keeps.*labels keeps/);
        expect(messageOf(await kind.ready({}, "late"))).not.toContain("keeps");
        expect((await kind.child(statefulSets, "late-notes"))?.spec.podManagementPolicy).toBe("Parallel");
        expect(await undo()).toBeUndefined();
        await runs("notes:1 data-late-notes-0", "notes:1 data-shop-notes-0");
        expect(await uids(statefulSets)).toContain(uid);
      },
    );

    test("the mark risks neither data nor an address, and is not advised then", async () => {
      const { refusal } = await start("changes what no mark can replace");
      for (const lines of [[], ["Service", "StatefulSet"].map(marking)]) {
        const message = await refusal(...lines);
        for (const text of ["could lose data", '"None" to "10.96.0.77"']) expect(message).toContain(text);
        expect(linesIn(message)).toEqual([]);
      }
    });

    test("two instances cannot have one hook", async () => {
      const { refusal } = await start("adds a hook with a fixed name", ["blog", "shop"]);
      expect(await refusal()).toContain("migrate is wanted by");
    });

    test("Jobs and hooks run when they have to, and the pods' account stays", async () => {
      const { kind, upgrade, ran, uids } = await start("has Jobs and hooks");
      await ran("brief", "migrate", "schema-1", "seed");
      expect((await kind.names(accounts)).filter((name) => name !== "default")).toEqual(["shop-notes"]);
      const before = await uids(accounts);
      for (const replicas of [2, 1]) {
        await kind.ready({ replicas });
        await ran("balance");
      }
      await platform().restart();
      await upgrade();
      await ran("balance", "migrate", "schema-1");
      expect(await uids(accounts)).toEqual(before);
    });
  });
}
