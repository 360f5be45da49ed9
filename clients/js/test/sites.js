// Debian's nginx and Caddy in front of a port, as the docs configure them. They route by name, beside a second site.
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { launch } from './network.js';

const nginx = process.env.NGINX ?? '/usr/sbin/nginx';

/** A second name of the node's site, which no resolver knows. The first is localhost. */
export const unlistedName = 'node.test';

/** Writes a self-signed certificate into a directory. */
function certify (at) {
  execFileSync('openssl', ['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes',
    '-subj', '/CN=test', '-addext', `subjectAltName=DNS:localhost,DNS:${unlistedName},DNS:other.test`,
    '-keyout', at('privkey.pem'), '-out', at('fullchain.pem')], { stdio: 'ignore' });
}

/** Starts Caddy. It tells the node that all requests come from one client's address. */
export function startCaddy (directory, port, upstream, client) {
  const at = (name) => join(directory, name);
  const tls = `tls ${at('fullchain.pem')} ${at('privkey.pem')}`;
  certify(at);

  writeFileSync(at('Caddyfile'), `{
    admin off
    auto_https off
    default_bind 127.0.0.1
    default_sni other.test
    grace_period 1ms
  }
  https://other.test:${port} {
    ${tls}
    respond "another site"
  }
  https://localhost:${port}, https://${unlistedName}:${port} {
    ${tls}
    reverse_proxy 127.0.0.1:${upstream} {
      header_up X-Forwarded-For ${client}
    }
  }\n`);

  const env = { PATH: process.env.PATH, HOME: directory };
  return launch(process.env.CADDY ?? 'caddy', 'serving initial configuration', { env }, 'run', '--config', at('Caddyfile'));
}

/** Starts nginx, with a client as in `startCaddy`. After `refuseHttp`, it passes on nothing but WebSockets. */
export async function startNginx (directory, port, upstream, client = '$remote_addr') {
  const at = (name) => join(directory, name);
  certify(at);

  const other = `server { listen 127.0.0.1:${port} ssl default_server; return 200 "another site";
    ssl_certificate ${at('fullchain.pem')}; ssl_certificate_key ${at('privkey.pem')}; }`;
  const site = readFileSync(new URL('../../../ops/deploy/nginx.conf', import.meta.url), 'utf8')
    .replace('listen 443', `listen 127.0.0.1:${port}`)
    .replace('server_name node.example.org', `server_name localhost ${unlistedName}`)
    .replace('$remote_addr', client)
    .replace(':8080', `:${upstream}`)
    .replaceAll('/etc/letsencrypt/live/node.example.org', directory)
    .replace('location / {', `$& if (-f ${at('refuse-')}$http_upgrade) { return 403; }`);
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${at(kind)};`);

  // An ingress ends its old workers some time after a reload, and with them their WebSockets.
  writeFileSync(at('nginx.conf'), `daemon off; user root; pid ${at('nginx.pid')}; error_log stderr notice;
    worker_shutdown_timeout 100ms; events {} http { access_log ${at('access.log')}; ${temporary.join(' ')}\n${other}\n${site} }`);
  const { stop } = await launch(nginx, 'start worker process', {}, '-e', 'stderr', '-c', at('nginx.conf'));

  return {
    stop,
    refuseHttp: () => writeFileSync(at('refuse-'), ''),
    refused: () => readFileSync(at('access.log'), 'utf8').match(/(?<= )\S+(?= HTTP\S+ 403 )/g) ?? [],
    reload: () => process.kill(Number(readFileSync(at('nginx.pid'), 'utf8')), 'SIGHUP'),
  };
}
