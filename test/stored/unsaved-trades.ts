/** The game of `unsaved-trades.json.gz`. Its steps change the world, so a journal of inputs needs them for a replay. */
import { int } from 'tickmesh'
import { KINDS } from '../restart/gold-game.ts'
import { goldRig } from '../restart/gold-rig.ts'

export function tradesRig(isPersistent: boolean) {
  const rules = { ...KINDS['saved fields'], ...(isPersistent && KINDS['a persistent world']) }
  const gold = goldRig({ rules })
  const knobs = { opaqueBytes: 1, clockStep: 1 }
  const game = gold.version({
    opaque: { create: () => ({}), save: () => new Uint8Array(knobs.opaqueBytes), load() {} },
    entities: {
      clock: {
        fields: { time: int(0, 999) },
        step: (one) => void Object.assign(one, { time: (one.time + knobs.clockStep) % 1_000 }),
      },
      miner: { fields: { gold: int(0, 999) } },
    },
  })
  return { ...gold, game, knobs }
}
