// Joins the page's scripts and their libraries into one file, if esbuild is installed. Without it,
// the browser loads about 160 modules by the page's import map.
import { fileURLToPath } from 'node:url';

/** @type {Promise<string | undefined> | undefined} */
let bundle;

/** Returns the page as one module. It is built once, so a change needs a restart of the server. */
export function bundlePage() {
  bundle ??= build();
  return bundle;
}

async function build() {
  const esbuild = await import('esbuild').catch(() => undefined);
  const entryPoints = [fileURLToPath(new URL('page/app.js', import.meta.url))];
  try {
    const result = await esbuild?.build({ entryPoints, bundle: true, format: 'esm', write: false });
    return result?.outputFiles[0].text;
  } finally {
    await esbuild?.stop();
  }
}
