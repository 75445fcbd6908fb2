/**
 * Finds `async` functions that the room calls again and again, such as `onTick`, and that still wait when their next
 * call begins. Used in development.
 */
import type { Log } from '../../log/log-line.ts'

interface Call {
  isDone: boolean
}

/** A function that awaits nothing real is done after fewer steps of promises than this. */
const STEPS = 20

export class AsyncHookOverlapDetector {
  private readonly room: string
  private readonly log: Log
  /** The newest call of each function or timer, while it runs. */
  private readonly running = new Map<object, Call>()
  private readonly warned = new WeakSet<object>()

  constructor(room: string, log: Log) {
    this.room = room
    this.log = log
  }

  /** Call this when a function has returned a promise. `of` is the function or its timer, and `name` is for the log. */
  add(of: object, done: Promise<unknown>, name: () => string): void {
    const last = this.running.get(of)
    const call = { isDone: false }
    this.running.set(of, call)
    void done.then(() => {
      call.isDone = true
      if (this.running.get(of) === call) this.running.delete(of)
    })
    if (last !== undefined && !this.warned.has(of)) void this.judge(last, of, name)
  }

  /** A room that is late computes several ticks at once. So first let functions end that wait for nothing. */
  private async judge(last: Call, of: object, name: () => string): Promise<void> {
    for (let step = 0; step < STEPS && !last.isDone; step++) await undefined
    if (last.isDone || this.warned.has(of)) return
    this.warned.add(of)
    const message = `${name()} was called again while its last call still waited. Such calls overlap: both may give out the same coin, and the older one may finish last. Return at once while another call runs, or wait for nothing there.`
    this.log({ level: 'warn', event: 'calls-overlap', message, room: this.room })
  }
}
