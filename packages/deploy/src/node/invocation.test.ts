import { expect, test } from "vitest";
import { invocationOf } from "./invocation.ts";

const files = [
  "c:\\my node\\npm",
  "c:\\my node\\npm.cmd",
  "c:\\bin\\aws.exe",
  "c:\\bin\\aws.cmd",
  "c:\\bin\\login.bat",
  "here.cmd",
];
const windows = {
  platform: "win32",
  env: { Path: '.;;"C:\\my node";C:\\bin', ComSpec: "C:\\Windows\\cmd.exe" },
  exists: (path: string) => files.includes(path.toLowerCase()),
} as const;

test.for([
  ["npm", '""C:\\my node\\npm.CMD" pack"'],
  ["login.bat", '"C:\\bin\\login.bat pack"'],
  ["C:/bin/login", '"C:\\bin\\login.BAT pack"'],
] as const)("on Windows, cmd.exe starts the batch file %s", ([command, line]) => {
  expect(invocationOf(command, ["pack"], windows)).toEqual({
    file: "C:\\Windows\\cmd.exe",
    args: ["/d", "/e:on", "/v:off", "/s", "/c", line],
    windowsVerbatimArguments: true,
  });
});

test.for([
  ["aws", "win32"],
  ["missing", "win32"],
  ["here", "win32"],
  ["npm", "linux"],
] as const)("%s is left to Node on %s", ([file, platform]) => {
  expect(invocationOf(file, ["a b"], { ...windows, platform })).toEqual({
    file,
    args: ["a b"],
    windowsVerbatimArguments: false,
  });
});

test.for([
  ["", '""'],
  ["a&b", '"a&b"'],
  ['say "a"', '"say ""a"""'],
  ["D:\\my work\\", '"D:\\my work\\\\"'],
  ["%PATH%", '"%%cd:~,%PATH%%cd:~,%"'],
] as const)("the argument %j stays one text", ([argument, quoted]) => {
  expect(invocationOf("login.bat", [argument], windows).args.at(-1)).toBe(`"C:\\bin\\login.bat ${quoted}"`);
});

test("a line break is refused", () => {
  expect(() => invocationOf("npm", ["a\nb"], windows)).toThrow("cannot take an argument with a line break");
});
