/**
 * macOS has 127.0.0.1 as its only IPv4 loopback address, and fake hosts need one each. So a server for another 127.x.y.z really listens
 * on a free port of 127.0.0.1, and this process's connections are sent there. Other processes cannot reach it.
 */
import net, { type AddressInfo, type TcpNetConnectOpts } from 'node:net';
import { connectOptions } from './loopback-only.mjs';

const REAL = '127.0.0.1';

const isVirtual = (host: unknown): host is string =>
  typeof host === 'string' && net.isIPv4(host) && host.startsWith('127.') && host !== REAL;

/** Where each server believes it listens. A port of 0 stands for its real one. */
const servers = new Map<net.Server, { host: string; port: number }>();

const { address: getRealAddress, listen } = net.Server.prototype;
const { connect } = net.Socket.prototype;

function listRoutes() {
  return [...servers].flatMap(([server, { host, port }]) => {
    const real = getRealAddress.call(server) as AddressInfo | null;
    return real ? [{ server, host, port: port || real.port, realPort: real.port }] : [];
  });
}

const findRoute = (host: string, port: number) => listRoutes().find((each) => each.host === host && each.port === port);

const createError = (syscall: string, code: string, address: string, port: number) =>
  Object.assign(new Error(`${syscall} ${code} ${address}:${port}`), { code, syscall, address, port });

function listenOnOneAddress(this: net.Server, ...args: unknown[]): net.Server {
  const [{ host, port: wanted = 0 }, callback] = connectOptions(args) as [Partial<TcpNetConnectOpts>, () => void];
  if (!isVirtual(host)) return Reflect.apply(listen, this, args);
  const port = Number(wanted);
  if (findRoute(host, port)) {
    process.nextTick(() => this.emit('error', createError('listen', 'EADDRINUSE', host, port)));
    return this;
  }
  servers.set(this, { host, port });
  this.once('close', () => this.listening || servers.delete(this));
  return Reflect.apply(listen, this, [0, REAL, callback]);
}

function getAddress(this: net.Server): ReturnType<net.Server['address']> {
  const route = listRoutes().find(({ server }) => server === this);
  return route ? { address: route.host, family: 'IPv4', port: route.port } : getRealAddress.call(this);
}

function connectOnOneAddress(this: net.Socket, ...args: unknown[]): net.Socket {
  const [options, callback] = connectOptions(args) as [TcpNetConnectOpts, () => void];
  const host = options.host || 'localhost';
  const port = Number(options.port);
  const route = findRoute(host, port);
  if (route) {
    Object.defineProperties(this, { remoteAddress: { value: host }, remotePort: { value: port } });
    return Reflect.apply(connect, this, [{ ...options, host: REAL, port: route.realPort }, callback]);
  }
  const isHidden = [REAL, 'localhost'].includes(host) && listRoutes().some(({ realPort }) => realPort === port);
  if (!isVirtual(host) && !isHidden) return Reflect.apply(connect, this, args);
  // As a failed lookup, the refusal comes later and through Node's own code, when listeners are in place.
  const lookup = (_name: string, _options: object, done: (error: Error) => void) =>
    process.nextTick(done, createError('connect', 'ECONNREFUSED', host, port));
  return Reflect.apply(connect, this, [{ ...options, host: 'refused.invalid', lookup }, callback]);
}

export function installOneAddress(): void {
  Object.assign(net.Server.prototype, { listen: listenOnOneAddress, address: getAddress });
  Object.assign(net.Socket.prototype, { connect: connectOnOneAddress });
}
