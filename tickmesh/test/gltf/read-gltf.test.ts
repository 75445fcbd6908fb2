import type { GLTF } from '@gltf-transform/core'
import { type LevelMesh, level, NetError, SeededRandom, solidMesh } from 'tickmesh'
import { readGltf } from 'tickmesh/gltf'
import { expect, it } from 'vitest'
import { glbOf, gltfWith } from './small-files.ts'

const read = (...parts: Parameters<typeof gltfWith>) => readGltf(gltfWith(...parts).json)
const QUARTER = [0, Math.SQRT1_2, 0, Math.SQRT1_2]
const SQUARE = [0, 0, 0, 0, 0, 1, 1, 0, 1, 1, 0, 0]

/** The area of each triangle as seen from above. It is negative if the triangle faces down. */
function areasOf({ points, triangles }: LevelMesh): number[] {
  return Array.from({ length: triangles.length / 3 }, (_, n) => {
    const way = (corner: number, axis: number) =>
      Number(points[3 * Number(triangles[3 * n + corner]) + axis]) - Number(points[3 * Number(triangles[3 * n]) + axis])
    return (way(1, 2) * way(2, 0) - way(1, 0) * way(2, 2)) / 2
  })
}

const animated = (path: string, interpolation = 'LINEAR', node = 0) =>
  ({ samplers: [{ input: 2, output: 3, interpolation }], channels: [{ sampler: 0, target: { node, path } }] }) as never

it('every form of one file gives the same level, and pictures are not needed', async () => {
  const file = gltfWith({ images: [{ uri: 'missing.png' }], extensionsRequired: ['KHR_texture_transform'] })
  const text = JSON.stringify(file.json)
  const glb = glbOf(file)
  const separate = { ...file.json, buffers: [{ uri: 'bin/my%20level.bin', byteLength: file.bytes.length }] }
  const forms = [file.json, text, `\ufeff${text}`, Buffer.from(text), Buffer.from(`\ufeff${text}`, 'utf16le'), separate]
  for (const form of [...forms, glb, new Uint8Array(glb).buffer, Buffer.concat([Buffer.alloc(1), glb]).subarray(1)])
    expect(await readGltf(form, { files: { './my level.bin': file.bytes } })).toEqual({
      points: SQUARE,
      triangles: [0, 1, 2, 0, 2, 3],
      platforms: [],
      objects: [{ name: 'floor', x: 0, y: 0, z: 0, yaw: 0, properties: {} }],
    })
  expect(JSON.stringify(file.json)).toBe(text)
})

it('nodes place their meshes, and mirrored ones still face up', async () => {
  const arena = await read({
    nodes: [
      { translation: [10, 1, 0], rotation: QUARTER, children: [1, 2, 3, 4] },
      { mesh: 0, scale: [2, 2, 2] },
      { mesh: 0, translation: [0, 1, 0], scale: [-1, 1, 1] },
      { mesh: 0, matrix: [1, 0, 0, 0, 0, 1, 0, 0, 0, 0, -3, 0, 0, 2, 0, 1] },
      { name: 'spawn', translation: [1, 0, 0], extras: { team: 'red' } },
      { name: 'in no scene', mesh: 0 },
    ],
  })
  expect(areasOf(arena)).toEqual([2, 2, 0.5, 0.5, 1.5, 1.5])
  const heightAt = (x: number, z: number) => 9 - solidMesh(arena).ray(x, 9, z, 0, -1, 0, 99)
  expect([heightAt(11.5, -1.5), heightAt(10.5, 0.5), heightAt(7.5, -0.5)]).toEqual([1, 2, 3])
  expect(arena.objects.at(-1)).toEqual({ name: 'spawn', x: 10, y: 1, z: -1, yaw: 1.5708, properties: { team: 'red' } })
  expect(level().pack(arena).data).toEqual(arena)
})

it('strips and fans are triangles, and lines are not', async () => {
  const primitives = [
    { attributes: { POSITION: 2 }, mode: 5 },
    { attributes: { POSITION: 0 }, mode: 6 },
    { attributes: { POSITION: 0 }, mode: 3 },
  ] as GLTF.IMeshPrimitive[]
  const arena = await read({ meshes: [{ primitives }] }, ['VEC3', [0, 0, 0, 0, 0, 1, 1, 0, 0, 1, 0, 1]])
  expect(areasOf(arena)).toEqual([0.5, 0.5, 0.5, 0.5])
  expect(arena.points).toHaveLength(12)
})

it('each copy of an instanced mesh is solid', async () => {
  const extensions = { EXT_mesh_gpu_instancing: { attributes: { TRANSLATION: 2, SCALE: 3 } } }
  const arena = await read(
    { nodes: [{ mesh: 0, scale: [1, 2, 1], extensions }] },
    ['VEC3', [0, 1, 0, 9, 2, 0]],
    ['VEC3', [1, 1, 1, -4, 1, 1]],
  )
  expect(areasOf(arena)).toEqual([0.5, 0.5, 2, 2])
  expect(solidMesh(arena).ray(6, 0, 0.5, 0, 1, 0, 9)).toBe(4)
})

it('what is not solid has no triangles, and may turn', async () => {
  const nodes = [{ mesh: 0, children: [1] }, { extras: { solid: false }, children: [2] }, { mesh: 0 }]
  const animations = [animated('rotation', 'LINEAR', 2)]
  const arena = await read({ nodes, animations }, ['SCALAR', [0, 1]], ['VEC4', [0, 0, 0, 1, ...QUARTER]])
  expect([arena.triangles.length, arena.objects.length]).toEqual([6, 3])
})

it('a node whose location is animated is a platform, with its children', async () => {
  const nodes = [
    { rotation: QUARTER, children: [1] },
    { name: 'lift', mesh: 0, translation: [0, 1, 0], children: [2] },
    { mesh: 0, translation: [1, 0, 0] },
  ]
  const animations = [animated('translation', 'LINEAR', 1)]
  const arena = await read({ nodes, animations }, ['SCALAR', [0.5, 2, 4]], ['VEC3', [0, 1, 0, 3, 5, 0, 0, 1, 0]])
  expect(arena.triangles).toEqual([])
  expect(arena.platforms).toMatchObject([{ name: 'lift', path: [0.5, 0, 0, 0, 2, 0, 4, -3, 4, 0, 0, 0] }])
  expect(solidMesh(arena).ray(0.5, 9, -4.5, 0, -1, 0, 9, 2)).toBe(4)
})

const json = (...parts: Parameters<typeof gltfWith>) => gltfWith(...parts).json
const moving = (...animations: never[]) => json({ animations }, ['SCALAR', [0, 1]], ['VEC3', [1, 1, 1, 2, 2, 2]])
const withAccessor = (changes: object) =>
  json({ accessors: json().accessors?.map((one, at) => (at === 0 ? { ...one, ...changes } : one)) ?? [] })

it.each([
  ['needs the extension "EXT_new"', json({ extensionsRequired: ['EXT_new'] })],
  ['needs the file "a.bin"', json({ buffers: [{ uri: 'a.bin', byteLength: 72 }] })],
  ['loads nothing by itself', json({ buffers: [{ uri: 'https://level.invalid/a.bin', byteLength: 72 }] })],
  ['has 3 bytes instead of 72', json({ buffers: [{ uri: 'data:;base64,AAAA', byteLength: 72 }] })],
  ['has only 100 of its', glbOf(gltfWith()).subarray(0, 100)],
  ['read as text', glbOf(gltfWith()).toString()],
  ['it is empty', new Uint8Array()],
  ['.blend file', Buffer.from('BLENDER-v304')],
  ['git lfs pull', 'version https://git-lfs.github.com/spec/v1'],
  ['web page', '<!DOCTYPE html>'],
  ['only a path', './arena.glb'],
  ['promise', Promise.resolve()],
  ['neither a .glb file nor JSON', Uint8Array.of(137, 80, 78, 71)],
  ['no "asset"', undefined],
  ['version "1.0"', { asset: { version: '1.0' } }],
  ['no scene', json({ scenes: [] })],
  ['no solid triangles', json({ nodes: [{}] })],
  ['no mesh 1', json({ nodes: [{ mesh: 1 }] })],
  ['contains itself', json({ nodes: [{ mesh: 0, children: [0] }] })],
  ['the scale of', json({ nodes: [{ mesh: 0, scale: [2] }] })],
  ['type Boolean', json({ nodes: [{ mesh: 0, extras: { solid: 'no' } }] })],
  ['bones or shape keys', json({ nodes: [{ mesh: 0, weights: [1] }] })],
  ['does not fit into its buffer view', withAccessor({ count: 5 })],
  ['names the point 3', withAccessor({ count: 3 })],
  ['over 30000000', withAccessor({ count: 1e9, bufferView: undefined })],
  ['changes the scale of "floor"', moving(animated('scale'))],
  ['does not end where it begins', moving(animated('translation'))],
  ['interpolation "STEP"', moving(animated('translation', 'STEP'))],
  ['two animations', moving(animated('translation'), animated('translation'))],
])('a file is refused with its cause: %s', async (cause, file) => {
  await expect(readGltf(file)).rejects.toMatchObject({ code: 'BAD_ARGUMENT', text: expect.stringContaining(cause) })
})

it('a file with a changed byte gives a valid mesh, or an error with a remedy', async () => {
  const random = new SeededRandom(1)
  const file = gltfWith(
    { animations: [animated('translation')] },
    ['SCALAR', [0, 1, 2]],
    ['VEC3', [0, 0, 0, ...SQUARE.slice(6, 9), 0, 0, 0]],
  )
  for (let round = 0; round < 300; round++) {
    const bytes = glbOf(file)
    bytes[Math.floor(random.next() * bytes.length)] = round % 2 ? 48 + (round % 10) : random.uint32()
    const result = await readGltf(bytes).catch((error: unknown) => error as NetError)
    if (result instanceof NetError) expect(result.remedy).not.toBe('')
    else solidMesh(result)
  }
})
