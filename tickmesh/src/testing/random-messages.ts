/** Sends a game's messages to its rules with random values, which any client could do. */
import type { Room } from '@tickmesh/client'
import type { Game, SeededRandom, Shape } from '@tickmesh/shared'
import { checkedSizeOf, fromRaw, type MessageField } from '@tickmesh/shared/internal'

const LETTERS = [...'abc XYZ 012 <>&"\\/.-ßé漢🙂']
/** Text is mostly short, as from a person. */
const MAX_LETTERS = 24
/** Lists are mostly short. This share of them is full, because rules often fail at the ends. */
const FULL_CHANCE = 0.1
const MAX_ITEMS = 4
/** Players say yes more often than no, so that a match begins which waits until all are ready. */
const YES_CHANCE = 0.8
/** How many messages a player sends per tick, on average. */
const MESSAGE_CHANCE = 0.02

/** Call this once per tick. Each player sends a message now and then. */
export function sendRandomMessages<S extends Shape>(
  game: Game<S>,
  rooms: Iterable<Room<S>>,
  random: SeededRandom,
): void {
  for (const room of rooms) if (room.open && random.next() < MESSAGE_CHANCE) sendRandomMessage(game, room, random)
}

function sendRandomMessage<S extends Shape>(game: Game<S>, room: Room<S>, random: SeededRandom): void {
  if (game.toServer.length === 0) return
  const message = game.toServer[random.int(0, game.toServer.length - 1)]
  if (message === undefined) return
  const isLarge = checkedSizeOf(message.fields.map(({ field }) => field)) !== undefined
  const values = message.fields.map(({ name, field }) => [name, randomValue(field, random, isLarge)])
  // A request is sent without a number, so it gets no answer. The server checks what the rules return all the same.
  room.send(message.name, Object.fromEntries(values) as never)
}

/** `isLarge`: the message may be near the size limit, so a text has at most one byte for each letter that it may have. */
function randomValue(field: MessageField, random: SeededRandom, isLarge: boolean): unknown {
  if (!('coding' in field)) {
    if (field.kind === 'bool') return random.next() < YES_CHANCE
    if (field.kind === 'float32') return 200 * random.next() - 100
    return fromRaw(field, random.int(field.rawMin, field.rawMax))
  }
  switch (field.kind) {
    case 'text':
    case 'textField': {
      const length = random.int(0, Math.min(field.maxLength >> (isLarge ? 1 : 0), MAX_LETTERS) >> 1)
      return Array.from({ length }, () => LETTERS[random.int(0, LETTERS.length - 1)]).join('')
    }
    case 'bytes':
      return Uint8Array.from({ length: randomLength(field.maxLength, random) }, () => random.int(0, 255))
    case 'list':
      return Array.from({ length: randomLength(field.max, random) }, () => randomValue(field.item, random, isLarge))
    case 'record':
      return Object.fromEntries(
        Object.entries(field.fields).map(([name, inner]) => [name, randomValue(inner, random, isLarge)]),
      )
    case 'request':
      return undefined
  }
}

function randomLength(max: number, random: SeededRandom): number {
  return random.next() < FULL_CHANCE ? max : random.int(0, Math.min(max, MAX_ITEMS))
}
