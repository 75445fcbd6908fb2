/**
 * What players own, and what they have built in the town, survives releases and rollbacks. Each act earns a wage, in a
 * saved field, and a migration makes money worth ten times as much. Some builds add gems, and rename what the town has.
 */
import type { LogLine, Room } from '@tickmesh/server'
import { defineCharacter } from 'tickmesh'
import { type Purse, purse, TOWN } from '../../../../restart/coin-game.ts'
import { type Build, buildOf } from '../builds.ts'
import { differs, type MakeFeature } from '../feature.ts'
import { namesIn, RELICS, type Sim } from '../schema.ts'

interface Belongings extends Purse {
  gold: number
  charm: string
  /** This is in no field, so it shows what `charm` must be. */
  hasGem: boolean
}

/** The wage for each version of the character. */
const WAGES = [10, 1]
const TOLL_MS = 3_600_000
const GEM = { charm: 'gem', hasGem: true }
const first = { ...purse.definition, initial: { ...purse.definition.initial, gold: 0, charm: 'tin', hasGem: false } }
const OLD_MONEY = defineCharacter<Belongings>(first)
const NEW_MONEY = defineCharacter<Belongings>({
  ...first,
  migrations: [(old: Partial<Belongings>) => ({ ...old, gold: (old.gold ?? 0) / 10 })],
})

export const SAVED_FIELDS = { hero: ['gold', 'charm'] } as const
export const characterOf = (build: string | undefined) => (buildOf(build).hasNewMoney ? NEW_MONEY : OLD_MONEY)

/** The town, by the names of this build. The types of the simulated game lack these. */
function townOf(room: Room<Sim>, build: Build) {
  const { relic, floor } = namesIn(build)
  const all = (type: string): { readonly metal: string }[] => [...Reflect.get(room.world, type)]
  const cells: { get(x: number, y: number): string; set(x: number, y: number, metal: string): void } = Reflect.get(
    room.world,
    floor,
  )
  return {
    add(metal: string, at: number): void {
      room.spawn(relic as never, { metal } as never)
      cells.set(at, Number(metal === 'gem'), metal)
      if (metal !== 'gem') return
      room.spawn('statue' as never, { metal } as never)
      room.schedule('toll', TOLL_MS, at)
    },
    count(metal: string): number[] {
      const places = Array.from({ length: RELICS }, (_, at) => at)
      const has = (one: { readonly metal: string }) => one.metal === metal
      const common = [all(relic).filter(has), places.filter((x) => cells.get(x, Number(metal === 'gem')) === metal)]
      const tolls = () => places.filter((at) => room.unschedule('toll', at) && room.schedule('toll', TOLL_MS, at))
      return [...common, ...(metal === 'gem' ? [all('statue'), tolls()] : [])].map(({ length }) => length)
    },
  }
}

/** A build refuses the characters that it cannot hold, and counts as failing after three. In the end, all must get in. */
function expectRefusals(): (line: LogLine) => boolean {
  const refused = new Set<string | undefined>()
  return ({ event, message }) => {
    if (event === 'release-failing') return message.includes('from joining') && refused.size >= 3
    if (event !== 'character-refused') return false
    refused.add(/the row "(.+?)"/.exec(message)?.[1])
    return true
  }
}

export const belongings: MakeFeature = (stage) => ({
  ...(stage.has('versions') && { expects: expectRefusals() }),
  rules({ machine: { build: name } }) {
    const [build, character] = [buildOf(name), characterOf(name)]
    const metals = build.hasGems ? (['tin', 'gem'] as const) : (['tin'] as const)
    const { relic, floor } = namesIn(build)
    return {
      savedFields: SAVED_FIELDS,
      ...(stage.has('interest') && { interest: { always: [relic, ...(build.hasGems ? ['statue'] : [])] as never } }),
      ...(build.hasGems && {
        timers: { toll() {} },
        upgrade: { renamedFrom: { [relic]: 'relic', [floor]: 'floor' } },
      }),
      messages: {
        act(room, player, { act }) {
          const [hero, table] = [room.world.hero.ownedBy(player.seat), room.world.table.at(0)]
          if (hero === undefined || act <= character.of(player).lastAct) return { outcome: 0 }
          hero.gold += WAGES[Number(build.hasNewMoney === true)] ?? 0
          if (build.hasGems && hero.index === 0) character.change(player, (own) => Object.assign(own, GEM))
          for (const metal of metals)
            if (room.id === TOWN && table !== undefined && table[metal] < RELICS)
              townOf(room, build).add(metal, table[metal]++)
          return { outcome: 0 }
        },
      },
      onRestore(room) {
        for (const metal of metals) {
          const [found, built] = [townOf(room, build).count(metal), room.world.table.at(0)?.[metal] ?? 0]
          if (found.some((count) => count !== built))
            stage.accuse('world lost what was built', `${name} has ${found} of ${built} things of ${metal}`)
        }
      },
    }
  },
  finish() {
    const rows = stage.database?.versions.flatMap(({ rows }) => rows.filter(({ key }) => key.startsWith('player:')))
    for (const { key, version, data } of new Map(rows?.map((row) => [`${row.version} ${row.data}`, row])).values()) {
      const { gold = 0, charm, hasGem, lastAct, gaps }: Partial<Belongings> & Purse = JSON.parse(data ?? '')
      const acts = gaps.reduce((sum, [from, to]) => sum - (to - from + 1), lastAct)
      for (const wrong of differs(`the gold of ${key}`, gold, acts * (WAGES[version] ?? 0)))
        stage.accuse('migration missed a belonging', wrong)
      if (hasGem === true && charm !== 'gem') stage.accuse('belonging changed', `the gem of ${key} is now ${charm}`)
    }
  },
})
