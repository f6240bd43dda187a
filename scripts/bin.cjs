#!/usr/bin/env node
// The installed command. `npm install -g .` links to a checkout, and npm 12 does not run its build script. So the first start
// builds it, and so does the first one after an update.
const { existsSync, statSync } = require('node:fs');
const { join } = require('node:path');

const inRoot = (name) => join(__dirname, '..', name);
const getModified = (name) => (existsSync(inRoot(name)) ? statSync(inRoot(name)).mtimeMs : 0);
const command = 'dist/cli.js';
const prepare = inRoot('scripts/prepare.mjs');

// A packed file has the build and no sources.
if (
  existsSync(prepare) &&
  getModified(command) < Math.max(getModified('package.json'), getModified('.git/logs/HEAD'))
) {
  console.error('etcd-wizard: building…');
  // Standard output belongs to the command.
  const { status } = require('node:child_process').spawnSync(process.execPath, [prepare], { stdio: ['ignore', 2, 2] });
  if (status !== 0 && existsSync(inRoot(command))) console.error('etcd-wizard: running the previous build instead.');
}
if (!existsSync(inRoot(command))) {
  console.error('etcd-wizard: this copy is not built. Run "npm install -g ." in a clone of the project.');
  process.exit(1);
}
require(inRoot(command));
