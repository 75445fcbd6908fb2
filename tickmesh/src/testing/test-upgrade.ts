/**
 * `testUpgrade`: moves recorded matches of the old version on to the new version, at many ticks, and plays on from each
 * of them.
 */
import { type Rules, resumeRecording } from '@tickmesh/server/host'
import { type Game, type InputSample, type Journal, NetError, openJournal, type Shape } from '@tickmesh/shared'
import {
  checkOptions,
  describeGame,
  gameAsRecorded,
  messageOf,
  PROTOCOL_VERSION,
  Replica,
  recordAt,
  UpgradeRefusal,
} from '@tickmesh/shared/internal'
import { GameErrorCollector } from './game-error-collector.ts'
import { Lab, physicsLoading } from './lab.ts'
import { randomPlayer } from './random-player.ts'
import { withStandInEffects } from './stand-in-effects.ts'

export interface UpgradeTestOptions {
  /** The definition of the version that made the recordings. */
  readonly from: Game
  /** To test a rollback: the rules of that version. Their `upgrade.back` converts the match, whatever its `to` is. */
  readonly fromRules?: object
  /** The bytes of files that the server's option `record` or `TestMatch.recording` wrote. */
  readonly recordings: readonly Uint8Array[]
  /** At how many ticks of each recording the match is upgraded, at equal distances; 10 by default. */
  readonly times?: number
  /** How long the new version plays on after each upgrade, in ms; 1,000 by default. */
  readonly playMs?: number
}

export interface UpgradeFailure {
  /** The index in `recordings`. */
  readonly recording: number
  /** The first tick at which this happened. */
  readonly tick: number
  /**
   * - `replay`: the old version cannot read or replay the recording
   * - `upgrade`: the match does not fit, so it would stay on the old version
   * - `play`: the match was upgraded, and then the new version threw an error
   */
  readonly during: 'replay' | 'upgrade' | 'play'
  readonly message: string
}

export interface UpgradeTestResult {
  /** How many upgrades were tried. */
  readonly tried: number
  /** How many of them failed. */
  readonly failed: number
  /** Each message only once for a recording. */
  readonly failures: readonly UpgradeFailure[]
}

type Failure = Pick<UpgradeFailure, 'during' | 'message'>

interface Moment {
  readonly journal: Journal
  readonly match: Replica
  readonly playMs: number
  readonly fromRules: object | undefined
}

const ROOM = 'main'
const PATH = { rttMs: 50 }

/**
 * Tests `rules.upgrade` with recorded matches. After each upgrade, the players come back to their seats, and play with
 * random inputs. Recordings have no timers, effects and identities, so the upgraded rooms have none. Characters are new.
 * It calls no effects, and `answers` get a refusal.
 *
 *     const { failures } = await testUpgrade(game, rules, { from: oldGame, recordings: [readFileSync(file)] })
 *     expect(failures).toEqual([])
 */
export async function testUpgrade<S extends Shape>(
  game: Game<S>,
  rules: Rules<S>,
  options: UpgradeTestOptions,
): Promise<UpgradeTestResult> {
  checkOptions('testUpgrade', options)
  const { from, fromRules, recordings, times = 10, playMs = 1_000 } = options
  await Promise.all(physicsLoading([from, game]))
  const failures: UpgradeFailure[] = []
  let [tried, failed] = [0, 0]
  for (const [recording, bytes] of recordings.entries()) {
    let tick = 0
    try {
      const journal = openJournal(bytes, from, { allowTruncated: true })
      for (const match of momentsOf(journal, times)) {
        tick = match.tick
        tried++
        const failure = await playOn(game, withStandInEffects(rules), { journal, match, playMs, fromRules })
        if (failure === undefined) continue
        failed++
        const isKnown = failures.some((other) => other.recording === recording && other.message === failure.message)
        if (!isKnown) failures.push({ recording, tick, ...failure })
      }
    } catch (error) {
      failures.push({ recording, tick, during: 'replay', message: messageOf(error) })
    }
  }
  return { tried, failed, failures }
}

/** Replays a recording, and yields the match at up to `times` ticks. It is the same object each time. */
function* momentsOf(journal: Journal, times: number): Generator<Replica> {
  const { head, keyframes, ticks } = journal
  const match = new Replica(gameAsRecorded(journal), head, 'the recording')
  match.sim.world.level = journal.level
  if (keyframes[0] !== undefined) match.load(recordAt(journal, keyframes[0]))
  const share = (done: number) => Math.floor((done * times) / ticks.length)
  for (const [at, place] of ticks.entries()) {
    if (!match.apply(recordAt(journal, place), place.offset))
      throw new Error(
        `the old version computes tick ${match.tick} differently. Pass the version that made the recording`,
      )
    if (share(at + 1) > share(at)) yield match
  }
}

async function playOn<S extends Shape>(
  game: Game<S>,
  rules: Rules<S>,
  { journal, match, playMs, fromRules }: Moment,
): Promise<Failure | undefined> {
  const errors = new GameErrorCollector()
  const lab = new Lab({ keepsPlayers: true, game, rules, seed: match.tick, log: errors.log })
  const recorded = {
    room: ROOM,
    from: describeGame(journal.game),
    fromRules,
    match,
    database: lab.database,
  }
  try {
    const tokens = resumeRecording(lab.host, rules, recorded)
    const joins = tokens.map((resume, seat) => {
      const hello = {
        t: 'hello',
        protocol: PROTOCOL_VERSION,
        game: game.id,
        schema: game.schemaHash,
        room: ROOM,
        resume,
      }
      const sample = randomPlayer(game, match.tick + seat) as () => InputSample<S['inputs']>
      // `hello` is no public option: pages get their token from the tab's storage.
      return lab.join({ path: PATH, displayHz: 0, sample, ...{ hello } })
    })
    const refused = (await Promise.allSettled(joins)).find((join) => join.status === 'rejected')
    await lab.runUntil(() => errors.hasNew, playMs)
    // Rules may send a player away, or end the match, and that is no failure.
    const error = errors.take() ?? (isEndedByRules(refused?.reason) ? undefined : refused?.reason)
    return error === undefined ? undefined : { during: 'play', message: messageOf(error) }
  } catch (error) {
    return { during: error instanceof UpgradeRefusal ? 'upgrade' : 'play', message: messageOf(error) }
  } finally {
    lab.host.close()
  }
}

function isEndedByRules(error: unknown): boolean {
  return error instanceof NetError && (error.code === 'ROOM_CLOSED' || error.code === 'KICKED')
}
