/** A process of the memory bench. It is either the server or the clients, as its parent asks. */
import { setTimeout as sleep } from 'node:timers/promises'
import { serve } from '@tickmesh/server'
import { cpuMicros } from '../cpu-time.ts'
import { answerParent } from '../parent.ts'
import { type Herd, herdRules, makeHerdGame } from './herd-game.ts'
import { drawnUnits, leave, play } from './play.ts'

/** V8 frees the memory of collected ArrayBuffers on another thread. */
const SWEEP_MS = 300
/** The server stands still for this long, so that clients predict as far ahead as they can. */
const STALL_MS = 1_200

const calls = answerParent({
  /** Returns the port. */
  async serve(herd: Herd) {
    const options = { port: 0, host: '127.0.0.1', development: false, logLevel: 'error' } as const
    return (await serve(makeHerdGame(herd.max), herdRules(herd), options)).port
  },
  play,
  leave,
  cpuMs: () => cpuMicros() / 1000,
  async usage() {
    globalThis.gc?.()
    await sleep(SWEEP_MS)
    const { rss, arrayBuffers } = process.memoryUsage()
    return { residentBytes: rss, reservedBytes: arrayBuffers, drawn: drawnUnits() }
  },
  stall: () => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, STALL_MS),
})

export type HerdProcess = typeof calls
