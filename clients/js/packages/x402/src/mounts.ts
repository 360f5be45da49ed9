// Finds the parameters of the path at which an Express router is mounted. A request has them only with `mergeParams`.

interface Match {
  readonly path: string;
  readonly params: object;
}

/** The private fields of a layer. Older routers store a match in the layer, and newer ones return it. */
interface Layer extends Match {
  readonly route?: object;
  readonly handle: Router;
  match: (path: string) => Match | boolean;
}

interface Router {
  readonly stack?: readonly Layer[];
}

/** An application. Express 4 has `_router`, and Express 5 has `router`. */
export interface App extends Router {
  readonly parent?: App;
  readonly _router?: Router;
  readonly router?: Router;
}

/** Returns the names of the parameters of all mounts that lead to a base URL. */
export function mountParameters(app: App | undefined, baseUrl: string): string[] {
  const routers: Router[] = [];
  for (let next = app; next !== undefined; next = next.parent) {
    routers.unshift(next._router ?? next.router ?? {});
  }
  return parametersIn(routers, baseUrl);
}

// The layer of a mounted application does not show its router, so those follow in the list.
function parametersIn([router, ...below]: readonly Router[], path: string): string[] {
  return (router?.stack ?? []).flatMap((shared) => {
    const layer = Object.create(shared) as Layer;
    const found = path !== '' && layer.route === undefined && layer.match(path);
    if (found === false) {
      return [];
    }
    const match = found === true ? layer : found;
    const inner = layer.handle.stack === undefined ? below : [layer.handle, ...below];
    return [...Object.keys(match.params), ...parametersIn(inner, path.slice(match.path.length))];
  });
}
