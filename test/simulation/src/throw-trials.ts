/**
 * What a run with the feature `throws` tries after its random faults, when nothing else can be to blame.
 * No player may lose its seat in any trial.
 *
 * 1. Each room fails once. Its players must be back soon.
 * 2. A step of each room throws once. No player may have to reconnect. Just after a deploy, a bug in three rooms points to
 *    the release, so a server may hold a room instead. Its players must then be back after a fix.
 * 3. With `keepMatches`, a release keeps throwing in its steps or views, or crashes past the limit. All matches must play
 *    on after its rollback.
 */
import type { FeatureChoice } from './game/feature-names.ts'
import { comesTrue, passUntil } from './pass-time.ts'
import { ownerOf } from './play/owners.ts'
import type { RunFeatureContext } from './play/run-feature-context.ts'

/** What an operator can do to servers with `keepMatches`. */
export interface Hosting {
  /** Replaces all servers by ones with other code of the same build. Shards are replaced one by one. */
  deployPatch(patch: number): Promise<void>
  /** Undefined if a crash loses the disk. */
  readonly crashLoop: (() => Promise<void>) | undefined
}

/** One crash more than a server needs to detect a crash loop. */
export const LOOP_CRASHES = 6
export const PATCHES = { fix: 1, bad: 2, secondFix: 3 }
const BACK_MS = { afterThrow: 1_500, afterRollback: 15_000 }
const SUSPENDED_MS = 20_000
/** The bad release runs this long before it crashes, or throws later. */
const GOOD_MS = 3_000
/** A room counts its failures anew after 10 s. */
const FORGIVEN_MS = 10_500
/** Code that has kept throwing may have to wait this long. */
const BACK_OFF_MS = 10_500
const LOOK_MS = 50

const coreOf = ({ machines }: RunFeatureContext, id: string) =>
  ownerOf(machines, id)?.process?.played.host.runner.roomNamed(id)

/** Whether the run has yet to deploy its one fix, without which a suspended room would wait for three minutes. */
export function needsFix(stage: RunFeatureContext): boolean {
  const isFirst = stage.machines[0]?.patch === 0 && stage.failures.counts.rollbackTrials === 0
  return isFirst && stage.rooms.some((id) => coreOf(stage, id)?.lifecycle.isHeld)
}

/** `--bank` leaves the trials out, because they take long, and move no gold. */
export function hasThrowTrials(stage: RunFeatureContext, { hasBank }: FeatureChoice): boolean {
  return stage.has('throws') && hasBank !== true
}

export async function runThrowTrials(stage: RunFeatureContext, seed: number, hosting?: Hosting): Promise<void> {
  const { time, failures, machines } = stage
  if (failures.counts.thrown > 1) await passUntil(time, time.now() + FORGIVEN_MS)
  const pages = stage.pages()
  const rooms = [...new Set(pages.map(({ room }) => room.id))]

  /** Reports `rule` unless `isSo` comes true in time. It keeps waking the rooms, because an idle one runs no step. */
  async function expect(rule: string, withinMs: number, isSo: () => boolean): Promise<void> {
    const look = () => {
      for (const id of rooms) coreOf(stage, id)?.time.handle.wake()
      return isSo()
    }
    if (await comesTrue(time, withinMs, look, LOOK_MS)) return
    const states = pages.map(({ name, room }) => `${name} is ${room.connection.state}`)
    stage.accuse(rule, `after ${withinMs} ms, ${states.join(', ')}`)
  }
  function playsOn(mayWait = (_id: string) => false): () => boolean {
    const ticks = new Map(rooms.map((id) => [id, stage.matches.of(id)?.newestTick ?? 0]))
    return () =>
      pages.every(
        ({ room: { id, connection, stats } }) =>
          mayWait(id) || (connection.state === 'connected' && stats.serverTick > (ticks.get(id) ?? 0)),
      )
  }
  const isHeld = (id: string) => coreOf(stage, id)?.lifecycle.isHeld === true
  const waitsForFix = (id: string) => hosting !== undefined && isHeld(id) && failures.pointsToRelease(id)

  async function stumble(): Promise<void> {
    const cut = new Set<string>()
    const stops = pages.map(({ room }) => room.onConnection(() => cut.add(room.id)))
    for (const id of rooms) if (!isHeld(id)) failures.stumbling.add(id)
    await expect('room did not run a step', BACK_OFF_MS, () => failures.stumbling.size === 0)
    await passUntil(time, time.now() + BACK_MS.afterThrow)
    for (const stop of stops) stop()
    for (const id of cut) if (!waitsForFix(id)) stage.accuse('throw cost a reconnect', id)
  }

  for (const id of rooms) failures.doomed.add(id)
  await expect('room did not tick', BACK_MS.afterThrow, () => failures.doomed.size === 0)
  await expect('players are not back after a throw', BACK_MS.afterThrow, playsOn(waitsForFix))
  await stumble()
  if (hosting === undefined) return
  if (rooms.some(waitsForFix)) {
    const isBack = playsOn()
    await hosting.deployPatch(PATCHES.secondFix)
    await expect('players are not back after a fix', BACK_MS.afterRollback, isBack)
  }

  const goodPatch = machines[0]?.patch ?? 0
  const kind = (['throws at once', 'throws later', 'crashes'] as const)[Math.floor(seed / 3) % 3]
  failures.counts.rollbackTrials++
  // A view runs only after a change or a welcome, so it cannot begin to throw at a chosen time.
  const isInViews = kind === 'throws at once' && stage.has('views') && seed % 2 === 0
  if (kind === 'throws at once') failures[isInViews ? 'badViewPatch' : 'badPatch'] = PATCHES.bad
  await hosting.deployPatch(PATCHES.bad)
  await passUntil(time, time.now() + GOOD_MS)
  if (kind === 'crashes' && hosting.crashLoop !== undefined) await hosting.crashLoop()
  else {
    if (!isInViews) failures.badPatch = PATCHES.bad
    await expect('failing room is not suspended', SUSPENDED_MS, () => rooms.every(isHeld))
  }
  const hasPlayedOn = playsOn()
  await hosting.deployPatch(goodPatch)
  await expect('match does not play on after a rollback', BACK_MS.afterRollback, hasPlayedOn)
}
