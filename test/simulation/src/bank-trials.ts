/**
 * What a run with the feature `bank` tries at its very end. Each seed has one of two trials. In both, the gold must stay
 * constant, and the outbox must empty in the end.
 *
 * 1. One deposit crashes each process that sends it. It must be parked, while all players get in again. An operator then
 *    retries it.
 * 2. The bank stays away for up to half an hour, while each player orders a sword and leaves.
 */
import type { SeededRandom } from '@tickmesh/shared'
import { closeRoom, type FeatureContext } from './game/feature-context.ts'
import { comesTrue, passUntil } from './pass-time.ts'
import type { ExternalService } from './play/external-service.ts'
import type { ServerHome } from './play/gameplay-api.ts'
import type { GoldAudit } from './play/gold-audit.ts'
import type { GoldLedger } from './play/gold-ledger.ts'
import type { SimDatabase } from './sim-database.ts'

export interface TrialServers {
  /** Kills the machine's process, and restarts it soon. Returns false if the others cannot do without it right now. */
  readonly crash: ((machine: number) => boolean) | undefined
  /** Waits until the servers and players have recovered, and reports it if they do not. */
  recover(): Promise<unknown>
}

export interface TrialBank {
  readonly random: SeededRandom
  readonly database: SimDatabase
  readonly backend: ExternalService
  readonly ledger: GoldLedger
  readonly counts: { effectCrashes: number; effectsParked: number; longOutages: number }
  readonly audit: GoldAudit
  /** Runs instead of a transfer's effect, unless it returns undefined. */
  poison: ((serial: number, machine: ServerHome) => Promise<void> | undefined) | undefined
}

const CRASH_SHARE = 0.25
const MAX_CRASHES = 10
const PARK_MS = 180_000
const AWAY_MS = { long: 1_800_000, short: 5_000 }
/** Half an hour of gossip and leases takes longer than the rest of a run, so only few clusters get the long outage. */
const LONG_SHARES = { single: 0.5, cluster: 0.02 }
const ORDER_MS = 300
const LEAVE_MS = 5_000
/** No player is left, so promises may wait this long for their turn. */
const IDLE_STEP_MS = 100
const DELIVER_MS = 120_000
const LOOK_MS = 500

export async function runBankTrials(stage: FeatureContext, bank: TrialBank, servers: TrialServers): Promise<void> {
  const { crash, recover } = servers
  const { random } = bank
  const isSingle = stage.machines.every(({ process }) => process?.node === undefined)
  // Random kills may have parked these, or they are of a match that cannot be saved.
  const parked = bank.database.outbox.flatMap(({ id, state }) => (state === 'parked' ? id : []))
  if (random.next() < CRASH_SHARE && crash !== undefined) await crashByEffect(stage, bank, { crash, recover })
  else await stayAway(stage, bank, random.next() < LONG_SHARES[isSingle ? 'single' : 'cluster'] ? 'long' : 'short')
  const pending = () => bank.database.outbox.filter(({ id, state }) => state !== 'answered' && !parked.includes(id))
  await comesTrue(stage.time, DELIVER_MS, () => pending().length + bank.audit.problems().length === 0, LOOK_MS)
  for (const { id, state } of pending()) stage.accuse('effect stays in the outbox', `${id} is ${state}`)
}

async function crashByEffect(
  stage: FeatureContext,
  bank: TrialBank,
  { crash, recover }: TrialServers & { crash(machine: number): boolean },
): Promise<void> {
  const { time, failures, matches } = stage
  const { counts, ledger, database, random } = bank
  const [page] = stage.pages()
  if (page === undefined) return
  // The others are like a native crash, which leaves no time for a note.
  const isExit = random.next() < 0.5
  const firstSerial = ledger.transfers.length
  const isPoison = (serial: number) => serial >= firstSerial && ledger.transfers[serial]?.player === page.id
  bank.poison = (serial, { index }) => {
    if (!isPoison(serial)) return undefined
    if (counts.effectCrashes >= MAX_CRASHES) return undefined
    if (isExit) failures.exits.get(index)?.()
    if (!crash(index)) return Promise.reject(new Error('the cluster cannot lose this shard now.'))
    counts.effectCrashes++
    return new Promise(() => {})
  }
  // Only servers with `keepMatches` note what has crashed them, so only they can park an effect of a running match.
  if (random.next() < 0.5 && matches.keepsMatches) page.player.goTo(page.room.id)
  else closeRoom(stage, page.room.id)
  for (const { id, room } of stage.pages()) if (room.id === page.room.id) stage.dismissed.add(id)

  const findParked = () => database.outbox.find(({ state, data }) => state === 'parked' && isPoison(Number(data)))
  await comesTrue(time, PARK_MS, () => findParked() !== undefined || counts.effectCrashes >= MAX_CRASHES, LOOK_MS)
  const parked = findParked()
  if (parked === undefined)
    return stage.accuse('crashing effect is not parked', `after ${counts.effectCrashes} crashes`)
  counts.effectsParked++
  await recover()
  bank.poison = undefined
  database.retryEffect(parked.id)
}

async function stayAway(stage: FeatureContext, bank: TrialBank, length: keyof typeof AWAY_MS): Promise<void> {
  const { time } = stage
  if (length === 'long') bank.counts.longOutages++
  bank.backend.isAway = true
  for (const { room } of stage.pages()) room.send('buy', {})
  await passUntil(time, time.now() + ORDER_MS)
  for (const player of stage.players) player.quit()
  await passUntil(time, time.now() + LEAVE_MS)
  await passUntil(time, time.now() + AWAY_MS[length], IDLE_STEP_MS)
  // A room that keeps a seat still has its own effects.
  if (stage.running().length === 0) bank.audit.report()
  bank.backend.isAway = false
}
