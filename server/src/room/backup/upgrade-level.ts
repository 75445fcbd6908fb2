/** Carries a room's level to another version of the game. */

import {
  type CompiledGame,
  callConvert,
  type IncrementalWork,
  type PackedLevel,
  type UntypedUpgrade,
  UpgradeRefusal,
} from '@tickmesh/shared/internal'
import { packTaken, readLevel, takeLevel } from '../match/level-packing.ts'

/** `bytes`: the packed level of the other version, if that version has a level. Throws UpgradeRefusal. */
export function* upgradeLevel(
  bytes: Uint8Array | undefined,
  build: string,
  to: CompiledGame,
  { level: convert }: UntypedUpgrade,
): IncrementalWork<PackedLevel | undefined> {
  const declared = to.level
  if (declared === undefined) return undefined
  let data = bytes && (yield* readLevel(declared, bytes))?.data
  if (bytes !== undefined && data === undefined) throw new UpgradeRefusal('its level is damaged')
  if (convert !== undefined) {
    const converted = callConvert('rules.upgrade.level', () => convert(data, { build }))
    data = callConvert('rules.upgrade.level', () => takeLevel(declared, converted))
  }
  if (data === undefined)
    throw new UpgradeRefusal('it has no level, but now the game declares one. Let `rules.upgrade.level` return one')
  const level = yield* packTaken(declared, data)
  callConvert('the scenery of its level', () => to.physics?.prepare(level.data))
  return level
}
