/** The least that a health pane needs: Ink draws one line, and Node asks each member for its status. Arguments: the state folder, the URLs. */
import { readFileSync } from 'node:fs';
import { connect } from 'node:http2';
import { join } from 'node:path';
import { render, Text } from 'ink';
import { createElement } from 'react';
import { saveMemory } from '../src/terminal/save-memory.ts';

const STATUS = { ':method': 'POST', ':path': '/etcdserverpb.Maintenance/Status', 'content-type': 'application/grpc' };
/** gRPC's prefix of a message without fields. */
const EMPTY_MESSAGE = Buffer.alloc(5);

const [folder = '', ...urls] = process.argv.slice(2);
const client = readFileSync(join(folder, 'clients/root.pem'));
const sessions = urls.map((url) =>
  connect(url, { ca: readFileSync(join(folder, 'ca.pem')), cert: client, key: client }),
);
const app = render(null);
saveMemory();
setInterval(async () => {
  const answers = await Promise.all(sessions.map((session) => session.request(STATUS).end(EMPTY_MESSAGE).toArray()));
  const up = answers.filter((chunks) => chunks.length > 0).length;
  app.rerender(createElement(Text, null, `${up} of ${urls.length} at ${Date.now()}`));
}, 1000);
