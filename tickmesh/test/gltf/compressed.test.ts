import { MeshoptDecoder } from 'meshoptimizer'
import { type LevelMesh, NetError, SeededRandom, solidMesh } from 'tickmesh'
import { readGltf } from 'tickmesh/gltf'
import { expect, it, onTestFinished, vi } from 'vitest'
import { rounds } from '../../../scripts/rigs/rounds.ts'
import { collectAdvice } from '../collect-advice.ts'
import { withDraco, withMeshopt } from './compressed-files.ts'
import { glbOf, gltfWith } from './small-files.ts'

const plain = gltfWith({ nodes: [{ name: 'floor', mesh: 0, translation: [1, 2, 3], scale: [4, 1, 5] }] })
const files = {
  Draco: await withDraco(plain),
  meshopt: await withMeshopt(plain),
  "meshopt by Khronos' extension": await withMeshopt(plain, {}, 'KHR_meshopt_compression'),
}

/** Encoders reorder points and triangles. This lists the directed edges, which also keep each triangle's winding. */
function edgesOf({ points, triangles }: LevelMesh): string[] {
  const corner = (at: number) => points.slice(3 * Number(triangles[at]), 3 * Number(triangles[at]) + 3)
  return triangles.map((_, at) => `${corner(at)} to ${corner(at % 3 === 2 ? at - 2 : at + 1)}`).sort()
}

it.each(Object.entries(files))('a file with %s gives the same level as the plain file', async (_name, file) => {
  const expected = await readGltf(plain.json)
  const before = structuredClone(file.json)
  for (const form of [file.json, glbOf(file)]) {
    const level = await readGltf(form)
    expect(edgesOf(level)).toEqual(edgesOf(expected))
    expect(level.objects).toEqual(expected.objects)
  }
  expect(file.json).toEqual(before)
})

it('the fallback file of meshopt is not needed', async () => {
  const { json } = files.meshopt
  const buffers = json.buffers?.with(1, { uri: 'fallback.bin', byteLength: 72 })
  expect((await readGltf({ ...json, buffers })).triangles).toHaveLength(6)
})

it.each([
  ['no buffer view 7', withDraco(plain, { bufferView: 7 })],
  ['Draco attribute 7 has no positions', withDraco(plain, { attributes: { POSITION: 7 } })],
  ['Draco data has no positions', withDraco(plain, { attributes: {} })],
  ['Draco reports', { json: { ...files.Draco.json, bufferViews: [{ buffer: 0, byteLength: 20 }] } }],
  ['does not fit into buffer 0', withMeshopt(plain, { byteLength: 1e6 })],
  ['Malformed buffer data', withMeshopt(plain, { byteLength: 20 })],
  ['the mode "NEW"', withMeshopt(plain, { mode: 'NEW' })],
  ['items of 1000 bytes', withMeshopt(plain, { byteStride: 1000 })],
  ['the filter "NEW"', withMeshopt(plain, { filter: 'NEW' })],
  ['the filter "OCTAHEDRAL" for items of 12 bytes', withMeshopt(plain, { filter: 'OCTAHEDRAL' })],
  ['the filter "QUATERNION" for items of 12 bytes', withMeshopt(plain, { filter: 'QUATERNION' })],
  ['bytes when decompressed', withMeshopt(plain, { count: 1e9 })],
])('a compressed file is refused with its cause: %s', async (cause, file) => {
  const refusal = { code: 'BAD_ARGUMENT', text: expect.stringContaining(cause) }
  await expect(readGltf((await file).json)).rejects.toMatchObject(refusal)
})

it('Draco positions that do not fit the type of their accessor are refused', async () => {
  const bytes = Buffer.from(plain.bytes)
  bytes.writeFloatLE(1000, 0)
  const { json } = await withDraco({ ...plain, bytes })
  const accessors = json.accessors?.with(0, { type: 'VEC3', componentType: 5121, count: 4 })
  await expect(readGltf({ ...json, accessors })).rejects.toThrow('Draco data does not fit the type 5121')
})

it('compressed data with a changed byte gives a valid mesh or an error, and the next file is read', {
  tags: ['long'],
}, async () => {
  const random = new SeededRandom(1)
  for (const file of [files.Draco, files.meshopt]) {
    for (let round = 0; round < rounds(6, 20); round++) {
      const bytes = Buffer.from(file.bytes)
      bytes[Math.floor(random.next() * bytes.length)] = random.uint32()
      const result = await readGltf(glbOf({ ...file, bytes })).catch((error: unknown) => error as NetError)
      if (result instanceof NetError) expect(result.remedy).not.toBe('')
      else solidMesh(result)
    }
    expect((await readGltf(file.json)).triangles).toHaveLength(6)
  }
})

it('a decoder that does not know the newer meshopt format is named as the cause', async () => {
  const newer = glbOf({ ...files.meshopt, bytes: Buffer.from(files.meshopt.bytes).fill(0xa1, 0, 1) })
  await expect(readGltf(newer)).rejects.toThrow('damaged')
  // This is how meshoptimizer 0.22 fails.
  const decode = vi.spyOn(MeshoptDecoder, 'decodeGltfBuffer').mockImplementation(() => {
    throw new Error('Malformed buffer data: -1')
  })
  onTestFinished(() => decode.mockRestore())
  await expect(readGltf(newer)).rejects.toThrow(/too old.*meshoptimizer@latest/)
  await expect(readGltf(files.meshopt.json)).rejects.toThrow('damaged')
})

it.each([
  ['gltfpack 1.3', {}, ['object names']],
  ['gltfpack 1.3', { extras: { team: 1 } }, ['object names']],
  ['gltfpack 1.3', { name: 'floor' }, ['custom properties']],
  ['gltfpack 1.3', { name: 'floor', extras: { team: 1 } }, []],
  ['Khronos glTF Blender I/O', {}, []],
])('a level by %s with the node %j warns of %j', async (generator, node, missing) => {
  const warnings = collectAdvice()
  await readGltf(gltfWith({ asset: { version: '2.0', generator }, nodes: [{ ...node, mesh: 0 }] }).json)
  expect(warnings).toEqual(missing.map((what) => expect.stringMatching(`without ${what}.*-kn -ke`)))
})
