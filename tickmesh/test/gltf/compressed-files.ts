/** Compresses the square of `gltfWith`, with the encoders that exporters use. */
import type { GLTF } from '@gltf-transform/core'
import draco3d from 'draco3d'
import { MeshoptEncoder } from 'meshoptimizer'
import type { gltfWith } from './small-files.ts'

type File = ReturnType<typeof gltfWith>

const DRACO = 'KHR_draco_mesh_compression'
const POINT_BYTES = 48

function fileOf(json: GLTF.IGLTF, extension: string, data: Uint8Array, ...more: GLTF.IBuffer[]): File {
  const bytes = Buffer.concat([data, Buffer.alloc(-data.length & 3)])
  const buffers = [{ byteLength: bytes.length, uri: `data:;base64,${bytes.toString('base64')}` }, ...more]
  return { json: { ...json, buffers, extensionsUsed: [extension], extensionsRequired: [extension] }, bytes }
}

/** `changes` replace properties of the extension. */
export async function withDraco({ json, bytes }: File, changes = {}): Promise<File> {
  const draco = await draco3d.createEncoderModule()
  const [builder, mesh, output] = [new draco.MeshBuilder(), new draco.Mesh(), new draco.DracoInt8Array()]
  const { buffer } = new Uint8Array(bytes)
  const POSITION = builder.AddFloatAttribute(mesh, draco.POSITION, 4, 3, new Float32Array(buffer, 0, 12))
  builder.AddFacesToMesh(mesh, 2, new Uint32Array(buffer, POINT_BYTES, 6))
  const length = new draco.Encoder().EncodeMeshToDracoBuffer(mesh, output)
  const extensions = { [DRACO]: { bufferView: 0, attributes: { POSITION }, ...changes } }
  const compressed = {
    ...json,
    bufferViews: [{ buffer: 0, byteLength: length }],
    accessors: json.accessors?.map(({ bufferView: _view, ...accessor }) => accessor) ?? [],
    meshes: [{ primitives: [{ attributes: { POSITION: 0 }, indices: 1, extensions }] }],
  }
  const data = Uint8Array.from({ length }, (_, at) => output.GetValue(at))
  return fileOf(compressed, DRACO, data)
}

/** `changes` replace properties of the extension in the view of the points. */
export async function withMeshopt({ json, bytes }: File, changes = {}, name = 'EXT_meshopt_compression') {
  await MeshoptEncoder.ready
  const points = MeshoptEncoder.encodeGltfBuffer(new Uint8Array(bytes.subarray(0, POINT_BYTES)), 4, 12, 'ATTRIBUTES')
  const indices = MeshoptEncoder.encodeGltfBuffer(new Uint8Array(bytes.subarray(POINT_BYTES)), 6, 4, 'TRIANGLES')
  const parts = [
    { byteLength: points.length, count: 4, byteStride: 12, mode: 'ATTRIBUTES', ...changes },
    { byteOffset: points.length, byteLength: indices.length, count: 6, byteStride: 4, mode: 'TRIANGLES' },
  ]
  const bufferViews = (json.bufferViews ?? []).map((view, at) => ({
    ...view,
    buffer: 1,
    extensions: { [name]: { buffer: 0, ...parts[at] } },
  }))
  return fileOf({ ...json, bufferViews }, name, Buffer.concat([points, indices]), { byteLength: bytes.length })
}
