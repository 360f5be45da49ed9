// Writes the wallet's part of a host's MCP configuration, and checks it as a host would start it.
import { spawnSync } from 'node:child_process';
import { delimiter, parse, resolve } from 'node:path';

import { getDefaultEnvironment } from '@modelcontextprotocol/client/stdio';

import { readEntryFlags } from './config.js';

type Variables = Record<string, string>;

/** How a host starts the wallet. */
interface Launch {
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Variables;
}

// The variables and options by which Node.js finds its certificate authorities and its proxy.
const pathVariables = ['NODE_EXTRA_CA_CERTS', 'SSL_CERT_FILE', 'SSL_CERT_DIR'];
const switchVariables = ['NODE_USE_SYSTEM_CA', 'NODE_USE_ENV_PROXY'];
const proxyVariables = ['HTTP_PROXY', 'HTTPS_PROXY', 'NO_PROXY'].flatMap((name) => [name, name.toLowerCase()]);
const nodeOptions = ['--use-system-ca', '--use-openssl-ca', '--use-env-proxy'];

/**
 * Returns the configuration for a script and the flags of `entry`, or throws if the check fails. A desktop host has
 * neither the terminal's PATH nor its directory, so the configuration names Node.js and every file by its absolute path.
 */
export function checkedConfiguration(script: string, args: string[]): string {
  const { format, flags } = readEntryFlags(args);
  const launch = { command: process.execPath, args: [script, ...flags], env: variablesToKeep(process.env) };

  // Node.js reads these variables only at its start, so the check needs a process of its own.
  const { status, error } = spawnSync(launch.command, [script, 'check', ...flags], {
    env: { ...getDefaultEnvironment(), ...launch.env },
    cwd: parse(script).root,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  if (status !== 0) {
    const reason = error?.message ?? "the check has failed. Like a host, it passes on few of this terminal's variables";
    throw new Error(`no configuration is printed, because ${reason}`);
  }
  return format === 'codex' ? asCodexToml(launch) : asJson(launch);
}

/** Returns the terminal's variables that the wallet needs to reach its nodes and sellers. Hosts do not pass them on. */
export function variablesToKeep(terminal: NodeJS.ProcessEnv): Variables {
  const options = (terminal['NODE_OPTIONS'] ?? '').split(/\s+/).filter((option) => nodeOptions.includes(option));
  const usesProxy = terminal['NODE_USE_ENV_PROXY'] === '1' || options.includes('--use-env-proxy');
  const names = [...pathVariables, ...switchVariables, ...(usesProxy ? proxyVariables : [])];

  const kept: Variables = options.length > 0 ? { NODE_OPTIONS: options.join(' ') } : {};
  for (const name of names.filter((name) => terminal[name])) {
    const value = terminal[name]!;
    if (proxyVariables.includes(name) && value.includes('@')) {
      const remedy = 'write the configuration by hand, and test its flags with `paradox-agent-wallet check`';
      throw new Error(`${name} has a user name or a password, and a configuration is often shared; ${remedy}`);
    }

    const paths = name === 'SSL_CERT_DIR' ? value.split(delimiter) : [value];
    kept[name] = pathVariables.includes(name) ? paths.map((path) => resolve(path)).join(delimiter) : value;
  }
  return kept;
}

function asJson({ env, ...launch }: Launch): string {
  const wallet = { ...launch, ...(Object.keys(env).length > 0 && { env }) };
  return JSON.stringify({ mcpServers: { wallet } }, undefined, 2);
}

function asCodexToml({ command, args, env }: Launch): string {
  const quote = (text: string): string => JSON.stringify(text).replaceAll('\x7f', '\\u007f');
  const variables = Object.entries(env).map(([name, value]) => `${name} = ${quote(value)}`);
  return [
    '[mcp_servers.wallet]',
    `command = ${quote(command)}`,
    `args = [${args.map(quote).join(', ')}]`,
    '# Without this, Codex waits only one second for the wallet to start.',
    'required = true',
    '# The agent buys without asking, within its budget. Without this, `codex exec` cancels each paid call.',
    'default_tools_approval_mode = "approve"',
    ...(variables.length > 0 ? ['', '[mcp_servers.wallet.env]', ...variables] : []),
  ].join('\n');
}
