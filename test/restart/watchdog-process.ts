/** Blocks its event loop for a number of ms, under a watchdog that is 25 times as fast as the real one. */
import { execFileSync } from 'node:child_process'
import { open } from 'node:inspector'
import { endProcessAfter, endProcessIfHung, limitHangs } from '../../server/src/platform/watchdog.ts'

const [kind, ms] = process.argv.slice(2)
function search(): void {
  process.stdout.write('watched\n')
  if (kind === 'idle') return
  if (kind === 'late inspector') open(0, '127.0.0.1')
  // The watchdog cannot interrupt native code.
  if (kind === 'native') execFileSync('sleep', [`${Number(ms) / 1_000}`])
  else Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, Number(ms))
  setTimeout(() => process.exit(0), 200)
}
setInterval(() => {}, 1_000)
limitHangs(kind === 'off' ? 0 : undefined, () => kind === 'empty')
// The next two lines must not affect the thread that loads the sources.
await new Promise(setImmediate)
if (kind === 'preload') process.env.NODE_OPTIONS = '--require ./missing-preload.cjs'
if (kind === 'failure') process.on('worker', (thread) => thread.emit('error', new Error('out of memory')))
if (kind === 'deadline') endProcessAfter(10, 'the process is killed\n')
else await new Promise<void>((alive) => endProcessIfHung({ alive }, 10))
search()
