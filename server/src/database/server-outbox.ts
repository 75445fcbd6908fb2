/** A server's outbox in a file, and the operator's view of both its outboxes. `serve` loads this if it has effects or a database. */
import { resolve } from 'node:path'
import { NetError } from '@tickmesh/shared'
import { Outbox } from '../features/outbox/outbox.ts'
import { outboxServerOf } from '../features/outbox/outbox-server.ts'
import type { SavesOptions } from '../features/saves/saves.ts'
import type { HostOptions } from '../host/host-options.ts'
import type { Requests } from '../store/database.ts'
import { randomId } from '../store/random-id.ts'
import type { Store } from '../store/store-api.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { operatorRequests } from './admin-requests.ts'
import { bothOutboxes } from './outbox-admin.ts'
import { OutboxFile } from './outbox-file.ts'
import { OutboxGauge } from './outbox-gauge.ts'
import type { ServerDatabase } from './server-database.ts'

/** A stop waits half a second for its last report. */
const MAX_PAUSE_MS = 200

export interface ServerOutbox {
  readonly file: HostOptions['outboxFile']
  /** Their failures do not mark the database as away. */
  readonly requests: Requests
  readonly gauge: OutboxGauge
  /** An operator has retried or dropped effects. */
  changed(): void
}

interface OutboxParts extends Pick<SavesOptions, 'timer' | 'log' | 'entropy' | 'origin'> {
  readonly database: ServerDatabase | undefined
  /** Undefined if the server keeps no file. */
  readonly path: string | undefined
  wallMs(): number
}

/** Returns undefined if the server has neither a database nor a file. Throws BAD_STATE if it cannot read the file. */
export function openOutbox(parts: OutboxParts): ServerOutbox | undefined {
  const { database, timer } = parts
  const file = parts.path === undefined ? undefined : fileOutboxOf(resolve(parts.path), parts)
  const places = [database?.operatorRequests, file?.requests].filter((place) => place !== undefined)
  if (places.length === 0) return undefined
  const requests = bothOutboxes(places)
  const gauge = new OutboxGauge({ database: requests, answered: database?.answered, nowMs: () => timer.nowMs() })
  return {
    file: file && {
      outbox: file.outbox,
      open(dispatcher, games) {
        dispatcher.file = file.outbox
        file.outbox.start(outboxServerOf(database?.saves ?? { games, ranking: undefined }, dispatcher))
      },
    },
    requests,
    gauge,
    changed() {
      gauge.forget()
      database?.saves.outbox.lookAgain()
      file?.outbox.lookAgain()
    },
  }
}

function fileOutboxOf(file: string, { timer, log, entropy, origin, wallMs }: OutboxParts) {
  assertReadable(file, wallMs)
  let logged: string | undefined
  const store = new OutboxFile(file, wallMs, (problem) => {
    const message = `${problem}. The effects in that file wait until the server can use it.`
    if (problem !== logged) log({ level: 'error', event: 'outbox-file-failed', message })
    logged = problem
  })
  // No room uses this store, so nothing but its own effects makes the outbox look at it.
  const database = { problem: undefined, counts: { requests: 0, failures: 0 } }
  const drawId = () => randomId(entropy, 2)
  const outbox = new Outbox({ store: paced(store, timer), database, timer, log, origin, isDurable: true, file, drawId })
  return { outbox, requests: operatorRequests(store, timer) }
}

/** Without the file's keys, the server could not keep effects in order. */
function assertReadable(file: string, wallMs: () => number): void {
  new OutboxFile(file, wallMs).ask('countEffects', null, (answer) => {
    if (answer.ok) return
    const remedy = 'It has pending effects. Repair it, or move it away to give them up.'
    throw new NetError('BAD_STATE', `The server ${answer.problem}.`, remedy)
  })
}

/** A request takes time for each row in the file. Late answers leave most time to the ticks, and let outcomes gather. */
function paced(store: Store, timer: TickTimer): Store {
  return {
    ask(name, given, done) {
      if (name === 'addEffects') return store.ask(name, given, done)
      const fromMs = timer.nowMs()
      store.ask(name, given, (answer) => {
        const nowMs = timer.nowMs()
        timer.wakeAt(nowMs + Math.min(MAX_PAUSE_MS, 4 * (nowMs - fromMs)), () => done(answer), false, true)
      })
    },
  }
}
