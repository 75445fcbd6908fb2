/**
 * Fly's proxy on loopback, after https://fly.io/docs/launch/autostop-autostart/. It starts a stopped machine for a
 * connection, and holds that until the port is open. Health checks go directly to the machine, and never start it.
 */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { pipeline } from 'node:stream'
import { setTimeout as wait } from 'node:timers/promises'
import { onTestFailed, onTestFinished } from 'vitest'
import type { SampleProject } from '../cli/sample-project.ts'

type Run = ReturnType<SampleProject['run']>

/** `start` runs the server on `port`. */
export async function wakingProxy(port: number, checkPath: string, start: () => Run) {
  const proxy = { url: '', runs: [] as Run[], isRunning: false, sockets: new Set<Socket>(), checks: 0 }
  function wake() {
    proxy.isRunning = true
    proxy.runs.push(start())
    void proxy.runs.at(-1)?.exited.then(() => Object.assign(proxy, { isRunning: false }))
  }
  const server = createServer(async (client) => {
    proxy.sockets.add(client)
    client.on('error', () => {}).on('close', () => proxy.sockets.delete(client))
    while (!client.destroyed) {
      if (!proxy.isRunning) wake()
      const machine = connect(port, '127.0.0.1')
      if (await once(machine, 'connect').catch(() => false)) return void pipeline(client, machine, client, () => {})
      await wait(50)
    }
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  proxy.url = `ws://127.0.0.1:${(server.address() as AddressInfo).port}/tickmesh`
  const check = () =>
    fetch(`http://127.0.0.1:${port}${checkPath}`, { method: 'HEAD' }).then(({ ok }) => ok && proxy.checks++, String)
  const checking = setInterval(() => proxy.isRunning && check(), 250)
  onTestFailed(() => void process.stderr.write(proxy.runs.map((run) => run.text()).join('\n')))
  onTestFinished(() => {
    clearInterval(checking)
    for (const socket of proxy.sockets) socket.destroy()
    server.close()
  })
  return proxy
}
