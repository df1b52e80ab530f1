import { execFileSync } from "node:child_process";
import {
  chmod,
  chown,
  lchown,
  link,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  rm,
  stat,
  symlink,
  writeFile,
} from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process, { platform } from "node:process";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { openPrivateFolder } from "./private-folder.ts";

const contents = { pid: "file", "objects.db": "file", certificates: "folder" } as const;
const modeOf = async (path: string): Promise<string> => ((await stat(path)).mode & 0o777).toString(8);

let parent: string;
let count = 0;
beforeAll(async () => {
  parent = await mkdtemp(join(tmpdir(), "slipway-private-"));
  await writeFile(join(parent, "victim"), "untouched");
});
afterAll(() => rm(parent, { recursive: true, force: true }));

/** A folder that others may read, with one of everything. */
async function usedFolder(mode = 0o755): Promise<string> {
  const path = join(parent, String(++count));
  await mkdir(join(path, "certificates"), { recursive: true });
  for (const name of ["pid", "objects.db", "certificates/ca.key"]) {
    await writeFile(join(path, name), name);
    await chmod(join(path, name), 0o644);
  }
  await chmod(path, mode);
  return path;
}

// Windows has no modes that close a folder to other users.
describe.skipIf(platform === "win32")("a folder of data", () => {
  test.for([0o755, 0o777, 0o750, 0o701])(
    "with mode %o is closed to other users, with all that is in it",
    async (mode) => {
      const path = await usedFolder(mode);
      await openPrivateFolder(path, contents);
      expect(
        await Promise.all(
          ["", "pid", "objects.db", "certificates", "certificates/ca.key"].map((name) => modeOf(join(path, name))),
        ),
      ).toEqual(["700", "600", "600", "700", "600"]);
    },
  );

  test("that others can read is refused, and stays as it is, when it holds more than data", async () => {
    const path = await usedFolder();
    await writeFile(join(path, "thesis.txt"), "");
    await expect(openPrivateFolder(path, contents)).rejects.toMatchObject({
      code: "DATA_FOLDER_UNSAFE",
      message:
        `${path}: other users can read this folder, and it holds more than data of Slipway, such as thesis.txt. ` +
        "Choose or make a folder for the data alone.",
    });
    expect([await modeOf(path), await modeOf(join(path, "objects.db"))]).toEqual(["755", "644"]);
  });

  test.for([
    {
      what: "a link to a file",
      name: "pid",
      says: "is a link",
      plant: (path: string) => symlink(join(parent, "victim"), path),
    },
    {
      what: "a link to nothing",
      name: "pid",
      says: "is a link",
      plant: (path: string) => symlink(join(parent, "new"), path),
    },
    {
      what: "a hard link",
      name: "pid",
      says: "has a second name",
      plant: (path: string) => link(join(parent, "victim"), path),
    },
    { what: "a folder", name: "objects.db", says: "is no regular file", plant: (path: string) => mkdir(path) },
    {
      what: "a pipe",
      name: "pid",
      says: "is no regular file",
      plant: async (path: string) => execFileSync("mkfifo", [path]),
    },
    { what: "a socket", name: "pid", says: "is no regular file", plant: listenAt },
    {
      what: "a link to a folder",
      name: "certificates",
      says: "is a link",
      plant: (path: string) => symlink(parent, path),
    },
    {
      what: "a link to a key",
      name: "certificates/ca.key",
      says: "is a link",
      plant: (path: string) => symlink(join(parent, "victim"), path),
    },
  ])("with $what at $name is refused, and nothing is written", async ({ name, says, plant }) => {
    const path = await usedFolder();
    await rm(join(path, name), { recursive: true });
    await plant(join(path, name));
    const before = await readdir(path);
    await expect(openPrivateFolder(path, contents)).rejects.toMatchObject({
      code: "DATA_FOLDER_UNSAFE",
      message: expect.stringContaining(`${join(path, name)}: ${says}`),
    });
    expect(await readdir(path)).toEqual(before);
    expect(await readFile(join(parent, "victim"), "utf8")).toBe("untouched");
    expect(await readdir(parent)).not.toContain("new");
  });

  test("of another user is refused", async () => {
    const path = await usedFolder();
    const user = process.getuid?.() ?? 0;
    await expect(openPrivateFolder(path, contents, user + 1)).rejects.toMatchObject({
      code: "DATA_FOLDER_UNSAFE",
      message: expect.stringContaining(`${path}: belongs to user ${user}, and this process runs as user ${user + 1}`),
    });
    expect(await modeOf(path)).toBe("755");
  });

  // Only root can give files away.
  test.runIf(process.getuid?.() === 0).for(["", "objects.db", "certificates", "certificates/ca.key"])(
    "whose entry '%s' belongs to another user is refused (needs root)",
    async (name) => {
      const path = await usedFolder();
      await chown(join(path, name), 12_345, 12_345);
      await expect(openPrivateFolder(path, contents)).rejects.toMatchObject({
        code: "DATA_FOLDER_UNSAFE",
        message: expect.stringContaining(`${join(path, name)}: belongs to user 12345`),
      });
    },
  );

  test.runIf(process.getuid?.() === 0)("is not even made behind a link of another user (needs root)", async () => {
    const path = await usedFolder();
    await symlink(path, `${path}-link`);
    await lchown(`${path}-link`, 12_345, 12_345);
    await expect(openPrivateFolder(join(`${path}-link`, "new"), contents)).rejects.toMatchObject({
      code: "DATA_FOLDER_UNSAFE",
      message: expect.stringContaining(`${path}-link: is a link that belongs to user 12345`),
    });
    expect(await readdir(path)).not.toContain("new");
  });

  test("may be behind a link of this user", async () => {
    const path = await usedFolder();
    await symlink(path, `${path}-link`);
    await openPrivateFolder(`${path}-link`, contents);
    expect(await modeOf(path)).toBe("700");
  });
});

async function listenAt(path: string): Promise<void> {
  const server = createServer();
  await new Promise<void>((done) => server.listen(path, done));
  server.unref();
}

test.runIf(platform === "linux").for(["/proc/x", "/proc/x/y", "/proc/self/status/x", "/dev/null", "/dev/null/x"])(
  "%s cannot be a folder, and that is said at once",
  async (path) => {
    await expect(openPrivateFolder(path, contents)).rejects.toMatchObject({ code: expect.stringMatching(/^E[A-Z]+$/) });
  },
);
