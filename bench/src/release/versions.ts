/** The four versions of a light game that the release bench puts on its cluster, and the order in which it does so. */
import { defineGame, fixed, int, press, stick } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'

const SEATS = 8
/** A room ends with this message when its match was played to the end. */
export const MATCH_OVER = 'The match is over.'

export const VERSIONS = {
  first: { tickRate: 10, speed: 100, hasStamina: false, upgrade: false },
  stamina: { tickRate: 10, speed: 100, hasStamina: true, upgrade: true },
  faster: { tickRate: 10, speed: 150, hasStamina: true, upgrade: true },
  finer: { tickRate: 12, speed: 150, hasStamina: true, upgrade: false },
} as const

export type VersionName = keyof typeof VERSIONS

export function isVersionName(text: string): text is VersionName {
  return Object.hasOwn(VERSIONS, text)
}

export interface Release {
  readonly name: string
  readonly to: VersionName
  /** Whether running matches must move on to the new version. Otherwise they must end on the old one. */
  readonly movesOn: boolean
}

/** In the rollback, the rules allow upgrades, but no match can change its tick rate. So the new shards decline them. */
export const RELEASES: readonly Release[] = [
  { name: 'added field', to: 'stamina', movesOn: true },
  { name: 'changed step', to: 'faster', movesOn: true },
  { name: 'incompatible', to: 'finer', movesOn: false },
  { name: 'rollback', to: 'faster', movesOn: false },
]

export function gameOf(version: VersionName) {
  const { tickRate, speed, hasStamina } = VERSIONS[version]
  const place = fixed(0, 1000, 1 / 16)
  const common = { x: place, y: place, taps: int(0, 65_535), age: int(0, 65_535) }
  const fields: typeof common = { ...(hasStamina && { stamina: int(0, 100) }), ...common }
  return defineGame({
    id: 'release',
    build: version,
    tickRate,
    snapshotRate: tickRate,
    maxPlayers: SEATS,
    input: { move: stick(), tap: press() },
    attributes: { room: { isOver: false } },
    entities: {
      runner: {
        max: SEATS,
        fields,
        step(runner, { move, tap }) {
          runner.x = Math.min(1000, Math.max(0, runner.x + (move.x * speed) / tickRate))
          runner.y = Math.min(1000, Math.max(0, runner.y + (move.y * speed) / tickRate))
          runner.taps += tap
          runner.age += 1
        },
      },
    },
  })
}

export type ReleaseGame = ReturnType<typeof gameOf>
export type ReleaseShape = ShapeOf<ReleaseGame>
