// Preloaded into the game's server, it counts the requests and written bytes in meter.json.
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

if (process.argv[1]?.endsWith('server.js')) {
  const { writeFileSync } = fs;
  const file = 'meter.json';
  const counts = fs.existsSync(file) ? JSON.parse(fs.readFileSync(file, 'utf8')) : { requests: 0, bytes: 0 };

  // The functions that append call these.
  for (const name of ['writeFile', 'writeFileSync']) {
    const write = fs[name];
    fs[name] = (path, data, ...rest) => {
      counts.bytes += Buffer.byteLength(data);
      return write(path, data, ...rest);
    };
  }
  syncBuiltinESMExports();

  const { fetch } = globalThis;
  globalThis.fetch = (...args) => {
    counts.requests += 1;
    return fetch(...args);
  };

  setInterval(() => {
    writeFileSync(`${file}.new`, JSON.stringify(counts));
    fs.renameSync(`${file}.new`, file);
  }, 200).unref();
}
