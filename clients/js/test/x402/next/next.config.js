import { fileURLToPath } from 'node:url';

export default {
  // The packages of Paradox come from the workspace.
  turbopack: { root: fileURLToPath(new URL('../../..', import.meta.url)) },
  // Under their tsconfig.json, Turbopack resolves this package to its index.ts, which it cannot compile in node_modules.
  serverExternalPackages: ['@scure/base'],
  experimental: { cpus: 1 },
};
