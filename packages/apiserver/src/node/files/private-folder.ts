import { constants, type Stats } from "node:fs";
import { chmod, type FileHandle, lstat, open, readdir, readlink, realpath } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import process from "node:process";
import { SlipwayError } from "@slipway/objects";
import { makeFolder } from "./make-folder.ts";

/** A folder's expected entries, by name. Each is a file or a folder of files. */
export type FolderContents = Readonly<Record<string, "file" | "folder">>;

/** The permission bits for group and others. */
const others = 0o077;

/**
 * Creates or opens a folder, ensuring that no other user can read or change the entries in `contents`. Other files are
 * left alone.
 *
 * A folder that contains nothing else is made private (mode 0700, files 0600). Anything that another user could have
 * planted is rejected before it is read or written: files or folders they own, symbolic or hard links to files, pipes,
 * sockets and devices.
 *
 * @param user the trusted owner. @default the current user; on Windows, which has no UIDs, everyone
 * @throws {SlipwayError} `DATA_FOLDER_UNSAFE` for a rejected entry. File system errors pass through.
 */
export async function openPrivateFolder(
  path: string,
  contents: FolderContents,
  user: number | undefined = process.getuid?.(),
): Promise<void> {
  if (user !== undefined) await refuseLinksOfOthers(path, user); // before anything is made where they lead
  await makeFolder(path);
  if (user === undefined) return;
  const folder = await open(await realpath(path), constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW);
  try {
    const problem = ownerProblem(await folder.stat(), user);
    if (problem !== undefined) throw unsafe(path, problem);
    await closeFolder(folder, path, contents);
  } finally {
    await folder.close();
  }
  // Nobody else can change anything in it from here on.
  for (const [name, kind] of Object.entries(contents)) {
    await checkEntry(join(path, name), kind, user);
    if (kind === "folder")
      for (const file of await namesIn(join(path, name))) await checkEntry(join(path, name, file), "file", user);
  }
}

/** The owner of a symbolic link can redirect it at any time. */
async function refuseLinksOfOthers(path: string, user: number): Promise<void> {
  if (dirname(path) !== path) await refuseLinksOfOthers(dirname(path), user);
  const stats = await lstat(path).catch(ignoreMissing);
  if (stats?.isSymbolicLink() !== true) return;
  if (stats.uid !== user && stats.uid !== 0) throw unsafe(path, `is a link that belongs to user ${stats.uid}`);
  await refuseLinksOfOthers(resolve(dirname(path), await readlink(path)), user);
}

async function closeFolder(folder: FileHandle, path: string, contents: FolderContents): Promise<void> {
  const isOpen = async (): Promise<boolean> => ((await folder.stat()).mode & others) !== 0;
  if (!(await isOpen())) return;
  const foreign = (await readdir(path)).find((name) => !Object.hasOwn(contents, name));
  if (foreign !== undefined) {
    throw new SlipwayError(
      `${path}: other users can read this folder, and it holds more than data of Slipway, such as ${foreign}. ` +
        "Choose or make a folder for the data alone.",
      { code: "DATA_FOLDER_UNSAFE" },
    );
  }
  await folder.chmod(0o700);
  if (await isOpen()) {
    throw unsafe(path, "can be read by other users, and its file system does not let that be changed");
  }
}

async function checkEntry(path: string, kind: "file" | "folder", user: number): Promise<void> {
  const stats = await lstat(path).catch(ignoreMissing);
  if (stats === undefined) return;
  const problem = entryProblem(stats, kind, user);
  if (problem !== undefined) throw unsafe(path, problem);
  if ((stats.mode & others) !== 0) await chmod(path, kind === "file" ? 0o600 : 0o700);
}

/** Why an entry of a folder is not to be trusted. */
function entryProblem(
  stats: Pick<Stats, "isDirectory" | "isFile" | "isSymbolicLink" | "nlink" | "uid">,
  kind: "file" | "folder",
  user: number,
): string | undefined {
  if (stats.isSymbolicLink()) return "is a link, and what it leads to would be overwritten";
  if (kind === "folder" && !stats.isDirectory()) return "is no folder";
  if (kind === "file" && !stats.isFile()) return "is no regular file";
  if (kind === "file" && stats.nlink > 1)
    return "has a second name elsewhere (a hard link), and would be changed there too";
  return ownerProblem(stats, user);
}

function ownerProblem({ uid }: Pick<Stats, "uid">, user: number): string | undefined {
  return uid === user ? undefined : `belongs to user ${uid}, and this process runs as user ${user}`;
}

function unsafe(path: string, fact: string): SlipwayError {
  return new SlipwayError(
    `${path}: ${fact}. Choose another data folder, or remove what is in the way if you know where it comes from.`,
    { code: "DATA_FOLDER_UNSAFE" },
  );
}

async function namesIn(folder: string): Promise<string[]> {
  return (await readdir(folder).catch(ignoreMissing)) ?? [];
}

function ignoreMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== "ENOENT") throw error;
}
