/**
 * In a run with saves, players pay saved gold to a slow bank: a deposit in `onLeave`, a fee in an `async` `onJoin`, a
 * toll for each travel, and the price of a sword, by an effect that answers. With the feature `throws`, ticks fail where
 * that hurts most. This must hold:
 *
 * - The gold in bags, bank and outbox is constant.
 * - No effect runs before the database has its tick. So none runs for a tick that is undone.
 * - Each order gets its sword or its refund exactly once.
 * - A process never runs two calls of an effect with the same key at once.
 * - No player travels without the tick that took its toll, and none stays after that tick.
 *
 * Only a restored backup excuses a wrong sum. bank-trials.ts checks more.
 */
import type { Player, Room } from '@tickmesh/server'
import { NetError } from '@tickmesh/shared'
import { ROOMS, TOWN } from '../../../../restart/coin-game.ts'
import { runBankTrials, type TrialBank } from '../../bank-trials.ts'
import { sleep } from '../../pass-time.ts'
import { matchKey } from '../../play/excuses.ts'
import { ExternalService } from '../../play/external-service.ts'
import type { HostGround, KeptRoom } from '../../play/gameplay-api.ts'
import { GoldAudit } from '../../play/gold-audit.ts'
import { FIRST_GOLD, GoldLedger, type Transfer, type Wallet } from '../../play/gold-ledger.ts'
import type { Feature, MakeFeature } from '../feature.ts'
import type { FeatureContext } from '../feature-context.ts'
import type { Sim } from '../schema.ts'
import { characterOf } from './inventory.ts'
import { isRanked } from './ranked.ts'

const GOLD = { deposit: 7, fee: 2, toll: 3, order: 5 } as const
const BUY_MS = { usual: 5_000, calm: 15_000 }
/** The bank refuses every third serial. */
const isRefused = (serial: number) => serial % 3 === 0
const BANK_MS = 400
/** A cave's first player is waiting by then, and so joins in its first tick. */
const CREATE_MS = 200
const AWAIT_MS = 150
const SHARES = { asyncHook: 0.3, rejects: 0.08 } as const
/** How often a tick throws at each of these moments. */
const THROW_SHARES = { firstTick: 0.2, toll: 0.1, asyncHook: 0.1, keyedCall: 0.02, answer: 0.05 } as const
const THROW_WITHIN_MS = 120
const OUTAGE = { gapMs: 16_000, maxMs: 5_000 }

interface Bank extends TrialBank {
  /** Takes the effects with a key. */
  readonly statements: ExternalService
  readonly cores: WeakMap<object, KeptRoom>
  readonly counts: TrialBank['counts'] & { keyedCalls: number }
  /** The players whose `onJoin` has waited. They pay the fee. */
  readonly awaited: WeakSet<object>
  mayFail(): boolean
  mayThrowSoon(room: string, moment: keyof typeof THROW_SHARES): void
}

type BankRules = ReturnType<NonNullable<Feature['rules']>>

export const bank: MakeFeature = (stage) => {
  const { database, time, failures } = stage
  if (database === undefined) throw new Error('this feature needs a database.')
  const random = stage.fork()
  const ledger = new GoldLedger()
  const book = ({ id, data }: { readonly id: string; readonly data: unknown }): void => {
    const serial = Number(data)
    if (ledger.transfers[serial]?.kind !== 'order' || !isRefused(serial)) ledger.book(id, serial)
  }
  const backend = new ExternalService(stage.fork(), book, BANK_MS)
  const statements = new ExternalService(stage.fork(), () => {}, BANK_MS)
  const cores = new WeakMap<object, KeptRoom>()
  const audit = new GoldAudit(stage, database, ledger)
  const counts = { keyedCalls: 0, aimedThrows: 0, effectCrashes: 0, effectsParked: 0, longOutages: 0 }

  const mayFail = () => stage.has('throws') && !stage.isResting && !stage.isGentle
  function mayThrowSoon(room: string, moment: keyof typeof THROW_SHARES): void {
    if (!mayFail() || random.next() >= THROW_SHARES[moment]) return
    counts.aimedThrows++
    failures.doomed.add(room)
    time.at(time.now() + THROW_WITHIN_MS, () => failures.doomed.delete(room))
  }

  function goAwayLater(): void {
    time.at(time.now() + OUTAGE.gapMs * random.next(), () => {
      if (stage.isResting) return
      backend.isAway = true
      time.at(time.now() + OUTAGE.maxMs * random.next(), () => {
        backend.isAway = false
        goAwayLater()
      })
    })
  }
  goAwayLater()

  const parts = { random, database, backend, statements, ledger, audit, cores, counts }
  const state: Bank = { ...parts, awaited: new WeakSet(), mayFail, mayThrowSoon, poison: undefined }

  return {
    began(core) {
      cores.set(core.forRules, core)
      audit.resumed(matchKey(core.id, core.match.seeds.publicSeed), core.match.tick)
    },
    waits: ({ machine, options: { timer } }) => ({
      onCreate: ({ id }) => (id === TOWN || isRanked(id) ? undefined : sleep(timer, CREATE_MS)),
      onJoin({ id, tick }, player) {
        if (tick <= 1 || isRanked(id) || random.next() >= SHARES.asyncHook) return undefined
        state.awaited.add(player)
        mayThrowSoon(id, 'asyncHook')
        return sleep(timer, AWAIT_MS).then(() => {
          if (mayFail() && random.next() < SHARES.rejects) throw failures.undone(machine, id, 'joins')
        })
      },
    }),
    rules: (shard) => bankRules(stage, state, shard),
    play(page) {
      const { room, id } = page
      if (page.isSpectator) return
      page.every(BUY_MS[stage.has('rest') ? 'calm' : 'usual'], () => room.send('buy', {}))
      room.onClose(({ code }) => {
        if (code === 'TRAVEL' && !isRanked(room.destination?.room ?? '')) audit.travelled.add(id)
      })
    },
    whatIsWrong: () => audit.problems().map(([, what]) => what),
    tryLast: (servers) => runBankTrials(stage, state, servers),
    finish: () => audit.report(),
    counts: () => ({
      ...counts,
      transfers: ledger.transfers.length,
      booked: ledger.bookedCount,
      travels: audit.travelled.size,
      excused: audit.excused,
    }),
  }
}

function bankRules(stage: FeatureContext, bank: Bank, { machine, options: { timer } }: HostGround): BankRules {
  const { time, failures } = stage
  const { random, ledger, backend, statements, cores, counts, mayFail, mayThrowSoon } = bank
  const character = characterOf(machine.build)
  const runningKeys = new Set<string>()

  function pay(room: Room<Sim>, player: Player<Sim>, kind: Transfer['kind']): void {
    const core = cores.get(room)
    if (core === undefined) return
    const [account, gold] = [String(player.identity), GOLD[kind]]
    const match = matchKey(room.id, core.match.seeds.publicSeed)
    const where = { match, run: core.saves?.run.id ?? '', atMs: time.now(), tick: core.match.openTick }
    const serial = ledger.add({ kind, gold, account, player: player.id, ...where })
    character.change(player, (own) => {
      const { bag = FIRST_GOLD, transfers = [] } = own as Wallet
      Object.assign(own, { bag: bag - gold, transfers: [...transfers, serial] })
    })
    if (kind === 'order') room.effect('order', serial, { player })
    else room.effect('transfer', serial)
    room.effect('statement', account, { key: account })
  }

  return {
    onJoin(room, player) {
      if (room.tick <= 1) mayThrowSoon(room.id, 'firstTick')
      if (!bank.awaited.has(player)) return
      pay(room, player, 'fee')
      mayThrowSoon(room.id, 'asyncHook')
      if (mayFail() && random.next() < SHARES.rejects) throw failures.undone(machine, room.id, 'joins')
    },
    onLeave: (room, player) => pay(room, player, 'deposit'),
    messages: {
      buy(room, player) {
        if (random.next() >= SHARES.asyncHook) return pay(room, player, 'order')
        return sleep(timer, AWAIT_MS).then(() => () => void (player.hasLeft || pay(room, player, 'order')))
      },
      ferry(room, player, { to }) {
        if (!room.travel(player, { room: ROOMS[to] ?? TOWN, noRefund: true })) return
        pay(room, player, 'toll')
        mayThrowSoon(room.id, 'toll')
      },
    },
    effects: {
      transfer(effect) {
        bank.audit.effectRuns(effect.id, Number(effect.data))
        failures.onPayout(machine.index)
        const crash = bank.poison?.(Number(effect.data), machine)
        if (crash !== undefined) failures.poisoned.add(effect.id)
        return crash ?? backend.carryOut(effect, timer)
      },
      async order(effect) {
        bank.audit.effectRuns(effect.id, Number(effect.data))
        await backend.carryOut(effect, timer)
        if (isRefused(Number(effect.data))) throw new NetError('REQUEST_REFUSED', 'sold out.')
      },
      statement(effect) {
        const key = String(effect.data)
        if (runningKeys.has(key)) stage.accuse('two calls with one key', `${effect.id} on shard ${machine.index}`)
        counts.keyedCalls++
        runningKeys.add(key)
        mayThrowSoon(effect.room, 'keyedCall')
        return statements.carryOut(effect, timer).finally(() => runningKeys.delete(key))
      },
    },
    answers: {
      order(room, { player, data, refusal }) {
        if (player === undefined) return stage.accuse('answer lost or repeated', `order ${data} has no player`)
        character.change(player, (own) => {
          const { bag = FIRST_GOLD, transfers = [], answered = [] } = own as Wallet
          const refund = { bag: bag + GOLD.order, transfers: transfers.filter((serial) => serial !== data) }
          Object.assign(own, { answered: [...answered, data] }, refusal && refund)
        })
        mayThrowSoon(room.id, 'answer')
      },
    },
  }
}
