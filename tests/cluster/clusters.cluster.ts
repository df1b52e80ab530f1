/** Releases through two real control planes, each with a controller that has only its own rights. */
import { beforeAll } from "vitest";
import { describeReleases, Fleet } from "../cli/fleet.ts";
import { real, usePlatform } from "../kinds/support/sites.ts";
import { kindFolder } from "../support/kind-folder.ts";

const [staging, europe] = [usePlatform(real), usePlatform(real)];
const folder = kindFolder();
let fleet: Fleet;
beforeAll(() => {
  fleet = new Fleet(folder, { staging: staging().site.kubeconfig, europe: europe().site.kubeconfig });
});

describeReleases(() => fleet);
