/** Blocks its event loop for a number of ms, under a watchdog that is 25 times as fast as the real one. */
import { endProcessAfter, endProcessIfHung } from '../../server/src/platform/watchdog.ts'

const [kind, ms] = process.argv.slice(2)
function search(): void {
  process.stdout.write('watched\n')
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, Number(ms))
  setTimeout(() => process.exit(0), 200)
}
setInterval(() => {}, 1_000)
if (kind === 'deadline') endProcessAfter(10, 'the process is killed\n')
else await new Promise<void>((alive) => endProcessIfHung({ blocked() {}, alive }, 10))
search()
