import { fileURLToPath } from 'node:url';

// The packages of Paradox come from the workspace.
export default { turbopack: { root: fileURLToPath(new URL('../../..', import.meta.url)) }, experimental: { cpus: 1 } };
