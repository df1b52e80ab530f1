import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";

interface GitServer extends AsyncDisposable {
  /** The repository `platform.git` of the folder is at `${url}/platform.git`. */
  readonly url: string;
}

/** Lets anybody on loopback fetch from the bare repositories in a folder, and push to them. */
export async function serveGit(folder: string): Promise<GitServer> {
  const server = createServer((request, response) => {
    answer(folder, request, response).catch((error: Error) => response.destroy(error));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.asyncDispose]: async () => server.close().closeAllConnections(),
  };
}

/** `git http-backend` is a CGI program: it reads a request from its environment, and prints headers and a body. */
async function answer(folder: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { pathname, search } = new URL(request.url ?? "", "http://127.0.0.1");
  const env = {
    PATH: process.env.PATH,
    GIT_PROJECT_ROOT: folder,
    GIT_HTTP_EXPORT_ALL: "1",
    REMOTE_USER: "anybody",
    REQUEST_METHOD: request.method,
    PATH_INFO: pathname,
    QUERY_STRING: search.slice(1),
    CONTENT_TYPE: request.headers["content-type"],
    HTTP_CONTENT_ENCODING: request.headers["content-encoding"],
    HTTP_GIT_PROTOCOL: request.headers["git-protocol"]?.toString(),
  };
  const backend = spawn("git", ["http-backend"], { env, stdio: ["pipe", "pipe", "ignore"] });
  request.pipe(backend.stdin).on("error", () => {}); // it need not read to the end
  const [output] = await Promise.all([buffer(backend.stdout), once(backend, "close")]);
  const end = output.indexOf("\r\n\r\n");
  const lines = output.subarray(0, end).toString().split("\r\n");
  const { Status = "200", ...headers }: Record<string, string> = Object.fromEntries(
    lines.map((line) => line.split(": ")),
  );
  response.writeHead(Number.parseInt(Status, 10), headers).end(output.subarray(end + 4));
}
