/** Starts a real coturn on this machine, with the settings that docs/operations/transports.md names. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { findServer, serverEnvironment } from '../../scripts/install/servers.mjs'
import { freePort } from '../../scripts/rigs/free-ports.ts'

const HOST = '127.0.0.1'

export async function startTurnServer(secret: string): Promise<{ readonly port: number; stop(): Promise<void> }> {
  const port = await freePort()
  const folder = await mkdtemp(join(tmpdir(), 'tickmesh-turn-'))
  const documented = [
    ...['--use-auth-secret', `--static-auth-secret=${secret}`, '--realm=example.com', '--no-cli'],
    ...['--denied-peer-ip=0.0.0.0-255.255.255.255', '--denied-peer-ip=::-ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff'],
    `--allowed-peer-ip=${HOST}`,
  ]
  const here = [`--listening-ip=${HOST}`, `--relay-ip=${HOST}`, `--listening-port=${port}`, '--allow-loopback-peers']
  const files = [`--pidfile=${join(folder, 'pid')}`, `--userdb=${join(folder, 'db')}`, '--log-file=stdout']
  const path = findServer('turnserver')
  if (path === undefined) throw new Error('there is no turnserver. Install the Debian package coturn.')
  const child = spawn(path, ['-n', ...documented, ...here, ...files, '--no-tls', '--no-dtls'], {
    env: serverEnvironment(),
    stdio: ['ignore', 'pipe', 'ignore'],
  })
  const lines = createInterface(child.stdout)
  await new Promise<void>((resolve, reject) => {
    // It writes this line once its ports are open.
    lines.on('line', (line) => line.includes('Total General servers') && resolve())
    child.once('exit', (code) => reject(new Error(`turnserver ended with code ${code}`)))
  })
  return {
    port,
    async stop() {
      const ended = once(child, 'exit')
      child.kill()
      await ended
      await rm(folder, { recursive: true })
    },
  }
}
