import { readFile, rm, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { kill, pid } from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { SlipwayError } from "@slipway/objects";
import type Database from "libsql";
import { type FolderContents, openPrivateFolder } from "../files/private-folder.ts";
import { createPrivateFile } from "../files/write-file.ts";
import { loadSqlite } from "./sqlite-file.ts";

/** A folder locked for this process until disposed. */
export interface DataFolder extends AsyncDisposable {
  /** Absolute. */
  readonly path: string;
}

/** Everything that a control plane keeps in its data folder. */
const contents: FolderContents = {
  lock: "file",
  pid: "file",
  "objects.db": "file",
  "objects.db-journal": "file",
  "objects.db-shm": "file",
  "objects.db-wal": "file",
  "last-revision": "file",
  reserve: "file",
  certificates: "folder",
  kubeconfig: "file",
  "loaded-definitions.json": "file",
};

/** Retry briefly: a new lock holder is about to write its PID, and an exiting one is about to release the lock. */
const patience = { attempts: 50, intervalMs: 20 } as const;

/**
 * Creates the folder if needed, makes it private and locks it for this process.
 *
 * A kernel lock on the file `lock` determines the owner. It is released however the process exits, so there are no
 * stale locks or startup races. The file `pid` is informational only.
 *
 * @throws {SlipwayError} `DATA_FOLDER_IN_USE` if any process, including this one, holds the lock; `DATA_FOLDER_UNSAFE`
 * if other users can read the folder or may have tampered with it (see {@link openPrivateFolder}); `STORAGE_FAILED` if
 * it cannot be created or locked.
 */
export async function openDataFolder(path: string): Promise<DataFolder> {
  loadSqlite(); // before anything is created
  const folder = resolve(path);
  const pidFile = join(folder, "pid");
  const lock = await failsAs(folder, async () => {
    await openPrivateFolder(folder, contents);
    createPrivateFile(join(folder, "lock"));
    return takeLock(folder, pidFile);
  });
  try {
    await failsAs(folder, () => writeFile(pidFile, `${pid}\n`, { mode: 0o600 }).catch(ignoreFullDisk));
  } catch (error) {
    lock.close();
    throw error;
  }
  let isOpen = true;
  return {
    path: folder,
    async [Symbol.asyncDispose]() {
      if (!isOpen) return;
      isOpen = false;
      await rm(pidFile, { force: true }); // first: afterwards it may be the next holder's
      lock.close();
    },
  };
}

async function takeLock(folder: string, pidFile: string): Promise<Database.Database> {
  for (let attempt = 1; ; attempt++) {
    const lock = tryLock(join(folder, "lock"));
    if (lock !== undefined) return lock;
    const holder = await readPid(pidFile);
    if (holder !== undefined || attempt === patience.attempts) throw inUse(folder, holder);
    await sleep(patience.intervalMs);
  }
}

/**
 * Takes a kernel lock through an exclusive transaction on an empty SQLite database, which avoids native code of our
 * own. Do not open the file any other way: closing it would release the lock.
 */
function tryLock(path: string): Database.Database | undefined {
  const lock = new (loadSqlite())(path);
  try {
    lock.exec("PRAGMA journal_mode = OFF; BEGIN EXCLUSIVE");
    return lock;
  } catch (error) {
    lock.close();
    if ((error as { readonly code?: string }).code === "SQLITE_BUSY") return undefined;
    throw error;
  }
}

/** Returns the recorded PID of the lock holder, or `undefined` if that process is no longer running. */
async function readPid(pidFile: string): Promise<number | undefined> {
  const text = await readFile(pidFile, "utf8").catch(() => "");
  const holder = Number.parseInt(text, 10);
  return holder > 0 && isRunning(holder) ? holder : undefined;
}

function isRunning(process: number): boolean {
  try {
    return kill(process, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM"; // runs, as another user
  }
}

function inUse(folder: string, holder: number | undefined): SlipwayError {
  const who = holder === undefined ? "another process" : holder === pid ? `this process, ${pid},` : `process ${holder}`;
  return new SlipwayError(`${folder}: ${who} uses this data folder. Stop that process, or choose another folder.`, {
    code: "DATA_FOLDER_IN_USE",
  });
}

/** Tolerates a full disk, so that the user can still delete objects. */
function ignoreFullDisk(error: NodeJS.ErrnoException): void {
  if (error.code !== "ENOSPC") throw error;
}

async function failsAs<Result>(folder: string, work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (cause) {
    if (SlipwayError.isSlipwayError(cause)) throw cause;
    const { message } = cause as Error;
    throw new SlipwayError(`${folder}: cannot be a data folder: ${message}. Check the path and its permissions.`, {
      code: "STORAGE_FAILED",
      cause,
    });
  }
}
