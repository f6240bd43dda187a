// HTTPS servers that have nothing to do with etcd. Arguments: the address, and a JSON file with the TLS options for each port.
// /public answers all. /anonymous answers only a client without a certificate, and /staff only one with a certificate from the port's CA.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';

const [address, file] = process.argv.slice(2);

function answer({ socket, url }, response) {
  const isAnonymous = socket.getPeerX509Certificate() === undefined;
  const isAllowed = { '/public': true, '/anonymous': isAnonymous, '/staff': socket.authorized }[url];
  response.writeHead(isAllowed ? 200 : 403, { 'content-type': 'text/plain' });
  // Prometheus accepts this line too.
  response.end(isAllowed ? 'wiki 1\n' : 'forbidden\n');
}

// The handshake admits every client, because each path has its own rule for certificates.
for (const [port, options] of Object.entries(JSON.parse(readFileSync(file, 'utf8'))))
  createServer({ ...options, requestCert: true, rejectUnauthorized: false }, answer).listen(Number(port), address);
