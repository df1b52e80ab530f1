/** The real YAML language server, with as much of an editor as it needs. */
import { fork } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type JsonObject, type JsonValue, numberAt, objectsAt, textAt } from "@slipway/objects";

const program = join(import.meta.dirname, "peers/node_modules/yaml-language-server/bin/yaml-language-server");

/** By default, the server downloads schemas from both of these stores. */
const offline = { schemaStore: { enable: false }, kubernetesCRDStore: { enable: false } };

export interface Editor extends Disposable {
  /** Opens a new file, and resolves to its marks as `LINE: MESSAGE`. */
  open(name: string, text: string): Promise<string[]>;
  /** The completions at a place of an open file. Lines and columns begin with 1. */
  complete(name: string, line: number, column: number): Promise<string[]>;
}

/** @param schemas the setting `yaml.schemas` */
export async function openEditor(folder: string, schemas: JsonObject): Promise<Editor> {
  const server = fork(program, ["--node-ipc"], { execArgv: [] });
  const answers = new EventEmitter();
  const send = (message: JsonObject): boolean => server.send({ jsonrpc: "2.0", ...message });
  const uriOf = (name: string): string => pathToFileURL(join(folder, name)).href;
  server.on(
    "exit",
    (code) => server.killed || answers.emit("error", new Error(`the language server exited with ${code}`)),
  );
  server.on("message", ({ id, method, params, result }: JsonObject) => {
    if (method === undefined) answers.emit(String(id), result);
    else if (method === "textDocument/publishDiagnostics") answers.emit(textAt(params, "uri"), params);
    else if (method === "workspace/configuration")
      send({
        id,
        result: objectsAt(params, "items").map(({ section }) =>
          section === "yaml" ? { ...offline, schemas, yamlVersion: "1.1" } : {},
        ),
      });
    else if (id !== undefined) send({ id, result: null });
  });
  let requests = 0;
  async function request(method: string, params: JsonObject): Promise<JsonValue> {
    send({ id: ++requests, method, params });
    return (await once(answers, String(requests)))[0];
  }
  await request("initialize", {
    processId: process.pid,
    rootUri: uriOf(""),
    capabilities: { workspace: { configuration: true } },
  });
  send({ method: "initialized", params: {} });
  return {
    async open(name, text) {
      const textDocument = { uri: uriOf(name), languageId: "yaml", version: 1, text };
      send({ method: "textDocument/didOpen", params: { textDocument } });
      const [published] = await once(answers, textDocument.uri);
      return objectsAt(published, "diagnostics").map(
        (mark) => `${(numberAt(mark, "range", "start", "line") ?? 0) + 1}: ${mark.message}`,
      );
    },
    async complete(name, line, column) {
      const place = { textDocument: { uri: uriOf(name) }, position: { line: line - 1, character: column - 1 } };
      return objectsAt(await request("textDocument/completion", place), "items").map((item) => textAt(item, "label"));
    },
    [Symbol.dispose]: () => void server.kill(),
  };
}
