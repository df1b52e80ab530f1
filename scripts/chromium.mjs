// @ts-check
/** The browser that tests, benchmarks and the README's screenshot drive. */
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";

/** The program that `SLIPWAY_CHROMIUM` names, or `chromium` on the PATH. */
export const chromiumPath =
  process.env.SLIPWAY_CHROMIUM ||
  (process.env.PATH ?? "")
    .split(delimiter)
    .map((folder) => join(folder, "chromium"))
    .find((file) => existsSync(file));

export const missingChromium = "There is no chromium on the PATH. Install it, or set SLIPWAY_CHROMIUM to the program.";

/** Playwright's options for a browser that reaches nothing but loopback. */
export function launchOptions() {
  if (chromiumPath === undefined) throw new Error(missingChromium);
  const args = [
    "--host-resolver-rules=MAP localhost 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
    "--no-proxy-server",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--disable-quic",
    "--disable-gpu",
    "--no-first-run",
  ];
  return { executablePath: chromiumPath, args, timeout: 180_000 };
}
