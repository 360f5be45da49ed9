// Debian's nginx in front of a port, with the configuration that the docs show and a self-signed certificate.
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { launch } from './network.js';

const nginx = process.env.NGINX ?? '/usr/sbin/nginx';

/** Starts the proxy. After `refuseHttp`, it passes on nothing but WebSockets. */
export async function startNginx (directory, port, upstream) {
  const at = (name) => join(directory, name);
  execFileSync('openssl', ['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes',
    '-subj', '/CN=test', '-keyout', at('privkey.pem'), '-out', at('fullchain.pem')], { stdio: 'ignore' });

  const site = readFileSync(new URL('../../../ops/deploy/nginx.conf', import.meta.url), 'utf8')
    .replace('listen 443', `listen 127.0.0.1:${port}`)
    .replace(':8080', `:${upstream}`)
    .replaceAll('/etc/letsencrypt/live/node.example.org', directory)
    .replace('location / {', `$& if (-f ${at('refuse-')}$http_upgrade) { return 403; }`);
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${at(kind)};`);

  // An ingress ends its old workers some time after a reload, and with them their WebSockets.
  writeFileSync(at('nginx.conf'), `daemon off; user root; pid ${at('nginx.pid')}; error_log stderr notice;
    worker_shutdown_timeout 100ms; events {} http { access_log ${at('access.log')}; ${temporary.join(' ')}\n${site} }`);
  const { stop } = await launch(nginx, 'start worker process', {}, '-e', 'stderr', '-c', at('nginx.conf'));

  return {
    stop,
    refuseHttp: () => writeFileSync(at('refuse-'), ''),
    refused: () => readFileSync(at('access.log'), 'utf8').match(/(?<= )\S+(?= HTTP\S+ 403 )/g) ?? [],
    reload: () => process.kill(Number(readFileSync(at('nginx.pid'), 'utf8')), 'SIGHUP'),
  };
}
