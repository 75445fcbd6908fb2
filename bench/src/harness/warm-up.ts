/**
 * Warms a process up until V8's compiler rests. The rule looks at the growth of machine code. The CPU time of V8's
 * threads would not do: they also collect garbage, so a server that allocates much would never seem to rest.
 */
import { setTimeout as wait } from 'node:timers/promises'
import { mean } from '../figures.ts'
import { option } from '../options.ts'

/** The compiler rests while it writes no more than this, which takes about 2 % of a server's CPU time. */
const RESTING_BYTES_PER_SECOND = 6400
/** A cold compiler works in bursts, so a shorter rest proves nothing. */
const RESTING_SECONDS = 10
export const MAX_WARM_UP_SECONDS = 90
const SETTLING_SECONDS = 2
const MAX_SETTLING_SECONDS = 10
/** More servers than this would overload two cores with their players. */
const WARMED_AT_ONCE = 2

/** `--warm-up`, in seconds. Undefined means: until the compiler rests. */
export const WARM_UP = option.number(undefined, 0, 600)

export interface WarmUp {
  readonly seconds: number
  readonly end: 'rested' | 'limit' | 'fixed'
}

type CodeBytes = () => Promise<number>
type Pause = (ms: number) => Promise<unknown>

/** Waits while the players play. `codeBytes` asks the process that is to be measured. */
export async function warmUp(
  codeBytes: CodeBytes,
  fixedSeconds: number | undefined,
  pause: Pause = wait,
): Promise<WarmUp> {
  if (fixedSeconds === undefined) return untilRest(codeBytes, RESTING_SECONDS, MAX_WARM_UP_SECONDS, pause)
  await pause(1000 * fixedSeconds)
  return { seconds: fixedSeconds, end: 'fixed' }
}

/**
 * Waits after new players have joined a warm server, because joins and leaves make V8 compile some functions again. This
 * takes at least `minMs`. If that is less than two seconds, the run is only a trial, and waits no longer.
 */
export async function settle(codeBytes: CodeBytes, minMs: number, pause: Pause = wait): Promise<void> {
  const beforeMs = minMs - 1000 * SETTLING_SECONDS
  await pause(beforeMs < 0 ? minMs : beforeMs)
  if (beforeMs >= 0) await untilRest(codeBytes, SETTLING_SECONDS, MAX_SETTLING_SECONDS, pause)
}

async function untilRest(codeBytes: CodeBytes, restSeconds: number, maxSeconds: number, pause: Pause): Promise<WarmUp> {
  const written: number[] = []
  let bytes = await codeBytes()
  while (written.length < maxSeconds) {
    await pause(1000)
    const before = bytes
    bytes = await codeBytes()
    // Code that was collected does not offset what is written in other seconds.
    const seconds = written.push(Math.max(0, bytes - before))
    if (seconds >= restSeconds && mean(written.slice(-restSeconds)) <= RESTING_BYTES_PER_SECOND)
      return { seconds, end: 'rested' }
  }
  return { seconds: maxSeconds, end: 'limit' }
}

/** Warms two servers at a time. That saves minutes, and the compiler counts calls, not time. */
export async function warmSeveral<Server>(
  servers: readonly Server[],
  warm: (server: Server) => Promise<void>,
): Promise<void> {
  const waiting = servers.values()
  const lane = async () => {
    for (const server of waiting) await warm(server)
  }
  await Promise.all(Array.from({ length: WARMED_AT_ONCE }, lane))
}

/** One or two sentences, for the text below a table. */
export function warmUpText(all: readonly { readonly title: string; readonly warmUp?: WarmUp | undefined }[]): string {
  const seconds = all.flatMap(({ warmUp }) => warmUp?.seconds ?? [])
  if (seconds.length === 0) return 'No warm-up was completed.'
  const length = [...new Set([Math.min(...seconds), Math.max(...seconds)])].join(' to ')
  if (all.some(({ warmUp }) => warmUp?.end === 'fixed')) return `The warm-up was set to ${length} s.`
  const restless = all.filter(({ warmUp }) => warmUp?.end === 'limit').map(({ title }) => title)
  if (restless.length === 0) return `The compilers rested after ${length} s of warm-up.`
  return `The warm-up took ${length} s. At that limit, the compiler was still working for: ${restless.join('; ')}.`
}
