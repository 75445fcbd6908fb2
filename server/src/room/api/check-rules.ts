/** `Rules` without type parameters, for the server's own code. Game authors use the typed `Rules`. */

import type { CloseReason, StateDefinition } from '@tickmesh/shared'
import {
  assertPlain,
  type CharacterDefinition,
  type CompiledGame,
  describeGame,
  describeThrown,
  isAsyncFunction,
  isObject,
  isText,
  MAX_BUILD_NAME,
  namesOf,
  renamesProblem,
  requestOf,
  type UntypedUpgrade,
} from '@tickmesh/shared/internal'
import type { UntypedInterest } from '../../interest/interest-api.ts'
import { ignoreRejection } from '../../log/catch-game-errors.ts'
import type { SavedFieldNames, SavesHead } from '../state/save-session-state.ts'
import { MATCH_ID } from './ranked-reserved-names.ts'
import type { Rules, Suspicion } from './rules-api.ts'
import type { EffectRules } from './side-effect-api.ts'
import type { WaitingRoomRules } from './waiting-room-api.ts'

type Values = Readonly<Record<string, unknown>>

const MAX_WATCHED_BYTES = 256 * 1024 * 1024

export interface UntypedRules {
  onCreate?(room: object): unknown
  onJoin?(room: object, player: object): unknown
  onLeave?(room: object, player: object, reason: CloseReason): unknown
  onDisconnect?(room: object, player: object, reason: CloseReason): unknown
  onReconnect?(room: object, player: object): unknown
  onDispose?(room: object): unknown
  onUnload?(room: object): unknown
  onDrain?(room: object, ms: number, why: { readonly newVersion: boolean }): unknown
  onRankedStart?(room: object): unknown
  onForfeit?(room: object, winner: number): unknown
  onTick?(room: object): unknown
  onCharacterEdit?(room: object, player: object, edit: object): unknown
  onSuspicion?(room: object, player: object, what: Suspicion): unknown
  readonly commands?: Readonly<Record<string, ((room: object, values: Values) => unknown) | undefined>>
  readonly messages?: Readonly<Record<string, ((room: object, player: object, values: Values) => unknown) | undefined>>
  onRestore?(room: object): unknown
  readonly timers?: Readonly<Record<string, ((room: object, data: unknown) => unknown) | undefined>>
  readonly effects?: EffectRules
  readonly answers?: Readonly<Record<string, ((room: object, answer: object) => unknown) | undefined>>
  readonly character?: { readonly definition: CharacterDefinition<object> }
  readonly state?: StateDefinition
  readonly savedFields?: SavedFieldNames
  readonly lasting?: boolean | ((room: string) => boolean)
  readonly homeRegion?: string | ((room: string) => string | undefined)
  readonly rests?: boolean
  readonly keepEntities?: boolean
  readonly groupsTicks?: boolean
  readonly interest?: UntypedInterest
  readonly upgrade?: boolean | UntypedUpgrade
  readonly waitingRoom?: WaitingRoomRules
}

/** Throws if the rules handle something that the game does not declare, or miss a declared command or request. */
export function checkedRules(
  game: CompiledGame,
  typed: Rules,
  refuse: (problem: string, remedy: string) => Error,
): UntypedRules {
  const rules = typed as unknown as UntypedRules
  for (const { name } of game.commands) {
    if (rules.commands?.[name] === undefined) {
      throw refuse(
        `${game.id} declares the command "${name}", but the rules do not handle it.`,
        `Add the function rules.commands.${name}.`,
      )
    }
  }
  const unanswered = game.toServer.filter(requestOf).find(({ name }) => rules.messages?.[name] === undefined)
  if (unanswered !== undefined)
    throw refuse(
      `${game.id} declares the request "${unanswered.name}", but the rules do not answer it.`,
      `Add the function rules.messages.${unanswered.name}, and return the answer from it.`,
    )
  checkNames('commands', rules.commands, game.commands, refuse)
  checkNames('messages', rules.messages, game.toServer, refuse)
  if (!['undefined', 'boolean', 'function'].includes(typeof rules.lasting))
    throw refuse(
      `rules.lasting is ${JSON.stringify(rules.lasting)}.`,
      "Use true, or a function: (id) => id === 'town'.",
    )
  checkAnswers(rules, refuse)
  checkState(game, rules, refuse)
  checkUpgrade(game, rules, refuse)
  checkWatchedPast(game, refuse)
  if (rules.waitingRoom !== undefined) checkWaitingRoom(game, refuse)
  return rules
}

/** Whether the effect of this name answers. */
export function handlesAnswer(rules: { readonly answers?: object | undefined }, name: string): boolean {
  const handlers: Readonly<Record<string, unknown>> = Object(rules.answers)
  return Object.hasOwn(handlers, name) && typeof handlers[name] === 'function'
}

/** The handlers in `rules.answers` that no effect answers to. They get deliveries. */
export function deliveryNamesOf(rules: Pick<UntypedRules, 'answers' | 'effects'>): string[] {
  const isDelivery = (name: string) => handlesAnswer(rules, name) && !Object.hasOwn(rules.effects ?? {}, name)
  return Object.keys(rules.answers ?? {}).filter(isDelivery)
}

/** An effect may wait in the outbox while a new version renames its function. */
export function renamedEffect(rules: Pick<UntypedRules, 'upgrade'>, name: string): string {
  const renames = Object.entries(functionsOf(rules).renamedFrom ?? {})
  const found = renames.find(([place, earlier]) => place.startsWith('effects.') && [earlier].flat().includes(name))
  return found?.[0].slice('effects.'.length) ?? name
}

function checkAnswers(rules: UntypedRules, refuse: (problem: string, remedy: string) => Error): void {
  const effects = Object.keys(rules.effects ?? {})
  for (const [name, handler] of Object.entries(rules.answers ?? {})) {
    if (typeof handler !== 'function') continue
    if (!effects.includes(name) && rules.character === undefined)
      throw refuse(
        `rules.answers.${name} has no effect that could answer, and a delivery needs a character.`,
        `Add the function rules.effects.${name} or rules.character, or rename the handler. The effects are: ${effects.join(', ') || 'none'}.`,
      )
    if (isAsyncFunction(handler))
      throw refuse(
        `rules.answers.${name} is async, so it gets no answer: what follows an \`await\` would be lost in a restart.`,
        `Remove \`async\`. Wait in rules.effects.${name}, or queue another effect.`,
      )
  }
}

function checkState(
  game: CompiledGame,
  { state }: UntypedRules,
  refuse: (problem: string, remedy: string) => Error,
): void {
  if (state === undefined) {
    if (game.state === undefined) return
    throw refuse(
      `${game.id} declares a state, but the rules have none.`,
      'Pass the result of defineState as rules.state.',
    )
  }
  if (game.state === undefined)
    throw refuse(
      `the rules have a state, but ${game.id} does not declare it.`,
      'Add `state: stateOf<typeof table>()` to defineGame.',
    )
  const { initial, view = initial, migrations = [] } = Object(state)
  if (!Array.isArray(migrations) || [initial, view, ...migrations].some((one) => typeof one !== 'function'))
    throw refuse(
      'rules.state is not a definition of a state.',
      'Write `defineState({ initial: () => ({ … }), view: (state, player) => ({ … }) })`. `migrations` is an array of functions.',
    )
  try {
    const first = state.initial()
    if (!isObject(first)) throw new Error('its result is not a plain object.')
    assertPlain(first, 'its result', { maxValues: Number.POSITIVE_INFINITY })
  } catch (error) {
    throw refuse(`rules.state.initial fails: ${describeThrown(error)}`, 'Return an object of plain data.')
  }
}

/** Throws if `maxMsAgo` may need too much memory: a full room keeps a whole world for each tick that `player.watch` can show. */
function checkWatchedPast(
  { id, watch, worldInts, tickRate }: CompiledGame,
  refuse: (problem: string, remedy: string) => Error,
): void {
  const maxMs = Math.floor((MAX_WATCHED_BYTES / 4 / worldInts / tickRate) * 1000)
  if (watch !== undefined && watch.maxMsAgo > maxMs)
    throw refuse(
      `${id} would keep more than ${MAX_WATCHED_BYTES} bytes of its past in each room, for watchable({ maxMsAgo: ${watch.maxMsAgo} }).`,
      `Lower maxMsAgo to ${maxMs}, or lower \`max\` of the entity types.`,
    )
}

function checkWaitingRoom(game: CompiledGame, refuse: (problem: string, remedy: string) => Error): void {
  const lacks = (what: string) => `the rules have a waiting room, but ${game.id} does not declare ${what}.`
  for (const name of ['ready', 'kick'])
    if (!game.toServer.some((declared) => declared.name === name))
      throw refuse(lacks(`the message "${name}"`), 'Add `...waitingRoomMessages()` to messages.toServer.')
  for (const name of ['name', 'isHost', 'isReady'])
    if (!Object.hasOwn(game.playerAttributes, name))
      throw refuse(lacks(`the player attribute "${name}"`), 'Add `...WAITING_ROOM_PLAYER` to attributes.player.')
}

function checkUpgrade(
  game: CompiledGame,
  rules: UntypedRules,
  refuse: (problem: string, remedy: string) => Error,
): void {
  const upgrade = functionsOf(rules)
  const { back, renamedFrom, dropped = [] } = upgrade
  for (const list of ['entities', 'grids'] as const) {
    const declared = game.entities.filter(({ grid }) => (grid === undefined) === (list === 'entities'))
    checkNames(`upgrade.${list}`, upgrade[list], declared, refuse)
    checkNames(`upgrade.back.${list}`, back?.[list], declared, refuse)
  }
  const problem = renamedFrom && renamesProblem(namesOf(describeGame(game), rules), renamedFrom)
  if (problem)
    throw refuse(`in rules.upgrade.renamedFrom, ${problem}.`, "Write `{ 'box.coins': 'gold' }` if coins was gold.")
  if (!Array.isArray(dropped) || dropped.some((place) => typeof place !== 'string'))
    throw refuse(`rules.upgrade.dropped is ${JSON.stringify(dropped)}.`, "List places: ['ghost', 'box.weight'].")
  if (back !== undefined && !isText(back.to, MAX_BUILD_NAME))
    throw refuse(
      `rules.upgrade.back.to is ${JSON.stringify(back.to)}, which is no build name.`,
      'Set it to the name of the earlier build, which `tickmesh diff` shows.',
    )
}

/** Whether the server must give these rules a database. */
export function needsDatabase(
  rules: Partial<Readonly<Record<'character' | 'savedFields' | 'lasting', unknown>>>,
): boolean {
  return Boolean(rules.character ?? rules.savedFields ?? rules.lasting)
}

export function isPersistent({ lasting }: Pick<UntypedRules, 'lasting'>, room: string): boolean {
  // No player can enter a ranked room after its match, so its world would only fill the database.
  if (MATCH_ID.test(room)) return false
  return Boolean(typeof lasting === 'function' ? ignoreRejection(lasting(room)) : lasting)
}

/** Returns why these rules cannot continue the saves of another shard's room, or undefined. */
export function savesProblem(
  rules: Pick<UntypedRules, 'character' | 'lasting'>,
  { character, world }: SavesHead = {},
): string | undefined {
  if (world !== undefined && !isPersistent(rules, world)) return 'its world lasts, but not by these rules'
  if (character === undefined) return undefined
  const { name = 'main', migrations = [] } = rules.character?.definition ?? { name: '' }
  if (name !== character.name) return `it saves the character "${character.name}", which these rules do not have`
  if (character.version <= migrations.length) return undefined
  return `its characters have version ${character.version}, but these rules know only up to ${migrations.length}`
}

export function functionsOf({ upgrade }: Pick<UntypedRules, 'upgrade'>): UntypedUpgrade {
  return (typeof upgrade === 'object' && upgrade) || {}
}

interface Named {
  readonly name: string
}

function checkNames(
  what: string,
  there: object | undefined,
  declared: readonly Named[],
  refuse: (problem: string, remedy: string) => Error,
): void {
  for (const name of Object.keys(there ?? {})) {
    if (declared.some((known) => known.name === name)) continue
    const names = declared.map((known) => known.name).join(', ')
    throw refuse(
      `rules.${what}.${name} matches nothing that the game declares.`,
      `Rename or remove it. The game declares: ${names === '' ? 'none' : names}.`,
    )
  }
}
