/** Compares the fixed limits that the docs name with the constants in the code. */
import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'

const root = new URL('../../../', import.meta.url)
const read = (path: string) => readFileSync(new URL(path, root), 'utf8')

/** Words that find the line, file of the constant, its name, and by what it is divided on the page. */
type Limit = readonly [words: string, path: string, constant: string, unit?: number]

const FIXED: readonly Limit[] = [
  ['size of one message to the server', 'shared/src/wire/messages/msgpack-validator.ts', 'maxBytes:'],
  ['size of one message to the server', 'shared/src/wire/messages/msgpack-validator.ts', 'maxStringBytes:'],
  ['messages that wait in the client', 'client-sdk/src/session/reliable-send-queue.ts', 'MAX_KEPT ='],
  ['messages that wait in the client', 'client-sdk/src/session/reliable-send-queue.ts', 'MAX_KEPT_BYTES =', 2 ** 20],
  ['messages that wait for `room.onMessage`', 'client-sdk/src/session/game-message-encoder.ts', 'MAX_UNHEARD ='],
  [
    'messages that wait for `room.onMessage`',
    'client-sdk/src/session/game-message-encoder.ts',
    'MAX_UNHEARD_BYTES =',
    2 ** 20,
  ],
  ['messages that the server keeps', 'server/src/room/connection/resend-buffer.ts', 'MAX_KEPT ='],
  ['messages that the server keeps', 'server/src/room/connection/resend-buffer.ts', 'MAX_KEPT_BYTES =', 1024],
  ['messages that the server keeps', 'server/src/room/players/session-state.ts', 'MAX_SAID_BYTES =', 1024],
  ['attributes of the room', 'server/src/room/match/attribute-limits.ts', 'MAX_ROOM_BYTES ='],
  ['attributes of one player', 'server/src/room/match/attribute-limits.ts', 'MAX_PLAYER_BYTES ='],
  ['plain data', 'shared/src/wire/messages/plain-data.ts', 'MAX_PLAIN_VALUES ='],
  ['plain data', 'shared/src/wire/messages/plain-data.ts', 'MAX_PLAIN_DEPTH ='],
  ['timers of a room', 'server/src/room/rules/tick-timers.ts', 'MAX_TIMERS ='],
  ['timers of a room', 'server/src/room/api/check-timer-and-effect-data.ts', 'MAX_TIMER_BYTES ='],
  ['unfinished effects', 'server/src/room/effects/side-effect-queue.ts', 'MAX_PENDING ='],
  ['unfinished effects of a room', 'server/src/room/effects/side-effect-queue.ts', 'MAX_PENDING_BYTES =', 2 ** 20],
  ['data of one effect', 'server/src/room/api/check-timer-and-effect-data.ts', 'MAX_EFFECT_BYTES ='],
  ['data of one effect', 'server/src/room/api/check-timer-and-effect-data.ts', 'MAX_EFFECT_VALUES ='],
  ['events of one tick', 'shared/src/world/event-log.ts', 'MAX_EVENTS_PER_TICK ='],
  ['commands of one tick', 'shared/src/sim/step-context.ts', 'MAX_COMMANDS ='],
  ['presses of one button', 'client-sdk/src/input/input-accumulator.ts', 'MAX_PRESSES_PER_TICK ='],
  ['entities of a game with', 'server/src/interest/compiled-interest.ts', 'MAX_ROWS ='],
  ['points that `center`', 'server/src/interest/viewpoints.ts', 'MAX_CENTRES ='],
  ['snapshot bytes per player', 'server/src/interest/compiled-interest.ts', 'DEFAULT_BUDGET_BYTES ='],
  ['entity types', 'shared/src/definition/check-definition.ts', 'MAX_ENTITY_TYPES ='],
  ['entity types', 'shared/src/definition/check-definition.ts', 'MAX_FIELDS ='],
  ['`max` of one type', 'shared/src/definition/check-definition.ts', 'MAX_ROWS ='],
  ['inputs', 'shared/src/definition/check-definition.ts', 'MAX_INPUTS ='],
  ['events, commands, messages', 'shared/src/definition/check-payload-fields.ts', 'MAX_RECORDS ='],
  ['a [list]', 'shared/src/definition/check-collections.ts', 'MAX_LIST_NUMBERS ='],
  ['grids', 'shared/src/definition/check-collections.ts', 'MAX_GRIDS ='],
  ['grids', 'shared/src/collections/grid.ts', 'MAX_SIDE ='],
  ['grids', 'shared/src/collections/grid.ts', 'MAX_CELL_VALUES ='],
  ['all lists, strings and grids', 'shared/src/definition/check-collections.ts', 'MAX_BYTES ='],
  ['all lists, strings and grids', 'server/src/room/match/match.ts', 'MAX_BLOCK_BYTES ='],
]

const PAGES: Readonly<Record<string, readonly Limit[]>> = {
  'manual/limits.md': FIXED.map(([begins, ...rest]) => [`| ${begins}`, ...rest]),
  'manual/definition.md': [['| `textField(', 'shared/src/definition/check-collections.ts', 'MAX_TEXT_LENGTH =']],
  'manual/hook-timing.md': [
    ['Players wait', 'server/src/room/seats/pending-joins.ts', 'MAX_JOIN_MS =', 1000],
    ['Players wait', 'server/src/room/lifecycle/lifecycle.ts', 'MAX_PREPARATION_MS =', 1000],
    ['The wait doubles', 'server/src/room/rules/back-off.ts', 'MAX_WAIT_SECONDS ='],
  ],
  'manual/interest.md': [['`center` replaces', 'server/src/interest/viewpoints.ts', 'MAX_CENTRES =']],
  'manual/lobby.md': [
    ['A room may have', 'server/src/room/api/room-listing.ts', 'MAX_ATTRIBUTES ='],
    ['A room may have', 'server/src/room/api/room-listing.ts', 'MAX_BYTES ='],
  ],
  'manual/effects.md': [
    ['A call without one can hang', 'server/src/room/effects/effect-calls.ts', 'HANG_MS =', 1000],
    ['`await room.effectsDone', 'server/src/room/effects/key-waiters.ts', 'MAX_WAIT_MS =', 1000],
  ],
}

it.each(Object.entries(PAGES))('docs/%s gives the fixed limits as they are in the code', (page, limits) => {
  const lines = read(`docs/${page}`).split('\n')
  for (const [words, path, constant, unit = 1] of limits) {
    const [, text = ''] = new RegExp(`\\b${constant} ([\\d_]+)`).exec(read(path)) ?? []
    const value = Number(text.replaceAll('_', '')) / unit
    const line = lines.find((each) => each.includes(words)) ?? ''
    const numbers = (line.match(/\d[\d,]*/g) ?? []).map((number) => Number(number.replaceAll(',', '')))
    expect(numbers, `${constant} of ${path}, in the line with "${words}"`).toContain(value)
  }
})
