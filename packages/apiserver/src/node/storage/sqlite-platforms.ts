/** The platforms for which libsql has a binary. */
const supported = ["darwin-arm64", "darwin-x64", "linux-arm", "linux-arm64", "linux-x64", "win32-x64"];

/** @param platform such as `linux-x64` */
export function howToGetSqlite(platform: string): string {
  if (supported.includes(platform)) return "Install Slipway again on this machine, with its optional dependencies.";
  const remedy =
    platform === "win32-arm64"
      ? "Use WSL, or install Slipway with the x64 build of Node, which Windows 11 emulates."
      : `Use a cluster, or one of these: ${supported.join(", ")}.`;
  return `It has no binary for this platform. ${remedy}`;
}
