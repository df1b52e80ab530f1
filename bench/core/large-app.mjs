/** A program for `slipway synth`: its arguments are the name of a program and the number of objects. */
import * as core from "@slipway/core";
import { programs } from "./programs.mjs";

const [name, size] = process.argv.slice(2);
programs[name](core, { size: Number(size) }).synth();
