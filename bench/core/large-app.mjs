/** A program for `slipway synth`: as many Deployments as its first argument says. */
import * as core from "@slipway/core";
import { programs } from "./programs.mjs";

programs.deployments(core, { size: Number(process.argv[2]) }).synth();
