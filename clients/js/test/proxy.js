// Caddy in front of a node, with the Caddyfile that the docs show.
import { mkdtemp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { launch } from './network.js';

export const caddyfile = fileURLToPath(new URL('../../../ops/deploy/Caddyfile', import.meta.url));

/** Starts Caddy on a port of the loopback. The options around the file keep it from listening anywhere else. */
export async function startProxy (directory, port, node) {
  const home = await mkdtemp(join(directory, 'caddy-'));
  const config = join(home, 'Caddyfile');
  await writeFile(config, `{\n\tadmin off\n\tauto_https off\n\tdefault_bind 127.0.0.1\n\tgrace_period 1ms\n}\n\nimport "${caddyfile}"\n`);

  const env = { PATH: process.env.PATH, HOME: home, SITE: `http://:${port}`, NODE: node };
  return launch(process.env.CADDY ?? 'caddy', 'serving initial configuration', { env }, 'run', '--config', config);
}
