/** A process of the memory bench. It is either the server or the clients, as its orders say. */
import { setTimeout as sleep } from 'node:timers/promises'
import { serve } from '@tickmesh/server'
import { herdRules, makeHerdGame } from './herd-game.ts'
import type { Order, Reports } from './messages.ts'
import { drawnUnits, leave, play } from './play.ts'

/** V8 frees the memory of collected ArrayBuffers on another thread. */
const SWEEP_MS = 300
/** The server stands still for this long, so that clients predict as far ahead as they can. */
const STALL_MS = 1_200

async function answer(order: Order): Promise<Reports> {
  switch (order.order) {
    case 'serve': {
      const options = { port: 0, host: '127.0.0.1', development: false, logLevel: 'error' } as const
      const { port } = await serve(makeHerdGame(order.herd.max), herdRules(order.herd), options)
      return { report: 'serving', port }
    }
    case 'play':
      await play(order.visit)
      return { report: 'done' }
    case 'leave':
      await leave()
      return { report: 'done' }
    case 'cpu': {
      const { user, system } = process.cpuUsage()
      return { report: 'cpu', ms: (user + system) / 1000 }
    }
    case 'usage': {
      globalThis.gc?.()
      await sleep(SWEEP_MS)
      const { rss, arrayBuffers } = process.memoryUsage()
      return { report: 'usage', usage: { residentBytes: rss, reservedBytes: arrayBuffers }, drawn: drawnUnits() }
    }
    case 'stall':
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, STALL_MS)
      return { report: 'done' }
    case 'stop':
      return process.exit(0)
  }
}

process.on('message', async (order: Order) => process.send?.(await answer(order)))
process.on('disconnect', () => process.exit(0))
process.send?.({ report: 'ready' } satisfies Reports)
