/**
 * Remembers the results of recent character moves. Most are asked for many times: a client replays its ticks after each snapshot,
 * and a server runs all motions again from the baseline of each player. The key has all that a stride depends on, so a
 * remembered result has the same bits as a computed result.
 */

import type { CharacterController } from './character-controller.ts'
import type { CollisionMesh } from './collision-mesh.ts'

/** A new stride replaces the one that has the same hash. */
const SLOT_BITS = 10
const KEY = 16
const RESULT = 9

const key = /* @__PURE__ */ new Float64Array(KEY)

/** Adding 0 turns -0 into 0, because a comparison of keys cannot tell them apart. */
function writeKey(characterController: CharacterController): void {
  const { shape } = characterController
  key[0] = characterController.x += 0
  key[1] = characterController.y += 0
  key[2] = characterController.z += 0
  key[3] = characterController.vx += 0
  key[4] = characterController.vy += 0
  key[5] = characterController.vz += 0
  key[6] = characterController.grounded ? 1 : 0
  key[7] = shape.height
  key[8] = characterController.wantedHeight
  key[9] = characterController.tick
  key[10] = characterController.dt
  key[11] = shape.radius
  key[12] = shape.step += 0
  key[13] = shape.steepest
  key[14] = characterController.gravity
  key[15] = (characterController.isRevised ? 1 : 0) + (characterController.jumpsUphill ? 2 : 0)
}

export function cachedMove(characterController: CharacterController, solid: CollisionMesh): void {
  solid.recent ??= new Float64Array((KEY + RESULT) << SLOT_BITS)
  const { recent } = solid
  writeKey(characterController)
  let hash = characterController.tick | 0
  for (let at = 0; at < 6; at++) hash = Math.imul(hash ^ ((key[at] as number) * 1024), 0x9e3779b1)
  const slot = (KEY + RESULT) * (hash >>> (32 - SLOT_BITS))
  const result = slot + KEY
  let same = 0
  while (same < KEY && recent[slot + same] === key[same]) same++
  if (same === KEY) {
    characterController.x = recent[result] as number
    characterController.y = recent[result + 1] as number
    characterController.z = recent[result + 2] as number
    characterController.vx = recent[result + 3] as number
    characterController.vy = recent[result + 4] as number
    characterController.vz = recent[result + 5] as number
    characterController.grounded = recent[result + 6] === 1
    characterController.shape.height = recent[result + 7] as number
    characterController.support = (recent[result + 8] as number) | 0
    return
  }
  characterController.run(solid)
  for (let at = 0; at < KEY; at++) recent[slot + at] = key[at] as number
  recent[result] = characterController.x
  recent[result + 1] = characterController.y
  recent[result + 2] = characterController.z
  recent[result + 3] = characterController.vx
  recent[result + 4] = characterController.vy
  recent[result + 5] = characterController.vz
  recent[result + 6] = characterController.grounded ? 1 : 0
  recent[result + 7] = characterController.shape.height
  recent[result + 8] = characterController.support
}
