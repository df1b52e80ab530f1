import { Buffer } from "node:buffer";
import { createRequire } from "node:module";
import { GUEST_FUNCTION, HOST_FUNCTION, type Thrown } from "../../guest/protocol.ts";

const MIB = 1024 * 1024;
const PAGE = 65_536;
/** The size of the stack, which this build of QuickJS lays out between its static data and the heap. */
const STACK_SIZE = 5 * MIB;
export const HEAP_MIB = 64;

declare const WebAssembly: {
  Memory: new (limits: { initial: number; maximum: number }) => { buffer: ArrayBuffer; grow(): number };
  Instance: new (module: object, imports: object) => object;
};

/** The compiled engine, and a file from which its package resolves. */
export interface SandboxEngine {
  readonly module: object;
  readonly from: string;
}

type Pointer = number;
type Exported =
  | "NewRuntime"
  | "NewContext"
  | "RuntimeSetMaxStackSize"
  | "RuntimeEnableInterruptHandler"
  | "NewFunction"
  | "NewString"
  | "GetString"
  | "GetGlobalObject"
  | "GetUndefined"
  | "GetProp"
  | "SetProp"
  | "Eval"
  | "Call"
  | "ResolveException"
  | "ArgvGetJSValueConstPointer"
  | "FreeCString"
  | "Dump";

type QuickJs = Record<`_QTS_${Exported}` | "_malloc" | "_free", (...args: number[]) => Pointer> & { callbacks: object };

/** All state of a machine. It can be restored in any other. */
export interface MachineSnapshot {
  readonly context: Pointer;
  readonly parts: readonly { readonly at: number; readonly bytes: Uint8Array }[];
}

export interface MachineRunOptions {
  /** The work allowed, in interrupt checks. QuickJS makes one for every 10,000 calls and jumps. */
  readonly checks: number;
  answer(request: string): string;
}

export type MachineRunResult =
  | { readonly ended: "returned"; readonly text: string }
  | { readonly ended: "threw" | "work" | "memory"; readonly thrown: Thrown };

/**
 * One instance of QuickJS. It uses the C interface directly: the library's wrappers keep state outside the engine's
 * memory, which a snapshot would miss. Values are rarely freed, because restoring a snapshot discards them all.
 */
export class SandboxMachine {
  /** Whether the machine must be replaced. After a limit or a trap, much memory is in use or the stack pointer is wrong. */
  isSpent = false;
  #quickJs!: QuickJs;
  #memory!: Buffer;
  #heapStart = 0;
  #context: Pointer = 0;
  #run: MachineRunOptions | undefined;
  #checksLeft = 0;
  #isOutOfMemory = false;

  static async create(engine: SandboxEngine): Promise<SandboxMachine> {
    const machine = new SandboxMachine();
    // Pages cost nothing until they are written. With a fixed size, the limit is the same for every render.
    const pages = (STACK_SIZE + HEAP_MIB * MIB) / PAGE + 2;
    const wasmMemory = new WebAssembly.Memory({ initial: pages, maximum: pages });
    wasmMemory.grow = () => {
      machine.#isOutOfMemory = true;
      throw new RangeError("out of memory");
    };
    machine.#memory = Buffer.from(wasmMemory.buffer);
    const load = createRequire(engine.from)("@jitl/quickjs-wasmfile-release-sync/emscripten-module");
    machine.#quickJs = await load({
      wasmMemory,
      printErr: () => {},
      instantiateWasm: (imports: object, done: (instance: object) => void) =>
        done(new WebAssembly.Instance(engine.module, imports)),
    });
    machine.#quickJs.callbacks = {
      shouldInterrupt: () => Number(--machine.#checksLeft < 0 || machine.#isOutOfMemory),
      callFunction: (_: unknown, _context: Pointer, _this: Pointer, count: number, args: Pointer) =>
        count === 1 ? machine.#answer(args) : 0,
      freeHostRef: () => {},
    };
    machine.#heapStart = machine.#quickJs._malloc(1);
    return machine;
  }

  /** Evaluates a bundle. The machine must be new. */
  load(code: string, run: MachineRunOptions): MachineRunResult {
    const js = this.#quickJs;
    const runtime = js._QTS_NewRuntime();
    js._QTS_RuntimeSetMaxStackSize(runtime, MIB);
    js._QTS_RuntimeEnableInterruptHandler(runtime);
    const context = js._QTS_NewContext(runtime, 0);
    this.#context = context;
    const host = js._QTS_NewFunction(context, this.#write(HOST_FUNCTION), 1, 0, 1);
    js._QTS_SetProp(context, js._QTS_GetGlobalObject(context), this.#string(HOST_FUNCTION), host);
    return this.#guard(run, () => {
      const source = this.#write(`${code}\n;""`);
      const result = js._QTS_Eval(context, source, Buffer.byteLength(code) + 4, this.#write("bundle"), 0, 0);
      js._free(source);
      return result;
    });
  }

  /** Copies the machine's state. It must have done nothing but `load`, so that the heap ends where the zeros begin. */
  snapshot(): MachineSnapshot {
    const zeros = Buffer.alloc(PAGE);
    let end = this.#memory.length;
    while (zeros.equals(this.#memory.subarray(end - PAGE, end))) end -= PAGE;
    const part = (at: number, to: number) => ({ at, bytes: new Uint8Array(this.#memory.subarray(at, to)) });
    const parts = [part(0, this.#heapStart - STACK_SIZE + PAGE), part(this.#heapStart - PAGE, end)];
    return { context: this.#context, parts };
  }

  /** Calls the bundle in the state of `snapshot`. */
  call(snapshot: MachineSnapshot, request: string, run: MachineRunOptions): MachineRunResult {
    for (const { at, bytes } of snapshot.parts) this.#memory.set(bytes, at);
    const js = this.#quickJs;
    const { context } = snapshot;
    this.#context = context;
    return this.#guard(run, () => {
      const guest = js._QTS_GetProp(context, js._QTS_GetGlobalObject(context), this.#string(GUEST_FUNCTION));
      const args = js._malloc(4);
      this.#memory.writeUInt32LE(this.#string(request), args);
      return js._QTS_Call(context, guest, js._QTS_GetUndefined(), 1, args);
    });
  }

  #guard(run: MachineRunOptions, work: () => Pointer): MachineRunResult {
    this.#run = run;
    this.#checksLeft = run.checks;
    let thrown: Thrown = {};
    let isOverworked = false;
    try {
      const result = work();
      const exception = this.#quickJs._QTS_ResolveException(this.#context, result);
      isOverworked = this.#checksLeft < 0;
      this.#checksLeft = 10; // to read the result
      if (exception === 0) {
        const text = this.#read(this.#quickJs._QTS_GetString(this.#context, result));
        if (!isOverworked && !this.#isOutOfMemory) return { ended: "returned", text };
      } else thrown = parseThrown(this.#read(this.#quickJs._QTS_Dump(this.#context, exception)));
    } catch (error) {
      this.isSpent = true;
      thrown = { message: error instanceof RangeError ? "stack overflow" : `the sandbox failed: ${String(error)}` };
    }
    this.isSpent ||= this.#isOutOfMemory || isOverworked;
    return { ended: this.#isOutOfMemory ? "memory" : isOverworked ? "work" : "threw", thrown };
  }

  #answer(args: Pointer): Pointer {
    const js = this.#quickJs;
    const request = this.#read(js._QTS_GetString(this.#context, js._QTS_ArgvGetJSValueConstPointer(args, 0)));
    const answer = (this.#run as MachineRunOptions).answer(request);
    // The engine does not see the host's work.
    this.#checksLeft -= 0.02 + (request.length + answer.length) / 50_000;
    return this.#string(answer);
  }

  #write(text: string): Pointer {
    const at = this.#quickJs._malloc(Buffer.byteLength(text) + 1);
    if (at === 0) throw new RangeError("out of memory");
    this.#memory[at + this.#memory.write(text, at)] = 0;
    return at;
  }

  #string(text: string): Pointer {
    const at = this.#write(text);
    const value = this.#quickJs._QTS_NewString(this.#context, at);
    this.#quickJs._free(at);
    return value;
  }

  #read(at: Pointer): string {
    if (at === 0) return "";
    const text = this.#memory.toString("utf8", at, this.#memory.indexOf(0, at));
    this.#quickJs._QTS_FreeCString(this.#context, at);
    return text;
  }
}

function parseThrown(text: string): Thrown {
  try {
    const { name = "Error", message = text, stack = "" } = JSON.parse(text);
    return { name: String(name), message: String(message), stack: String(stack) };
  } catch {
    return { message: text };
  }
}
