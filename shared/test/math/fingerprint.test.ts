import { expect, onTestFinished, test } from 'vitest'
import { PHYSICS_REVISION, running } from '../../src/game/physics.ts'
import { mathFingerprint, meshFingerprint } from './fingerprint.ts'
import { GOLDEN_MATH_FINGERPRINT, GOLDEN_MESH_FINGERPRINT, GOLDEN_MESH_FINGERPRINT_OF_REVISION_3 } from './golden.ts'

test('the math functions give the golden fingerprint in this engine, in the first run and when the code is warm', {
  tags: ['long'],
}, () => {
  expect(mathFingerprint()).toBe(GOLDEN_MATH_FINGERPRINT)
  expect(mathFingerprint()).toBe(GOLDEN_MATH_FINGERPRINT)
})

test('walks and rays in a mesh give the golden fingerprint, whatever was computed before', { tags: ['long'] }, () => {
  expect(meshFingerprint()).toBe(GOLDEN_MESH_FINGERPRINT)
  expect(meshFingerprint()).toBe(GOLDEN_MESH_FINGERPRINT)
})

test('walks with revision 3 of the physics keep their bits', () => {
  onTestFinished(() => {
    running.physicsRevision = PHYSICS_REVISION
  })
  running.physicsRevision = 3
  expect(meshFingerprint()).toBe(GOLDEN_MESH_FINGERPRINT_OF_REVISION_3)
})
