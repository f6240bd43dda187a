// Stops with advice on a Node that is too old. It runs before anything is installed, so it uses only old syntax.
import { readFileSync } from 'node:fs';

/** @param {string} version of Node @param {string} engines package.json's condition, `>=MAJOR.MINOR` */
export function isSupported(version, engines) {
  const [major, minor] = version.split('.').map(Number);
  const [neededMajor, neededMinor = 0] = engines.replace(/^>=/, '').split('.').map(Number);
  return major > neededMajor || (major === neededMajor && minor >= neededMinor);
}

function checkNode(engines) {
  if (isSupported(process.versions.node, engines)) return;
  console.error(`etcd-wizard needs Node.js ${engines.slice(2)} or later, but this is ${process.versions.node}.
Get a newer one from https://nodejs.org/en/download (version 22 on 32-bit ARM).
Debian 13 and Raspberry Pi OS 13 also have one. You can run etcd-wizard on
another computer instead: the hosts do not need Node.js.`);
  process.exit(1);
}

const readEngines = () => JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8')).engines.node;

export const requireNode = () => checkNode(readEngines());

/** The same check as source text, for the start of the built command. */
export const renderNodeCheck = () => `${isSupported}\n(${checkNode})(${JSON.stringify(readEngines())});\n`;
