/** Commands that are printed for the user to paste into a shell. */
import { posix, win32 } from "node:path";

/** Quotes a word for a POSIX shell, if it needs that. */
export function shellWord(word: string): string {
  return /^[\w@:./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

/** The command that sets KUBECONFIG for every folder. On Windows it is PowerShell's, which also takes curly quotes for quotes. */
export function kubeconfigCommand(path: string, cwd: string, platform: NodeJS.Platform = process.platform): string {
  if (platform === "win32") return `$env:KUBECONFIG='${win32.resolve(cwd, path).replace(/['‘-‛]/g, "$&$&")}'`;
  return `export KUBECONFIG=${posix.isAbsolute(path) ? "" : "$PWD/"}${shellWord(path)}`;
}
