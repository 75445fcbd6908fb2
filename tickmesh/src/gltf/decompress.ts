/** Turns a glTF file with meshopt or Draco compression into a plain one. The decoded data goes into new buffers. */
import { Accessor, type GLTF } from '@gltf-transform/core'
import type { DecoderModule } from 'draco3d'
import { loadDraco, loadMeshopt } from './decoders.ts'
import type { Files } from './external-files.ts'
import { isCount, itemOf } from './extract-collision-json.ts'
import { damaged, refuse, shown } from './gltf-error.ts'
import { buffersOf, type GltfFile } from './gltf-file.ts'

type Range = Pick<GLTF.IBufferView, 'buffer' | 'byteOffset' | 'byteLength'>

interface MeshoptView extends Range {
  readonly count: number
  readonly byteStride: number
  readonly mode: string
  readonly filter?: string
}

interface DracoPrimitive {
  readonly bufferView: number
  readonly attributes: { readonly POSITION?: number }
}

/** The first byte of vertices in the newer format of KHR_meshopt_compression. */
const MESHOPT_VERSION_1 = 0xa1
const MAX_DECODED_BYTES = 1_000_000_000
const [TRIANGLES, UINT32] = [4, 5125] as const
const DRACO_TYPES: Readonly<Record<number, Extract<keyof DecoderModule, `DT_${string}`>>> = {
  5120: 'DT_INT8',
  5121: 'DT_UINT8',
  5122: 'DT_INT16',
  5123: 'DT_UINT16',
  5125: 'DT_UINT32',
  5126: 'DT_FLOAT32',
}

/** Whether a meshopt filter can decode items of this size. */
function fitsFilter(filter: string, byteStride: number): boolean {
  if (filter === 'OCTAHEDRAL' || filter === 'COLOR') return byteStride === 4 || byteStride === 8
  if (filter === 'QUATERNION') return byteStride === 8
  return filter === 'NONE' || (filter === 'EXPONENTIAL' && byteStride % 4 === 0)
}

const meshoptOf = ({ extensions }: GLTF.IBufferView) =>
  (extensions?.KHR_meshopt_compression ?? extensions?.EXT_meshopt_compression) as MeshoptView | undefined

/** Points and lines are not solid, so they stay compressed. */
const dracoOf = ({ extensions, mode = TRIANGLES }: GLTF.IMeshPrimitive) =>
  mode < TRIANGLES ? undefined : (extensions?.KHR_draco_mesh_compression as DracoPrimitive | undefined)

/** Does not change `file`, whose JSON may be the caller's object. */
export async function decompress(file: GltfFile, files: Files): Promise<DecompressedFile> {
  const plain = new DecompressedFile(file, files)
  const { bufferViews, meshes } = plain.json
  if (bufferViews.some(meshoptOf)) await decodeMeshopt(plain)
  const primitives = meshes.flatMap((mesh) => mesh.primitives)
  const draco = primitives.some(dracoOf) ? await loadDraco() : undefined
  if (draco !== undefined) for (const primitive of primitives) decodeDraco(plain, primitive, draco)
  return plain
}

class DecompressedFile {
  readonly json: GLTF.IGLTF & Required<Pick<GLTF.IGLTF, 'accessors' | 'bufferViews' | 'meshes'>>
  readonly buffers: Uint8Array<ArrayBuffer>[]
  #decodedBytes = 0

  constructor(file: GltfFile, files: Files) {
    const { accessors = [], bufferViews = [], meshes = [] } = file.json
    this.json = {
      ...file.json,
      accessors: [...accessors],
      bufferViews: [...bufferViews],
      meshes: meshes.map((mesh) => ({ ...mesh, primitives: mesh.primitives.map((primitive) => ({ ...primitive })) })),
    }
    // A meshopt view also names a fallback buffer, for readers without a decoder. That buffer usually has no data.
    const fallbacks = new Set(bufferViews.filter(meshoptOf).map(({ buffer }) => buffer))
    for (const view of bufferViews) fallbacks.delete((meshoptOf(view) ?? view).buffer)
    this.buffers = buffersOf(file, files, fallbacks)
  }

  bytesAt({ buffer, byteOffset = 0, byteLength }: Range): Uint8Array {
    const bytes = itemOf(this.buffers, buffer, 'buffer')
    if (!isCount(byteOffset) || !isCount(byteLength) || byteOffset + byteLength > bytes.length)
      damaged(`compressed data does not fit into buffer ${buffer}`)
    return bytes.subarray(byteOffset, byteOffset + byteLength)
  }

  /** Returns a view of a new buffer, whose bytes `fill` writes. */
  addBuffer(byteLength: number, fill: (bytes: Uint8Array) => void): Range {
    if (!isCount(byteLength)) damaged(`compressed data has the size ${shown(byteLength)}`)
    this.#decodedBytes += byteLength
    if (this.#decodedBytes > MAX_DECODED_BYTES)
      refuse(`it has over ${MAX_DECODED_BYTES} bytes when decompressed`, 'Export a simpler mesh.')
    const bytes = new Uint8Array(byteLength)
    fill(bytes)
    return { buffer: this.buffers.push(bytes) - 1, byteLength }
  }
}

async function decodeMeshopt(file: DecompressedFile): Promise<void> {
  const decoder = await loadMeshopt()
  file.json.bufferViews = file.json.bufferViews.map((view) => {
    const compressed = meshoptOf(view)
    if (compressed === undefined) return view
    const { count, byteStride, mode, filter = 'NONE' } = compressed
    // The decoder does not check these, and would write outside its buffers.
    const isValid =
      mode === 'ATTRIBUTES'
        ? byteStride > 0 && byteStride <= 256 && byteStride % 4 === 0
        : (byteStride === 2 || byteStride === 4) && (mode === 'INDICES' || (mode === 'TRIANGLES' && count % 3 === 0))
    if (!isValid || !isCount(count))
      damaged(`meshopt data has the mode ${shown(mode)}, with ${shown(count)} items of ${shown(byteStride)} bytes`)
    if (!fitsFilter(filter, byteStride))
      damaged(`meshopt data has the filter ${shown(filter)} for items of ${byteStride} bytes`)
    const decoded = file.addBuffer(count * byteStride, (bytes) => {
      const source = file.bytesAt(compressed)
      try {
        decoder.decodeGltfBuffer(bytes, count, byteStride, source, mode, filter)
      } catch (error) {
        // The decoder's code -1 means that it does not know the first byte.
        if (mode !== 'ATTRIBUTES' || source[0] !== MESHOPT_VERSION_1 || !String(error).endsWith(': -1')) throw error
        refuse(
          'the installed meshoptimizer is too old for its compression',
          'With npm, run: npm install meshoptimizer@latest',
        )
      }
    })
    return view.byteStride === undefined ? decoded : { ...decoded, byteStride: view.byteStride }
  })
}

/** Gives the primitive new accessors for its indices and positions. Collision needs no other attribute. */
function decodeDraco(file: DecompressedFile, primitive: GLTF.IMeshPrimitive, draco: DecoderModule): void {
  const compressed = dracoOf(primitive)
  if (compressed === undefined) return
  const { accessors, bufferViews } = file.json
  const source = file.bytesAt(itemOf(bufferViews, compressed.bufferView, 'buffer view'))
  const [decoder, buffer, mesh] = [new draco.Decoder(), new draco.DecoderBuffer(), new draco.Mesh()]
  buffer.Init(new Int8Array(source), source.length)
  const status = decoder.DecodeBufferToMesh(buffer, mesh)
  if (!status.ok()) damaged(`Draco reports ${shown(status.error_msg())}`)

  const addAccessor = (accessor: GLTF.IAccessor, write: (byteLength: number, pointer: number) => unknown): number => {
    const { count, type, componentType } = accessor
    const byteLength = count * Accessor.getElementSize(type) * Accessor.getComponentSize(componentType)
    const view = file.addBuffer(byteLength, (bytes) => {
      const pointer = draco._malloc(byteLength)
      // The decoder returns false if it fails, although its declarations say void.
      if (!write(byteLength, pointer)) damaged(`Draco data does not fit the type ${componentType}`)
      bytes.set(draco.HEAPU8.subarray(pointer, pointer + byteLength))
      draco._free(pointer)
    })
    return accessors.push({ ...accessor, bufferView: bufferViews.push(view) - 1, byteOffset: 0 }) - 1
  }
  // The decoder returns a list of triangles, also for a strip.
  primitive.mode = TRIANGLES
  primitive.indices = addAccessor({ type: 'SCALAR', componentType: UINT32, count: 3 * mesh.num_faces() }, (...target) =>
    decoder.GetTrianglesUInt32Array(mesh, ...target),
  )
  const id = compressed.attributes.POSITION
  if (id !== undefined) {
    const accessor = itemOf(accessors, primitive.attributes.POSITION, 'accessor')
    const attribute = decoder.GetAttributeByUniqueId(mesh, id)
    // For an unknown id, the decoder returns an object with a null pointer.
    if (Reflect.get(attribute, 'ptr') === 0 || attribute.num_components() !== 3 || accessor.type !== 'VEC3')
      damaged(`Draco attribute ${shown(id)} has no positions`)
    const type =
      DRACO_TYPES[accessor.componentType] ?? damaged(`positions have the type ${shown(accessor.componentType)}`)
    const POSITION = addAccessor({ ...accessor, count: mesh.num_points() }, (...target) =>
      decoder.GetAttributeDataArrayForAllPoints(mesh, attribute, draco[type], ...target),
    )
    primitive.attributes = { POSITION }
  } else if (primitive.attributes.POSITION !== undefined) {
    // Positions may stay uncompressed. But an accessor without data reads as zeros, and the mesh would not be solid.
    const { bufferView, sparse } = itemOf(accessors, primitive.attributes.POSITION, 'accessor')
    if (bufferView === undefined && sparse === undefined) damaged('Draco data has no positions')
  }
  for (const object of [mesh, buffer, decoder]) draco.destroy(object)
}
