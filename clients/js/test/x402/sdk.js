// Loads one version of the official MCP SDK for a process of the table. The variables MCP_SERVER and MCP_CLIENT name it: `1` for the
// only admitted release of version 1, `oldest` for that of version 2, and by default the newest.
import { registerHooks } from 'node:module';

const versions = { server: process.env.MCP_SERVER, client: process.env.MCP_CLIENT };

// The package under test must find the same copy.
registerHooks({
  resolve (specifier, context, next) {
    const [, side, rest] = /^@modelcontextprotocol\/(server|client)(.*)/.exec(specifier) ?? [];
    return next(versions[side] === 'oldest' ? `mcp-${side}-oldest${rest}` : specifier, context);
  },
});

const paths = {
  server: ['mcp', 'stdio', 'webStandardStreamableHttp'],
  client: ['index', 'stdio', 'streamableHttp'],
};

/** Returns the exports of the SDK's `server` or `client`, with its transports. */
export async function loadSdk (side) {
  const names = versions[side] === '1' ? paths[side].map((name) => `sdk/${side}/${name}.js`) : [side, `${side}/stdio`];
  return Object.assign({}, ...await Promise.all(names.map((name) => import(`@modelcontextprotocol/${name}`))));
}
