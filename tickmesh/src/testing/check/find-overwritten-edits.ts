/**
 * Rehearses an operator's edit and a leave. The same visit is played without an edit, with one during it, and with one
 * before it. A value is overwritten if the edit during the visit leaves no trace, although the earlier one does. So a
 * value that the rules always set anew, such as the last room's id, is no finding.
 */
import { type CharacterChange, operatorsInMemory } from '@tickmesh/server/memory-edits'
import { MemoryStore } from '@tickmesh/server/memory-saves'
import { NetError } from '@tickmesh/shared'
import { equalPlain, isRecord } from '@tickmesh/shared/internal'
import { Lab } from '../lab.ts'
import { characterEditsOf } from '../lab-accounts.ts'
import type { Problem } from './problem.ts'
import type { Copies } from './room-isolation-check.ts'
import type { RoomOptions } from './throwaway-match.ts'

interface RehearsalOptions {
  readonly copies: Pick<Copies, 'forServer'>
  readonly seed: number
  readonly roomOptions: RoomOptions | undefined
}

type Edit = CharacterChange & { readonly path: readonly string[] }

interface Visit {
  /** The saved character after an earlier visit, which has created it. */
  readonly before: unknown
  readonly after: unknown
  /** The edits that the game has accepted. */
  readonly applied: readonly Edit[]
  /** The character just before its player leaves. */
  readonly inPlay: unknown
}

const ACCOUNT = 'player'
const MAX_EDITS = 32
/** Each step of a visit takes this long, so that all visits have the same ticks. */
const STEP_MS = 1_500

export async function findOverwrittenEdits(options: RehearsalOptions): Promise<Problem | undefined> {
  const plain = await visit(options, [], [])
  if (plain === undefined) return undefined
  const leavesNoTrace = ({ after }: Visit, { path }: Edit) =>
    equalPlain(valueAt(after, path), valueAt(plain.after, path))
  const online = await visit(options, [], editsOf(plain.before).slice(0, MAX_EDITS))
  if (online === undefined) return undefined
  const overwritten: Edit[] = []
  for (const edit of online.applied.filter((one) => leavesNoTrace(online, one))) {
    const offline = await visit(options, [edit], [])
    if (offline !== undefined && !leavesNoTrace(offline, edit)) overwritten.push(edit)
  }
  if (overwritten.length === 0) return undefined
  const lastsUntilLeave = ({ path }: Edit) => !equalPlain(valueAt(online.inPlay, path), valueAt(plain.inPlay, path))
  return {
    level: 'warning',
    code: 'EDIT_OVERWRITTEN',
    where: overwritten.every(lastsUntilLeave) ? 'rules.onLeave' : 'rules.character',
    message: `An operator's edit of an online player was lost, because the rules wrote an old copy over ${overwritten.map(({ path }) => path.join('.')).join(', ')}.`,
    remedy:
      'Declare such a field in `savedFields`, and delete the copying. Change other values where they change, by `change`.',
  }
}

/** Undefined if the game refuses the player, or saves no character. The rules' errors are ignored. */
async function visit(
  options: RehearsalOptions,
  offline: readonly Edit[],
  online: readonly Edit[],
): Promise<Visit | undefined> {
  const { game, rules } = await options.copies.forServer()
  const { seed, roomOptions } = options
  // A character's history also reads the audit log.
  const database = new MemoryStore(() => 0, operatorsInMemory)
  const lab = new Lab({ game, rules, seed, roomOptions, database, keepsPlayers: true, development: false })
  const edits = characterEditsOf(lab)
  const applied: Edit[] = []
  const apply = (all: readonly Edit[]) => {
    for (const edit of all) edits.change(ACCOUNT, [edit]).then(() => applied.push(edit), ignoreRefusal)
    return lab.run(STEP_MS)
  }
  const saved = async () => {
    const reading = edits.history(ACCOUNT).then(({ data }) => data, ignoreRefusal)
    await lab.run(STEP_MS)
    return reading
  }
  const play = async (during: () => Promise<unknown>) => {
    const client = await lab.join({ auth: ACCOUNT, options: { name: 'Player' }, path: { rttMs: 20 }, displayHz: 0 })
    await lab.run(STEP_MS / 3)
    await during()
    const [player] = lab.host.rooms.get('main')?.players.values() ?? []
    const inPlay: unknown = player && Object(rules.character).of(player)
    await client.leave()
    await lab.run(STEP_MS)
    return inPlay
  }
  try {
    await play(async () => {})
    const before = await saved()
    await apply(offline)
    const inPlay = await play(() => apply(online))
    const after = await saved()
    return after === undefined ? undefined : { before, after, applied, inPlay }
  } catch (error) {
    return ignoreRefusal(error)
  } finally {
    lab.host.close()
  }
}

function ignoreRefusal(error: unknown): undefined {
  if (!(error instanceof NetError)) throw error
  return undefined
}

/** A small change of each value. A number moves towards 0, because it may be at the end of its range. */
function editsOf(value: unknown, path: readonly string[] = []): Edit[] {
  if (typeof value === 'number') return [{ path, add: value > 0 ? -1 : 1 }]
  if (typeof value === 'boolean') return [{ path, from: value, to: !value }]
  if (typeof value === 'string') return [{ path, from: value, to: `${value}x` }]
  if (Array.isArray(value)) return [value.length === 0 ? { path, from: [], to: ['x'] } : { path, remove: value.at(-1) }]
  return isRecord(value) ? Object.entries(value).flatMap(([name, inner]) => editsOf(inner, [...path, name])) : []
}

function valueAt(data: unknown, path: readonly string[]): unknown {
  return path.reduce((value, name) => Object(value)[name], data)
}
