/**
 * Two players play a starter, with its bots. A player is back when it gets a new tick in its old seat.
 *
 * - `volume`: the server gets SIGTERM and SIGKILL in turn, `--restarts` times each, and starts again on the same folder.
 *   `backMs` counts from when it is ready. The time that a host takes to start the process adds to the pause.
 * - `overlap`: the next server starts beside the old one, and shares only a real PostgreSQL with it. A proxy switches to
 *   it, a newcomer joins, and the old server gets SIGTERM. `backMs` and `newcomerMs` count from the switch.
 */
import { type AddressInfo, connect, createServer } from 'node:net'
import { pipeline } from 'node:stream'
import { setTimeout as wait } from 'node:timers/promises'
import type { Room } from '@tickmesh/client'
import type { Shape } from '@tickmesh/shared'
import { median, round } from '../figures.ts'
import { figuresTable, heading } from '../report.ts'
import { postgresDatabase } from './postgres.ts'
import type { Stage } from './stage.ts'

const PLAY_MS = 1_500

export async function measureVolume(stage: Stage, restarts: number) {
  heading(`${restarts} deploys and ${restarts} kills on a volume`)
  let server = await stage.start('restarted')
  const players = await stage.join(server.url, 2)
  const rows: { signal: string; stopMs: number; backMs: number; undoneMs: number }[] = []
  for (let at = 0; at < 2 * restarts; at++) {
    await wait(PLAY_MS * (1 + Math.random()))
    const [signal, fromMs] = [at % 2 === 0 ? 'SIGTERM' : 'SIGKILL', performance.now()] as const
    server.signal(signal)
    await server.gone
    const stopMs = performance.now() - fromMs
    const [next, ...back] = await Promise.all([
      stage.start('restarted', { port: server.port }),
      ...players.map(whenBack),
    ])
    server = next
    const lastKept = (await server.ask('resumedTick', undefined)) - 1
    for (const { backAt, seen } of back)
      rows.push({
        signal,
        stopMs,
        backMs: backAt - server.readyAt,
        undoneMs: (Math.max(0, seen - lastKept) * 1000) / stage.served.game.tickRate,
      })
  }
  const of = (signal: string) =>
    figuresOf(
      rows.filter((row) => row.signal === signal),
      ['stopMs', 'backMs', 'undoneMs'],
    )
  const figures = { deploy: of('SIGTERM'), kill: of('SIGKILL') }
  figuresTable(figures)
  return figures
}

export async function measureOverlap(stage: Stage, restarts: number) {
  heading(`${restarts} deploys beside the old server`)
  const postgres = await postgresDatabase()
  const startNext = (at: number) => stage.start(`overlap-${at}`, { database: postgres.where })
  const rows: { stopMs: number; backMs: number; newcomerMs: number }[] = []
  let port = 0
  // A failed connection closes both sockets, and the client dials again.
  const proxy = createServer({ noDelay: true }, (near) =>
    pipeline(near, connect({ host: '127.0.0.1', port, noDelay: true }), near, () => {}),
  )
  try {
    let server = await startNext(0)
    port = server.port
    await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve))
    const url = server.url.replace(`:${port}`, `:${(proxy.address() as AddressInfo).port}`)
    const players = await stage.join(url, 2)
    for (let at = 1; at <= restarts; at++) {
      const [next] = await Promise.all([startNext(at), wait(PLAY_MS * (1 + Math.random()))])
      port = next.port
      const switchedAt = Date.now()
      const enter = async () => {
        const newcomers = await stage.join(url, 1)
        const ms = Date.now() - switchedAt
        await Promise.all(newcomers.map((newcomer) => newcomer.leave()))
        return ms
      }
      const [newcomerMs, ...back] = await Promise.all([enter(), ...players.map(whenBack)])
      const fromMs = performance.now()
      server.signal('SIGTERM')
      await server.gone
      const stopMs = performance.now() - fromMs
      for (const { backAt } of back) rows.push({ stopMs, backMs: backAt - switchedAt, newcomerMs })
      server = next
    }
  } finally {
    await stage.end()
    proxy.close()
    await postgres.end()
  }
  const figures = { overlap: figuresOf(rows, ['stopMs', 'backMs', 'newcomerMs']) }
  figuresTable(figures)
  return figures
}

function figuresOf<Name extends string>(rows: readonly Record<Name, number>[], names: readonly Name[]) {
  return Object.fromEntries(
    names.flatMap((name) => {
      const values = rows.map((row) => row[name])
      return [
        [`${name}Median`, round(median(values), 0)],
        [`${name}Max`, round(Math.max(...values), 0)],
      ]
    }),
  )
}

/** `seen` is the last tick that the player got from the previous server. */
async function whenBack(player: Room<Shape>) {
  const { serverTick: seen, reconnects } = player.stats
  const until = async (isSo: () => boolean): Promise<void> => {
    while (player.open && !isSo()) await wait(5)
    if (!player.open) throw new Error('A player has lost its seat.')
  }
  await until(() => player.stats.reconnects > reconnects)
  const welcomed = player.stats.serverTick
  await until(() => player.stats.serverTick !== welcomed && player.stats.serverTick > 0)
  return { backAt: Date.now(), seen }
}
