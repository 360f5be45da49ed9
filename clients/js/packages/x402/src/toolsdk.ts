// Reads the context that an MCP SDK gives the handler of a tool, in versions 1 and 2.
//
// The SDK checks a result against the tool's output schema only after the handler, and so after the payment. A handler cannot reach its
// server, so one method of `McpServer` is wrapped to note which tool a context belongs to.
import type { ToolResult } from './toolwire.js';

type Notify = (...args: unknown[]) => Promise<unknown>;

/** What the SDK says of a request. Version 1 has it in the context, and version 2 in the context's `mcpReq`. */
interface McpRequest {
  readonly _meta?: Record<string, unknown>;
  readonly sendNotification?: Notify;
  readonly notify?: Notify;
  readonly log?: Notify;
}

type Context = McpRequest & { readonly mcpReq?: McpRequest };

/** The private methods of `McpServer` that run a tool and check its result. */
interface McpServer {
  executeToolHandler: (this: McpServer, tool: unknown, input: unknown, context: object) => unknown;
  validateToolOutput: (tool: unknown, result: ToolResult, name: string) => Promise<void>;
}

const servers = ['@modelcontextprotocol/server', '@modelcontextprotocol/sdk/server/mcp.js'];

const wrapped = new WeakSet<object>();
const registrations = new WeakMap<object, { readonly server: McpServer; readonly tool: unknown }>();

/** Wraps `McpServer` in each version of the SDK that is installed: for ES modules, and for CommonJS if the program has loaded it. */
export async function watchMcpServers(): Promise<void> {
  const loaded = await Promise.allSettled([
    ...servers.map(async (name): Promise<unknown> => import(/* webpackIgnore: true */ /* @vite-ignore */ name)),
    ...servers.map(async (name) => Promise.resolve(name).then(commonCopy)),
  ]);

  for (const result of loaded) {
    const copy = Object(result.status === 'fulfilled' && result.value) as { McpServer?: { prototype: Partial<McpServer> } };
    watch(copy.McpServer?.prototype ?? {});
  }
}

function commonCopy(name: string): unknown {
  const load = process.getBuiltinModule('node:module').createRequire(import.meta.url);
  return load.cache[load.resolve(name)]?.exports;
}

function watch(prototype: Partial<McpServer>): void {
  const { executeToolHandler, validateToolOutput } = prototype;
  if (executeToolHandler === undefined || validateToolOutput === undefined || wrapped.has(prototype)) {
    return;
  }

  wrapped.add(prototype);
  prototype.executeToolHandler = function (...args) {
    const [tool, , context] = args;
    registrations.set(context, { server: this, tool });
    return executeToolHandler.apply(this, args);
  };
}

/** CallContext is the last argument of a handler. */
export class CallContext {
  private readonly context: Context;
  private readonly request: McpRequest;

  constructor(context: unknown) {
    this.context = Object(context) as Context;
    this.request = this.context.mcpReq ?? this.context;
  }

  get meta(): Record<string, unknown> {
    return this.request._meta ?? {};
  }

  /** Reports whether the SDK can send structured content that is not an object. Version 1 rejects that after the handler. */
  get takesAnyJson(): boolean {
    return this.context.mcpReq !== undefined;
  }

  /** Reports whether the call comes from a wrapped `McpServer`, without which `checkOutput` checks nothing. */
  get isWatched(): boolean {
    return registrations.has(this.context);
  }

  /** Throws the SDK's error if it would reject a result for the output schema with which the tool is registered. */
  async checkOutput(result: ToolResult, name: string): Promise<void> {
    const registration = registrations.get(this.context);
    await registration?.server.validateToolOutput(registration.tool, { content: [], ...result }, name);
  }

  /** Returns the context for a run that outlives its caller. It has another signal, and a notification that is lost does not throw. */
  detached(signal: AbortSignal, notice: (error: unknown) => void): object {
    const quiet = (['sendNotification', 'notify', 'log'] as const).flatMap((name): [string, Notify][] => {
      const notify = this.request[name];
      return notify === undefined ? [] : [[name, async (...args) => notify(...args).catch(notice)]];
    });

    const request = { ...this.request, ...Object.fromEntries(quiet), signal };
    return this.context.mcpReq === undefined ? request : { ...this.context, mcpReq: request };
  }
}
