// Shows a seller's tools to the agent. All that a seller sends is untrusted, so only bounded texts under the seller's name pass.
import { setTimeout as sleep } from 'node:timers/promises';

import { specTypeSchemas } from '@modelcontextprotocol/client';
import type { Tool } from '@modelcontextprotocol/server';

import type { Connection } from './connection.js';
import { brief, logFault } from './texts.js';

// A list goes into the agent's context, and all lists together must fit into one message to the host.
const maxListBytes = 128 << 10;
const maxPages = 8;
const maxDescription = 2000;

// A seller could otherwise fill the host's log.
const maxReportedTools = 20;

// How long a seller may take for its list, and how soon one that has failed is asked again, in milliseconds. Some hosts give up after 5 s.
const listTimeout = 3000;
const retryInterval = 30_000;

/** Splits a name such as `notes__search` into its seller and tool. The APIs of models refuse all tools if one has any other form. */
export function splitName(name: string): { readonly seller: string; readonly tool: string } | undefined {
  const [, seller, tool] = /^(?=.{1,64}$)([a-z0-9-]+)__([\w-]+)$/.exec(name) ?? [];
  return seller === undefined || tool === undefined ? undefined : { seller, tool };
}

/** A Catalogue has the tools of one seller. */
export class Catalogue {
  private known: Tool[] = [];
  private retry: Promise<void> | undefined;

  constructor(
    private readonly seller: string,
    private readonly connection: Connection,
    /** The wallet's sentence before each description. */
    private readonly preface: string,
    /** Called when a seller that had failed has sent its list. */
    private readonly onChange: () => void,
  ) {}

  /** Returns the seller's tools, or the last known ones if it does not answer in time. */
  async tools(): Promise<Tool[]> {
    const isFresh = await Promise.race([this.refresh(), sleep(listTimeout, false)]);
    if (!isFresh) {
      this.retry ??= this.awaitReturn();
    }
    return this.known;
  }

  /** Asks until the seller answers. The host then lists again, and may find it too slow again, so the pause comes first. */
  private async awaitReturn(): Promise<void> {
    do {
      await sleep(retryInterval);
    } while (!(await this.refresh()));

    this.retry = undefined;
    this.onChange();
  }

  /** Fetches the list, and reports whether it has come. */
  private async refresh(): Promise<boolean> {
    try {
      this.known = await this.fetch();
      return true;
    } catch (error) {
      logFault(`listing the tools of ${this.seller}`, error);
      return false;
    }
  }

  /** Asks the seller for its list. */
  async fetch(): Promise<Tool[]> {
    const tools = new Map<string, Tool>();
    const leftOut: { name: string; reason: string }[] = [];
    let size = 0;
    let cursor: string | undefined;
    for (let page = 0; page === 0 || (cursor !== undefined && page < maxPages); page++) {
      const list = await this.connection.request({ method: 'tools/list', params: cursor === undefined ? {} : { cursor } }, specTypeSchemas.ListToolsResult);
      cursor = list.nextCursor;

      for (const listed of list.tools) {
        const tool = this.show(listed);
        if (splitName(tool.name) === undefined) {
          leftOut.push({ name: tool.name, reason: 'models take only names of up to 64 letters, digits, _ and -' });
        } else if ((size += JSON.stringify(tool).length) > maxListBytes) {
          leftOut.push({ name: tool.name, reason: `the seller's list has more than ${maxListBytes >> 10} KiB` });
        } else {
          tools.set(tool.name, tool);
        }
      }
    }

    for (const { name, reason } of leftOut.slice(0, maxReportedTools)) {
      logFault(`the agent will not get the tool ${brief(name)}`, reason);
    }
    if (leftOut.length > maxReportedTools) {
      logFault(`listing the tools of ${this.seller}`, `${leftOut.length - maxReportedTools} more are left out`);
    }
    return [...tools.values()];
  }

  /** A title could imitate the wallet, an annotation could make a host skip its question, and a bad output schema fails a host's whole list. */
  private show({ name, description = '', inputSchema }: Tool): Tool {
    return { name: `${this.seller}__${name}`, description: `${this.preface} ${description.slice(0, maxDescription)}`, inputSchema };
  }
}
