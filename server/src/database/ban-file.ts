/** Opens the default file for a server that keeps only bans in it. Such servers may run in the same folder. */
import type { Log } from '../log/log-line.ts'
import { Database, type Requests } from '../store/database.ts'
import type { Store } from '../store/store-api.ts'
import { StoredBans } from '../store/stored-bans.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { operatorRequests } from './admin-requests.ts'
import { DEFAULT_DATABASE } from './default-database.ts'
import { dialStore, openStore } from './open-store.ts'
import type { DatabaseOptions } from './server-database.ts'

export interface BanFile {
  readonly bans: StoredBans
  readonly requests: Requests
  close(): Promise<void>
}

export async function openBanFile(
  file: string,
  { shareDatabase }: DatabaseOptions,
  timer: TickTimer,
  log: Log,
): Promise<BanFile> {
  const own = () => openStore(file, { endsRuns: false })
  const dialled = shareDatabase
    ? await dialStore(await shareDatabase(DEFAULT_DATABASE))
    : await dialStore(file).catch(() => undefined)
  let current = dialled ?? (await own())
  let mayTakeOver = shareDatabase === undefined && dialled !== undefined
  let takingOver: Promise<void> | undefined
  /** The server that owned the file may have stopped. If it has not, this fails, and the next request asks it again. */
  const takeOver = async (): Promise<void> => {
    current = await own().catch(() => current)
    mayTakeOver &&= current === dialled
    takingOver = undefined
  }
  const store: Store = {
    ask: (name, given, done) =>
      current.ask(name, given, (answer) => {
        if (!answer.ok && mayTakeOver) takingOver ??= takeOver()
        done(answer)
      }),
  }
  return {
    bans: new StoredBans(new Database(store, timer, log), timer),
    requests: operatorRequests(store, timer),
    async close() {
      mayTakeOver = false
      await takingOver
      await current.close()
    },
  }
}
