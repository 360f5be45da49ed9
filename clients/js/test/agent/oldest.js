// Makes a wallet load the oldest admitted version of the SDK: node --import ./oldest.js.
import { registerHooks } from 'node:module';

registerHooks({
  resolve: (name, context, next) =>
    next(context.parentURL?.includes('/dist/wallet/') ? name.replace(/^@modelcontextprotocol\/(server|client)/, 'mcp-$1-oldest') : name, context),
});
