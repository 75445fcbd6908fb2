/** Writes the game and the rules that an author would write for a design. */
import { defineCharacter, defineGame, enumeration, grid, int, list, record, toPlain } from 'tickmesh'
import type { ServerRoom } from '../../../server/src/features/server-room.ts'
import { type Data, type Design, declared, INITIAL, type Kind, nameOf, type Thing } from './design.ts'

export type Room = ServerRoom['forRules']
export type Player = NonNullable<ReturnType<Room['players']['get']>>
export type Version = ReturnType<typeof versionOf>
export interface Table extends Iterable<Data> {
  ownedBy(seat: number): Data | undefined
}

export const LASTING = ['town', 'farm', 'attic']
export const GRID_HEIGHT = 16
export const TIMER_MS = 200
/** Each enumeration begins with these. An unknown name would become `none`. A removed value becomes `plain`. */
const COMMON = ['none', 'plain'] as const

const byName = <Value>(things: readonly Thing[], make: (thing: Thing) => Value) =>
  Object.fromEntries(things.map((one) => [nameOf(one), make(one)]))
const numbers = (things: readonly Thing[], kind: Kind) => byName(declared(things, kind), ({ max }) => int(0, max))
const values = (things: readonly Thing[], kind: Kind) => enumeration(...COMMON, ...declared(things, kind).map(nameOf))
const isRemovedIn = ({ parts }: Thing, value: unknown) =>
  parts.some(({ says, names }) => says === 'removed' && names.includes(String(value)))

export const tableOf = (room: Room, name: string): Table => Reflect.get(room.world, name)
export const initialOf = ({ things }: Design): Data => ({
  ...byName(declared(things, 'property', 'purse'), () => INITIAL),
  bag: [],
})

function gameOf({ things }: Design) {
  const bags = byName(declared(things, 'bag'), ({ max }) =>
    list(record({ item: values(things, 'item'), ...numbers(things, 'part') }), max),
  )
  return defineGame({
    id: 'releases',
    tickRate: 10,
    snapshotRate: 10,
    maxPlayers: 6,
    input: {},
    grids: byName(declared(things, 'grid'), ({ max, parts }) => grid(max, GRID_HEIGHT, values(parts, 'value'))),
    entities: {
      ...byName(declared(things, 'hero'), () => ({ max: 6, fields: { ...numbers(things, 'purse'), ...bags } })),
      ...byName(declared(things, 'type'), ({ max, parts }) => ({
        max,
        fields: { tag: int(0, 9_999), sort: values(parts, 'value'), ...numbers(parts, 'field') },
      })),
    },
  })
}

function upgradeOf({ things }: Design) {
  const renamedFrom: Record<string, string[]> = {}
  const dropped: string[] = []
  const note = (thing: Thing, within: string) => {
    const [name, ...earlier] = thing.names
    if (thing.says === 'removed' && thing.kind !== 'value') dropped.push(...thing.names.map((one) => within + one))
    if (thing.says === 'removed') return
    if (earlier.length > 0) renamedFrom[within + name] = earlier
    if (thing.kind === 'hero') return
    for (const part of thing.parts)
      note(part, `${name}.${thing.kind === 'type' && part.kind === 'value' ? 'sort.' : ''}`)
  }
  for (const thing of things) note(thing, thing.kind === 'timer' ? 'timers.' : '')
  const needFunctions = (kind: Kind) => declared(things, kind).filter(({ parts }) => parts.some(({ says }) => says))
  return {
    renamedFrom,
    dropped,
    grids: byName(needFunctions('grid'), (one) => (cell: unknown) => (isRemovedIn(one, cell) ? 'plain' : undefined)),
    entities: byName(needFunctions('type'), (type) => (old: Data, next: Data) => {
      if (isRemovedIn(type, old.sort)) next.sort = 'plain'
      for (const field of type.parts)
        if (field.says === 'narrowed' && field.names.some((name) => Number(old[name]) > field.max))
          next[nameOf(field)] = field.max
    }),
  }
}

/** `rang` gets the room and the data of each timer that runs. */
export function versionOf(design: Design, rang: (room: string, timer: Thing, tag: unknown) => void) {
  const { things, migrations } = design
  const character = defineCharacter<Data>({ initial: initialOf(design), migrations })
  const [type = ''] = declared(things, 'hero').map(nameOf)
  const fields = declared(things, 'purse', 'bag').map(nameOf)
  const pick = (from: Data) => Object.fromEntries(fields.map((name) => [name, from[name]]))
  const heroOf = (room: Room, { seat }: Player) => tableOf(room, type).ownedBy(seat)
  const fieldsOf = (room: Room, player: Player): Data | undefined => {
    const hero = heroOf(room, player)
    return hero && pick(toPlain(hero as never))
  }
  const spawn = (room: Room, player: Player) => {
    if (heroOf(room, player) !== undefined) return
    room.spawn(type, { owner: player.seat })
  }
  const forAll = (act: (room: Room, player: Player) => void) => (room: Room) => {
    for (const player of room.players.values()) act(room, player)
  }
  const rules = {
    character,
    lasting: (id: string) => LASTING.includes(id),
    upgrade: upgradeOf(design),
    timers: byName(declared(things, 'timer'), (timer) => (room: Room, tag: unknown) => rang(room.id, timer, tag)),
    onJoin: spawn,
    onRestore: forAll(spawn),
    savedFields: { [type]: fields },
  }
  return { design, game: gameOf(design), rules, character, heroOf, fieldsOf }
}
