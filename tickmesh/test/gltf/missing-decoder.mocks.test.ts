import { readGltf } from 'tickmesh/gltf'
import { expect, it, vi } from 'vitest'
import { gltfWith } from './small-files.ts'

vi.mock('draco3d', () => Promise.reject(new Error('not installed')))
vi.mock('meshoptimizer', () => Promise.reject(new Error('not installed')))

it('a plain file needs no decoder, even if it lists the extensions', async () => {
  const { json } = gltfWith({ extensionsUsed: ['KHR_draco_mesh_compression', 'EXT_meshopt_compression'] })
  expect((await readGltf(json)).triangles).toHaveLength(6)
})

it.each([
  ['draco3d', { meshes: [{ primitives: [{ attributes: {}, extensions: { KHR_draco_mesh_compression: {} } }] }] }],
  ['meshoptimizer', { bufferViews: [{ buffer: 0, byteLength: 0, extensions: { EXT_meshopt_compression: {} } }] }],
])('the error says how to install %s if a file needs it', async (name, json) => {
  await expect(readGltf(gltfWith(json).json)).rejects.toThrow(`npm install ${name}`)
})
