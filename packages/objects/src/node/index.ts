export { decodeText, readTextFile, readTextFileSync, readTextStream } from "./text-file.ts";
